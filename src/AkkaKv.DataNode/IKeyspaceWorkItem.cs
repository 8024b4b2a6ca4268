namespace AkkaKv.DataNode;

/// <summary>
/// A work item that the keyspace actor executes with exclusive access to the data. A connection implements this interface directly, so that posting a batch of
/// requests allocates nothing.
/// </summary>
internal interface IKeyspaceWorkItem
{
    /// <summary>Runs the work item with exclusive access to the keyspace.</summary>
    void Execute(KeyspaceWorkContext turn);
}
