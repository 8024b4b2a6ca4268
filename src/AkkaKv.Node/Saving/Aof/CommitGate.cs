using AkkaKv.Platform;

namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// Replies that wait until what they are about is safe. The append-only file must have it: the system, so that the death of the process loses nothing, or with <c>always</c> the disk; and in a shard with a quorum
/// a majority of the data nodes. Whatever waits at the same time shares one write, one fsync and one confirmation, while the keyspace goes on with other requests. Used on the keyspace's turn.
/// </summary>
/// <param name="clock">Times the wait for a majority.</param>
/// <param name="quorum">The quorum of the shard; null if the engine has no replication.</param>
internal sealed class CommitGate(IClock clock, IReplyQuorum? quorum)
{
    /// <summary>What a client is told whose command was executed, when nobody knows whether that will last. No library repeats a command because of it.</summary>
    public const string UnknownOutcome = "UNKNOWNOUTCOME The command was executed, and it is not known whether a majority of the data nodes has it";

    private readonly Queue<Held> _held = new();

    /// <summary>Replies that need no majority wait in a queue of their own: the handshake of the replica that would complete the majority may be among them.</summary>
    private readonly Queue<Held> _heldForFile = new();

    /// <summary>The stream to the file; null while there is none, or while nobody relies on it.</summary>
    public AofStream? Stream { get; private set; }

    /// <summary>Holds that replies wait for, too. <see cref="Look"/> must follow the end of one.</summary>
    public CheckpointHolds Checkpoints { get; } = new();

    /// <summary>The quorum of the shard.</summary>
    public IReplyQuorum? Quorum => quorum;

    /// <summary>
    /// The file takes nothing, so this turn refuses the writes of clients. What goes to the stream nevertheless, as keys that have expired, nobody is told of: such replies do not wait.
    /// </summary>
    public bool AreWritesRefused { get; set; }

    /// <summary>The place in the stream behind which a client's writes of this turn would be; for <see cref="HasWrittenSince"/>.</summary>
    public long Place => AreWritesRefused ? long.MaxValue : Stream?.EndOffset ?? 0;

    /// <summary>Whether nobody waits.</summary>
    public bool IsEmpty => _held.Count == 0 && _heldForFile.Count == 0;

    private long Now => clock.MonotonicMs;

    /// <summary>Replies wait for this stream from now on. Those that waited for the previous one stop waiting for it.</summary>
    public void Use(AofStream? stream)
    {
        StopWaitingForFile(_held);
        StopWaitingForFile(_heldForFile);
        Stream = stream;
        Look();
    }

    /// <summary>Whether a client has written since that place was taken.</summary>
    public bool HasWrittenSince(long place) => Stream is { } stream && stream.EndOffset > place;

    /// <summary>Whether a connection's output must wait; it is then released by this gate.</summary>
    /// <param name="connection">The connection, which is not held already.</param>
    /// <param name="isAfterWrite">Whether the output belongs to a request that wrote.</param>
    /// <param name="isAboutData">Whether the output may tell of data.</param>
    public bool Holds(IHeldConnection connection, bool isAfterWrite, bool isAboutData)
    {
        // The own file is one of those that a majority has.
        var waitsForFile = Quorum is not { ServesByLease: true } && WaitsForFile(isAfterWrite);
        var waitsForOthers = isAboutData && Quorum is { HoldsReplies: true };
        var checkpoint = isAboutData ? Checkpoints.Newest : 0;
        if (!waitsForFile && !waitsForOthers && checkpoint == 0)
            return false;
        (waitsForOthers ? _held : _heldForFile).Enqueue(new Held(
            connection,
            waitsForFile ? Stream!.EndOffset : 0,
            waitsForOthers ? Quorum!.Offset : 0,
            waitsForOthers ? Now + (long)Quorum!.ReplyTimeout.TotalMilliseconds : long.MaxValue,
            checkpoint));
        return true;
    }

    /// <summary>Takes output that a replaced master wrote before a majority had what it is about. Nothing can confirm it any more, so it fails as soon as its turn comes.</summary>
    public void HoldInDoubt(IHeldConnection connection) => _held.Enqueue(new Held(connection, 0, 0, long.MaxValue, IsInDoubt: true));

    /// <summary>Looks once more whether anybody has to wait. A failover does not wait for a checkpoint.</summary>
    public bool OwesAnswers()
    {
        Checkpoints.EndAll();
        Look();
        return !IsEmpty;
    }

    /// <summary>Ends all <see cref="Checkpoints"/>, and sends the replies that have waited only for them.</summary>
    public void EndCheckpoints()
    {
        if (Checkpoints.EndAll())
            Look();
    }

    /// <summary>The file or other data nodes have made progress, the file has failed, or time has passed.</summary>
    public void Look()
    {
        if (_heldForFile.Count > 0)
            Release(_heldForFile, elsewhere: long.MaxValue);
        if (_held.Count > 0)
            Release(_held, Quorum?.AnswerableOffset ?? long.MaxValue);
    }

    /// <summary>This node is a master no longer: clients that wait for a majority learn that the outcome is unknown.</summary>
    public void GiveUpQuorum()
    {
        Checkpoints.EndAll();

        // What a majority has by now is known.
        Look();

        // A connection that is released may hold its later replies at once. Those must fail too: a replica would send them as they are.
        while (_held.TryDequeue(out var held))
        {
            held.Connection.FailHeldUnknown(endsAnyway: true);
            held.Connection.ReleaseHeld();
        }
    }

    private static void StopWaitingForFile(Queue<Held> queue)
    {
        for (var count = queue.Count; count > 0; count--)
            queue.Enqueue(queue.Dequeue() with { InFile = 0 });
    }

    private void Release(Queue<Held> queue, long elsewhere)
    {
        var error = Stream?.Writer.Error;
        var inFile = Stream?.AnswerableOffset ?? long.MaxValue;
        while (queue.TryPeek(out var held))
        {
            if (Checkpoints.LastsUpTo(held.Checkpoint))
                return;
            if (held.IsInDoubt)
            {
                held.Connection.FailHeldUnknown(endsAnyway: true);
            }
            else if (held.InFile > inFile)
            {
                if (error is null)
                    return;

                // The writes that the replies are about were executed, and the file does not have them.
                held.Connection.FailHeld($"MISCONF The command was executed, but the AOF file does not have it yet: {error}");
            }
            else if (held.Elsewhere > elsewhere)
            {
                if (Now < held.Until)
                    return;
                held.Connection.FailHeldUnknown(endsAnyway: false);
            }

            queue.Dequeue();
            held.Connection.ReleaseHeld();
        }
    }

    private bool WaitsForFile(bool isAfterWrite)
    {
        if (Stream is not { } stream || !stream.HoldsReplies(isAfterWrite))
            return false;
        stream.Writer.TryWriteHere();
        if (!stream.HoldsReplies(isAfterWrite))
            return false;

        // The writer tells of its progress from here on; what it did before it knew is seen by looking once more.
        stream.Writer.Await();
        return stream.HoldsReplies(isAfterWrite);
    }

    /// <summary>A reply that waits.</summary>
    /// <param name="Connection">Whose it is.</param>
    /// <param name="InFile">What the file must have; 0: nothing.</param>
    /// <param name="Elsewhere">What a majority must have; 0: nothing.</param>
    /// <param name="Until">When the client is told that nobody knows.</param>
    /// <param name="Checkpoint">The newest hold that must have ended; 0: none.</param>
    /// <param name="IsInDoubt">See <see cref="HoldInDoubt"/>.</param>
    private readonly record struct Held(IHeldConnection Connection, long InFile, long Elsewhere, long Until, long Checkpoint = 0, bool IsInDoubt = false);
}
