using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Table;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// Consecutive replies of one connection that wait for the same writes. The <see cref="ReplyDurabilityGate"/> may decide on a connection's batches in any
/// order, so each one keeps that decision until those before it have left.
/// </summary>
internal sealed class HeldReplyBatch : IConnectionAwaitingCommit
{
    public ReplyingConnection? Connection { get; set; }

    /// <summary>Where the replies end, counted over all output that the connection has ever held.</summary>
    public long End { get; set; }

    /// <summary>The batch's share of the connection's window.</summary>
    public long WindowBytes { get; set; }

    public int RequestCount { get; set; }

    public CommandRow? LastCommand { get; set; }

    public bool IsReleased { get; private set; }

    /// <summary>The error that replaces the replies; null if they are sent.</summary>
    public string? Error { get; private set; }

    /// <summary>Whether the batch has failed because the node is no longer the master.</summary>
    public bool EndsAnyway { get; private set; }

    public void FailHeld(string error) => Error = error;

    public void FailHeldUnknown(bool endsAnyway) => (Error, EndsAnyway) = (ReplyDurabilityGate.UnknownOutcome, endsAnyway);

    public void ReleaseHeld() => IsReleased = true;

    public void SendReleased() => Connection?.SendReleased();

    public void Reset() => (Connection, IsReleased, Error, EndsAnyway) = (null, false, null, false);
}

/// <summary>Reuses the <see cref="HeldReplyBatch"/> objects of all connections. Used only inside the keyspace actor.</summary>
internal sealed class HeldReplyBatchPool
{
    private const int KeptMax = 16 * 1024;

    private readonly Stack<HeldReplyBatch> _free = new();

    /// <summary>The batch that <see cref="Take"/> returns next. It is offered to the gate first, because most replies need not wait.</summary>
    public HeldReplyBatch Next { get; private set; } = new();

    public HeldReplyBatch Take()
    {
        var taken = Next;
        Next = _free.TryPop(out var free) ? free : new();
        return taken;
    }

    public void Return(HeldReplyBatch batch)
    {
        batch.Reset();
        if (_free.Count < KeptMax)
        {
            _free.Push(batch);
        }
    }
}
