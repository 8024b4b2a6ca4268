namespace AkkaKv.Replication;

/// <summary>An event for a <see cref="ReplicaSession"/>.</summary>
public abstract record ReplicaSessionInput
{
    private ReplicaSessionInput()
    {
    }

    /// <summary>The replica needs a full resynchronisation and waits for its snapshot. <see cref="PsyncDecided"/> reports when that begins.</summary>
    public sealed record WaitingForSnapshot : ReplicaSessionInput
    {
        public static readonly WaitingForSnapshot Instance = new();
    }

    /// <summary>
    /// Reports whether the master chose a full or a partial resynchronisation for the replica's PSYNC. It carries the master's replication id and offset at
    /// that moment, or those of the snapshot for a full resynchronisation.
    /// </summary>
    public sealed record PsyncDecided(PsyncDecision Decision, ReplicationId Id, long Offset) : ReplicaSessionInput;

    /// <summary>The replica's PSYNC is refused with this error.</summary>
    public sealed record PsyncRefused(string Error) : ReplicaSessionInput;

    /// <summary>The next command in the replication stream is one that the replica does not understand.</summary>
    public sealed record UnsupportedCommandReached : ReplicaSessionInput
    {
        public static readonly UnsupportedCommandReached Instance = new();
    }

    /// <summary>The snapshot can be sent.</summary>
    /// <param name="Length">The snapshot's length in bytes, if known.</param>
    /// <param name="EndMark">The 40-character end marker that follows a snapshot of unknown length. It must not occur in the snapshot.</param>
    public sealed record SnapshotReady(long? Length, string EndMark) : ReplicaSessionInput;

    /// <summary>The last byte of the snapshot was handed to the network.</summary>
    public sealed record SnapshotSent : ReplicaSessionInput
    {
        public static readonly SnapshotSent Instance = new();
    }

    /// <summary>More of the snapshot was sent to the replica. This counts as a sign of life, although the replica itself sends nothing.</summary>
    public sealed record SnapshotProgressed : ReplicaSessionInput
    {
        public static readonly SnapshotProgressed Instance = new();
    }

    /// <summary>The replica sent a sign of life, for example the newline that it sends while loading.</summary>
    public sealed record KeepAliveReceived : ReplicaSessionInput
    {
        public static readonly KeepAliveReceived Instance = new();
    }

    /// <summary>REPLCONF ACK: the replica has applied the stream up to this offset.</summary>
    public sealed record ReplicaAckReceived(long Offset) : ReplicaSessionInput;

    /// <summary>A timer tick for the replica's session, with the replica's current lag.</summary>
    /// <param name="LagBytes">The number of bytes of the replication stream that have not yet been sent to this replica.</param>
    /// <param name="IsOverrun">Whether the next bytes that the replica needs have been dropped (<see cref="ReplicationCursor.IsOverrun"/>).</param>
    public sealed record ReplicaSessionTick(long LagBytes, bool IsOverrun) : ReplicaSessionInput;
}
