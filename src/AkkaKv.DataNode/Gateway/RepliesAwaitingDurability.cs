using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// One connection's replies that wait until the writes they depend on are durable, and the replies behind those. The connection goes on executing requests
/// until its window is full, so its rate does not depend on the round trip to a replica or on the time of an fsync.
/// </summary>
internal sealed class RepliesAwaitingDurability(ClientSession session, HeldReplyBatchPool pool)
{
    /// <summary>The most bytes of unanswered requests and their replies. One batch may exceed it.</summary>
    public const int WindowBytesMax = 8 * 1024 * 1024;

    /// <summary>The memory of a batch here and in the gate.</summary>
    private const int BatchOverheadBytes = 128;

    private readonly Queue<HeldReplyBatch> _batches = new();
    private readonly OutputBuffer _waiting = new();
    private readonly ReadReplyRanges _reads = new();
    private long _windowBytes;

    // Positions as in HeldReplyBatch.End: the start of the waiting output, and the ends of the last batches that have read and that have written.
    private long _start;
    private long _readUntil;
    private long _writtenUntil;

    /// <summary>The replies that may be sent.</summary>
    public OutputBuffer Released { get; } = new();

    public long Bytes => _waiting.Length;

    public bool IsWaiting => _batches.Count > 0;

    public bool HasReleased => _batches.TryPeek(out var first) && first.IsReleased;

    public bool IsFull => _windowBytes >= WindowBytesMax;

    /// <summary>The effects of all unanswered requests, which a client library would send again after a disconnect.</summary>
    public RequestRetrySafety Effects => session.Effects
        | (_readUntil > _start ? RequestRetrySafety.Reads : 0) | (_writtenUntil > _start ? RequestRetrySafety.Overwrites : 0);

    /// <summary>Takes over the session's output as the pool's next batch.</summary>
    public HeldReplyBatch Add(ReplyingConnection connection, ReadReplyRanges reads, int requestCount, long requestBytes)
    {
        var batch = pool.Take();
        (batch.Connection, batch.RequestCount, batch.LastCommand) = (connection, requestCount, session.LastCommand);
        batch.WindowBytes = requestBytes + session.Output.Length + BatchOverheadBytes;
        reads.MoveTo(_reads, _start + _waiting.Length);
        session.Output.PackInto(_waiting);
        batch.End = _start + _waiting.Length;
        _readUntil = (session.Effects & RequestRetrySafety.Reads) != 0 ? batch.End : _readUntil;
        _writtenUntil = (session.Effects & RequestRetrySafety.Overwrites) != 0 ? batch.End : _writtenUntil;
        _windowBytes += batch.WindowBytes;
        _batches.Enqueue(batch);
        return batch;
    }

    /// <summary>
    /// Moves the replies that need wait no longer to <see cref="Released"/>. Returns false if the client must be disconnected after those, because replies were
    /// discarded and it would match later ones to the wrong requests.
    /// </summary>
    public bool TryRelease(bool hasLease)
    {
        var end = _start;
        while (HasReleased)
        {
            var batch = _batches.Dequeue();
            if (batch.Error is not null || !hasLease)
            {
                MoveUpTo(end, Released);
                if (!TryFail(batch))
                {
                    Discard();
                    return false;
                }
            }

            end = batch.End;
            _windowBytes -= batch.WindowBytes;
            pool.Return(batch);
        }

        MoveUpTo(end, Released);
        _reads.DropBefore(end);
        return true;
    }

    /// <summary>Discards all waiting replies. Their batches are not reused, because the gate still refers to them.</summary>
    public void Discard()
    {
        _batches.Clear();
        _waiting.Clear();
    }

    private bool TryFail(HeldReplyBatch batch)
    {
        var disconnects = batch.Error switch
        {
            null => UnknownOutcomePolicy.DisconnectsWithoutLease(session, Effects),
            ReplyDurabilityGate.UnknownOutcome => UnknownOutcomePolicy.Disconnects(session, batch, Effects, isLast: !IsWaiting),
            _ => false,
        };
        var (replies, position) = (new OutputBuffer(), _start);
        MoveUpTo(batch.End, replies);

        // A subscriber's messages cannot be told apart from replies.
        if (disconnects || session.IsSubscribed
            || !UnknownOutcomePolicy.TryReplace(session, replies, batch.Error ?? UnknownOutcomePolicy.LeaseEnded, _reads, position))
        {
            replies.Clear();
            return false;
        }

        replies.PackInto(Released);
        return true;
    }

    private void MoveUpTo(long end, OutputBuffer target)
    {
        _waiting.MoveFirst(end - _start, target);
        _start = end;
    }
}
