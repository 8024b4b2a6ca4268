using AkkaKv.Platform;

namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// Holds replies until the writes that they depend on are safe. The writes must be written to the append-only file, so that a crash of the process loses
/// nothing, and with <c>always</c> also fsynced. With a quorum, a majority of the data nodes must have them. Replies that wait at the same time share one
/// write, one fsync and one confirmation, while the keyspace executes other requests. Used only inside the keyspace actor.
/// </summary>
/// <param name="clock">The clock that times a reply's wait for a majority.</param>
/// <param name="quorum">The quorum of the shard; null if the engine has no replication.</param>
internal sealed class CommitGate(IClock clock, IReplyQuorum? quorum)
{
    /// <summary>The error for a command that was executed but may not survive a failover. No client library retries a command on this error.</summary>
    public const string UnknownOutcome = "UNKNOWNOUTCOME The command was executed, and it is not known whether a majority of the data nodes has it";

    private readonly Queue<HeldReply> _held = new();

    /// <summary>
    /// Replies that need no majority wait in a queue of their own: the handshake of the replica that would complete the majority may be among them.
    /// </summary>
    private readonly Queue<HeldReply> _heldForFile = new();

    /// <summary>The stream to the append-only file; null while there is none, or while replies do not depend on it.</summary>
    public AofStream? Stream { get; private set; }

    /// <summary>The periods in which CHECKPOINT MARK holds back replies for a backup. Call <see cref="ReleaseReady"/> after one of them ends.</summary>
    public CheckpointHolds Checkpoints { get; } = new();

    /// <summary>The quorum of the shard.</summary>
    public IReplyQuorum? Quorum => quorum;

    /// <summary>
    /// Whether client writes are refused during the current keyspace message because the append-only file cannot be written. Changes that are still appended,
    /// such as expired keys, are not acknowledged to any client, so replies do not wait for them.
    /// </summary>
    public bool AreWritesRefused { get; set; }

    /// <summary>The offset in the append-only file's stream after which a client's next writes would go; for <see cref="HasWrittenSince"/>.</summary>
    public long WriteOffset => AreWritesRefused ? long.MaxValue : Stream?.EndOffset ?? 0;

    /// <summary>Whether no reply is held.</summary>
    public bool IsEmpty => _held.Count == 0 && _heldForFile.Count == 0;

    private long Now => clock.MonotonicMs;

    /// <summary>
    /// Makes replies wait for the given append-only file stream from now on. Replies that waited for the previous stream stop waiting for it.
    /// </summary>
    public void Use(AofStream? stream)
    {
        StopWaitingForFile(_held);
        StopWaitingForFile(_heldForFile);
        Stream = stream;
        ReleaseReady();
    }

    /// <summary>Whether a client has written since the append-only file's stream of commands ended at the given offset.</summary>
    public bool HasWrittenSince(long position) => Stream is { } stream && stream.EndOffset > position;

    /// <summary>Whether a connection's output must wait until its writes are durable. If so, the commit gate releases the output later.</summary>
    /// <param name="connection">The client's connection, whose output must not be held already.</param>
    /// <param name="isAfterWrite">Whether the output belongs to a request that wrote.</param>
    /// <param name="isAboutData">Whether the output may expose data.</param>
    public bool Holds(IHeldConnection connection, bool isAfterWrite, bool isAboutData)
    {
        // With a quorum, the master's own file already counts towards the majority, so there is no separate wait for it.
        var waitsForFile = Quorum is not { ServesByLease: true } && WaitsForFile(isAfterWrite);
        var waitsForOthers = isAboutData && Quorum is { HoldsReplies: true };
        var checkpoint = isAboutData ? Checkpoints.Newest : 0;
        if (!waitsForFile && !waitsForOthers && checkpoint == 0)
        {
            return false;
        }

        (waitsForOthers ? _held : _heldForFile).Enqueue(new HeldReply(
            connection,
            waitsForFile ? Stream!.EndOffset : 0,
            waitsForOthers ? Quorum!.Offset : 0,
            waitsForOthers ? Now + (long)Quorum!.ReplyTimeout.TotalMilliseconds : long.MaxValue,
            checkpoint));
        return true;
    }

    /// <summary>
    /// Holds output that a replaced master produced before a majority had the writes behind it. Those writes can no longer be confirmed, so the output fails as
    /// soon as it reaches the head of the queue.
    /// </summary>
    public void HoldInDoubt(IHeldConnection connection) => _held.Enqueue(new HeldReply(connection, 0, 0, long.MaxValue, IsInDoubt: true));

    /// <summary>
    /// Releases the replies that are ready, and returns whether any is still held. It ends all checkpoint holds first, because a failover does not wait for
    /// them.
    /// </summary>
    public bool OwesAnswers()
    {
        Checkpoints.EndAll();
        ReleaseReady();
        return !IsEmpty;
    }

    /// <summary>Ends all <see cref="Checkpoints"/>, and sends the replies that have waited only for them.</summary>
    public void EndCheckpoints()
    {
        if (Checkpoints.EndAll())
        {
            ReleaseReady();
        }
    }

    /// <summary>
    /// Releases or fails the held replies that are due. Call it when the file or the quorum has made progress, the file has failed, or time has passed.
    /// </summary>
    public void ReleaseReady()
    {
        if (_heldForFile.Count > 0)
        {
            Release(_heldForFile, elsewhere: long.MaxValue);
        }

        if (_held.Count > 0)
        {
            Release(_held, Quorum?.AnswerableOffset ?? long.MaxValue);
        }
    }

    /// <summary>This node is no longer the master: replies that still wait for a majority fail with an unknown outcome.</summary>
    public void GiveUpQuorum()
    {
        Checkpoints.EndAll();

        // First release the replies whose writes a majority already has.
        ReleaseReady();

        // A connection that is released may hold its later replies at once. Those replies must fail too: a replica would send them unchanged.
        while (_held.TryDequeue(out var held))
        {
            held.Connection.FailHeldUnknown(endsAnyway: true);
            held.Connection.ReleaseHeld();
        }
    }

    private static void StopWaitingForFile(Queue<HeldReply> queue)
    {
        for (var count = queue.Count; count > 0; count--)
        {
            queue.Enqueue(queue.Dequeue() with { InFile = 0 });
        }
    }

    private void Release(Queue<HeldReply> queue, long elsewhere)
    {
        var error = Stream?.Writer.Error;
        var inFile = Stream?.AnswerableOffset ?? long.MaxValue;
        while (queue.TryPeek(out var held))
        {
            if (Checkpoints.LastsUpTo(held.Checkpoint))
            {
                return;
            }

            if (held.IsInDoubt)
            {
                held.Connection.FailHeldUnknown(endsAnyway: true);
            }
            else if (held.InFile > inFile)
            {
                if (error is null)
                {
                    return;
                }

                // The writes that the held replies acknowledge were executed, but are not in the append-only file.
                held.Connection.FailHeld($"MISCONF The command was executed, but the AOF file does not have it yet: {error}");
            }
            else if (held.Elsewhere > elsewhere)
            {
                if (Now < held.Until)
                {
                    return;
                }

                held.Connection.FailHeldUnknown(endsAnyway: false);
            }

            queue.Dequeue();
            held.Connection.ReleaseHeld();
        }
    }

    private bool WaitsForFile(bool isAfterWrite)
    {
        if (Stream is not { } stream || !stream.HoldsReplies(isAfterWrite))
        {
            return false;
        }

        stream.Writer.TryWriteHere();
        if (!stream.HoldsReplies(isAfterWrite))
        {
            return false;
        }

        // The writer reports progress only after Await, so check once more for progress made before that.
        stream.Writer.Await();
        return stream.HoldsReplies(isAfterWrite);
    }

    /// <summary>A client's reply that waits until its writes are durable.</summary>
    /// <param name="Connection">The client's connection.</param>
    /// <param name="InFile">The stream offset that the append-only file must reach; 0: none.</param>
    /// <param name="Elsewhere">The replication offset that a majority must reach; 0: none.</param>
    /// <param name="Until">The deadline after which the reply fails with an unknown outcome.</param>
    /// <param name="Checkpoint">The newest checkpoint hold that must end before the reply is sent; 0 for none.</param>
    /// <param name="IsInDoubt">Whether the reply must fail because its master was replaced; see <see cref="HoldInDoubt"/>.</param>
    private readonly record struct HeldReply(IHeldConnection Connection, long InFile, long Elsewhere, long Until, long Checkpoint = 0, bool IsInDoubt = false);
}
