using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Saving.Aof;

/// <summary>Tells the keyspace that the writer has made progress. The same message is posted each time, so that nothing is allocated.</summary>
/// <param name="keyspace">The keyspace's mailbox.</param>
/// <param name="look">The action that the keyspace runs on progress.</param>
internal sealed class AofProgress(IMailbox keyspace, Action look) : IKeyspaceWork
{
    private int _isPosted;

    /// <summary>Posts the message, unless it is on its way already. Safe from any thread.</summary>
    public void Notify()
    {
        if (Interlocked.Exchange(ref _isPosted, 1) == 0)
        {
            keyspace.Post(this);
        }
    }

    /// <summary>Clears the pending flag for a new writer.</summary>
    public void Reset() => Volatile.Write(ref _isPosted, 0);

    /// <inheritdoc/>
    public void Execute(KeyspaceTurn turn)
    {
        Interlocked.Exchange(ref _isPosted, 0);
        look();
    }
}
