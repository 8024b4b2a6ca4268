namespace AkkaKv.Node.DataNode;

/// <summary>
/// Work that the keyspace actor executes in a turn. A connection implements it directly, so that posting a batch of requests allocates nothing.
/// </summary>
internal interface IKeyspaceWork
{
    /// <summary>Runs the work item with exclusive access to the keyspace.</summary>
    void Execute(KeyspaceTurn turn);
}
