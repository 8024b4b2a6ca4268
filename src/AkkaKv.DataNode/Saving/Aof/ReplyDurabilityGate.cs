using AkkaKv.Network.Channels;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Holds replies until the writes that they depend on are safe. The writes must be written to the append-only file, so that a crash of the process loses
/// nothing, and with <c>always</c> also fsynced. With a quorum, a majority of the data nodes must have them. Replies that wait at the same time share one
/// write, one fsync and one confirmation, while the keyspace executes other requests. Used only inside the keyspace actor.
/// </summary>
/// <param name="clock">The clock that times a reply's wait for a majority.</param>
/// <param name="quorum">The quorum of the shard; null if the engine has no replication.</param>
internal sealed class ReplyDurabilityGate(IClock clock, IWriteQuorumState? quorum)
{
    /// <summary>The error for a command that was executed but may not survive a failover. No client library retries a command on this error.</summary>
    public const string UnknownOutcome = "UNKNOWNOUTCOME The command was executed, and it is not known whether a majority of the data nodes has it";

    private readonly Queue<HeldReply> _held = new();
    private readonly Queue<IConnectionAwaitingCommit> _released = new();

    /// <summary>
    /// The replies that need no confirmation from a majority. They have their own queue because one may be a replica's handshake reply, which must not wait
    /// behind replies that need that replica's confirmation.
    /// </summary>
    private readonly Queue<HeldReply> _heldForFile = new();

    /// <summary>
    /// The stream of commands to the append-only file, which replies wait for; null if there is no append-only file, or replies need not wait for it.
    /// </summary>
    public AofStream? Stream { get; private set; }

    /// <summary>The periods in which CHECKPOINT MARK holds back replies for a backup. Call <see cref="ReleaseReady"/> after one of them ends.</summary>
    public CheckpointReplyDelays Checkpoints { get; } = new();

    /// <summary>The quorum of the shard.</summary>
    public IWriteQuorumState? Quorum => quorum;

    /// <summary>
    /// Whether client writes are being refused because the append-only file cannot be written; valid only while the keyspace actor handles its current message.
    /// The node's own changes, such as deleting expired keys, are still appended then, but replies do not wait for them, because no client is told of them.
    /// </summary>
    public bool AreWritesRefused { get; set; }

    /// <summary>
    /// The current end offset of the append-only file's command stream. Pass it to <see cref="HasWrittenSince"/> later to learn whether a client has written in
    /// between.
    /// </summary>
    public long WriteOffset => AreWritesRefused ? long.MaxValue : Stream?.EndOffset ?? 0;

    /// <summary>Whether no reply is waiting for writes to become durable or for a backup checkpoint.</summary>
    public bool IsEmpty => _held.Count == 0 && _heldForFile.Count == 0;

    private long Now => clock.MonotonicMs;

    /// <summary>
    /// Sets the <c>AofStream</c> whose commands must reach the append-only file before new replies are sent. Replies that were waiting for the previous
    /// <c>AofStream</c> stop waiting for the file.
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

    /// <summary>
    /// Returns true if a connection's replies must wait until its writes are durable. In that case the replies are queued, and released later.
    /// </summary>
    /// <param name="connection">The replies that may have to wait.</param>
    /// <param name="isAfterWrite">Whether the output is the reply to a write request.</param>
    /// <param name="isAboutData">Whether the reply may reveal data from the keyspace.</param>
    /// <param name="revealedOffset">The replication offset of the last change that the reply may reveal; by default it may reveal all.</param>
    public bool Holds(IConnectionAwaitingCommit connection, bool isAfterWrite, bool isAboutData, long revealedOffset = long.MaxValue)
    {
        // With a quorum, a reply need not wait separately for the master's append-only file, because that file is already part of the wait for a majority.
        var waitsForFile = Quorum is not { ServesByLease: true } && WaitsForFile(isAfterWrite);
        var proof = isAboutData ? Quorum?.RequestLeadershipProof() ?? 0 : 0;
        var needed = Math.Max(proof, Math.Min(revealedOffset, Quorum?.Offset ?? 0));
        var waitsForOthers = isAboutData && Quorum is { HoldsReplies: true } && (needed == Quorum.Offset || needed > Quorum.AnswerableOffset);
        var checkpoint = isAboutData ? Checkpoints.Newest : 0;
        if (!waitsForFile && !waitsForOthers && checkpoint == 0)
        {
            return false;
        }

        (waitsForOthers ? _held : _heldForFile).Enqueue(new HeldReply(
            connection,
            waitsForFile ? Stream!.EndOffset : 0,
            waitsForOthers ? needed : 0,
            waitsForOthers ? Now + (long)Quorum!.ReplyTimeout.TotalMilliseconds : long.MaxValue,
            checkpoint));
        return true;
    }

    /// <summary>
    /// Queues replies that this node produced as master, but whose writes had not reached a majority when it was replaced. Those writes can no longer be
    /// confirmed, so the replies fail as soon as they reach the head of the queue.
    /// </summary>
    public void HoldInDoubt(IConnectionAwaitingCommit connection) => _held.Enqueue(new HeldReply(connection, 0, 0, long.MaxValue, IsInDoubt: true));

    /// <summary>
    /// Sends the held replies that are ready, and returns whether any remain. Replies held by CHECKPOINT MARK for a backup are released from that wait first,
    /// because a failover does not wait for a backup.
    /// </summary>
    public bool HasHeldReplies()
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
    /// Sends the delayed replies whose writes are now durable, and fails those that can wait no longer. Call it when the append-only file or the quorum has
    /// made progress, when writing the file has failed, or when time has passed.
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

        using var batch = _released.Count > 1 ? ChannelSendBatch.Begin(keepsOrder: true) : null;
        while (_released.TryDequeue(out var released))
        {
            released.SendReleased();
        }
    }

    /// <summary>This node is no longer the master: replies that still wait for a majority fail with an unknown outcome.</summary>
    public void GiveUpQuorum()
    {
        Checkpoints.EndAll();

        // First release the replies whose writes a majority already has.
        ReleaseReady();

        // Releasing a connection's replies may immediately add its next replies to the queue that waits for a majority. The loop must fail those too, or this
        // node would send them as successes once it is a replica.
        while (_held.TryDequeue(out var held))
        {
            held.Connection.FailHeldUnknown(endsAnyway: true);
            held.Connection.ReleaseHeld();
            held.Connection.SendReleased();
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
            if (Checkpoints.HasActiveUpTo(held.Checkpoint))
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

                // Writing the append-only file has failed, so the waiting replies become errors: their commands were executed, but are not in the file.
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
            _released.Enqueue(held.Connection);
        }
    }

    private bool WaitsForFile(bool isAfterWrite)
    {
        if (Stream is not { } stream || !stream.HoldsReplies(isAfterWrite))
        {
            return false;
        }

        // The append-only file's writer reports progress only after Await has been called, so check again in case it advanced just before the call.
        stream.Writer.Await();
        return stream.HoldsReplies(isAfterWrite);
    }

    /// <summary>A client's reply that waits until its writes are durable.</summary>
    /// <param name="Connection">The client's connection.</param>
    /// <param name="InFile">
    /// The offset in the append-only file's command stream that must be in the file before the reply is sent; 0 if the reply does not wait for the file.
    /// </param>
    /// <param name="Elsewhere">The replication offset that a majority must reach; 0: none.</param>
    /// <param name="Until">The deadline after which the reply fails with an unknown outcome.</param>
    /// <param name="Checkpoint">The number of the last backup checkpoint (CHECKPOINT MARK) that must end before the reply is sent; 0 for none.</param>
    /// <param name="IsInDoubt">
    /// Whether the reply must become an error because this node was replaced as master before a majority had its writes; see <see cref="HoldInDoubt"/>.
    /// </param>
    private readonly record struct HeldReply(
        IConnectionAwaitingCommit Connection, long InFile, long Elsewhere, long Until, long Checkpoint = 0, bool IsInDoubt = false);
}
