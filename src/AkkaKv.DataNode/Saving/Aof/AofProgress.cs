using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Notifies the keyspace that the append-only file's writer has made progress. The same message is posted each time, so that nothing is allocated.
/// </summary>
/// <param name="keyspace">The keyspace's mailbox.</param>
/// <param name="look">The action that the keyspace runs when the append-only file's writer has made progress.</param>
internal sealed class AofProgress(IMailbox keyspace, Action look) : IKeyspaceWorkItem
{
    private int _isPosted;

    /// <summary>Notifies the keyspace of the writer's progress, unless a notice is on its way already. Safe from any thread.</summary>
    public void Notify()
    {
        if (Interlocked.Exchange(ref _isPosted, 1) == 0)
        {
            keyspace.Post(this);
        }
    }

    /// <summary>Called when a new append-only file writer starts: forgets any pending progress notification, so that the next one is posted.</summary>
    public void Reset() => Volatile.Write(ref _isPosted, 0);

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        Interlocked.Exchange(ref _isPosted, 0);
        look();
    }
}
