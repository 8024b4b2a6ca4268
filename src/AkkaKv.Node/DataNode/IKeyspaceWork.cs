namespace AkkaKv.Node.DataNode;

/// <summary>
/// Work that the keyspace actor executes in a turn. A connection implements it directly, so that posting a batch of requests allocates nothing.
/// </summary>
internal interface IKeyspaceWork
{
    /// <summary>Does the work; nothing else touches the keyspace meanwhile.</summary>
    void Execute(KeyspaceTurn turn);
}
