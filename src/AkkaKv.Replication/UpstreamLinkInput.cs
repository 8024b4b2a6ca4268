namespace AkkaKv.Replication;

/// <summary>An event for an <see cref="UpstreamLink"/>, other than received bytes.</summary>
public abstract record UpstreamLinkInput
{
    private UpstreamLinkInput()
    {
    }

    /// <summary>Start replicating from the master.</summary>
    public sealed record StartReplicating : UpstreamLinkInput
    {
        public static readonly StartReplicating Instance = new();
    }

    /// <summary>Stop following the master.</summary>
    public sealed record StopReplicating : UpstreamLinkInput
    {
        public static readonly StopReplicating Instance = new();
    }

    /// <summary>
    /// The answer to <see cref="UpstreamLinkEffect.RequestReplicationPosition"/>: the replication id and offset from which the replica should resync, now that
    /// it has applied everything received on the previous connection. If the id is "none", the replica asks for a full resynchronisation.
    /// </summary>
    public sealed record ReplicationPositionReported(ReplicationId Id, long Offset) : UpstreamLinkInput
    {
        /// <summary>The node's state as a quorum member; null if it is not one.</summary>
        public QuorumMemberHello? Member { get; init; }
    }

    /// <summary>The connection to the master is established.</summary>
    public sealed record ConnectedToMaster : UpstreamLinkInput
    {
        public static readonly ConnectedToMaster Instance = new();
    }

    /// <summary>The connection to the master could not be established, or was lost.</summary>
    public sealed record DisconnectedFromMaster(string Reason) : UpstreamLinkInput;

    /// <summary>The snapshot was loaded: this node now has the master's data and replication history.</summary>
    public sealed record SnapshotLoadCompleted : UpstreamLinkInput
    {
        public static readonly SnapshotLoadCompleted Instance = new();
    }

    /// <summary>The snapshot cannot be loaded. This node's data are unchanged.</summary>
    /// <param name="Reason">Why the snapshot cannot be loaded.</param>
    /// <param name="IsUnsupported">
    /// Whether the snapshot holds a data type that this server does not support, so that the next snapshot will fail as well.
    /// </param>
    public sealed record SnapshotLoadFailed(string Reason, bool IsUnsupported = false) : UpstreamLinkInput;

    /// <summary>
    /// Ends the replica's long wait before it reconnects, which follows a snapshot with an unsupported data type. Sent when REPLICAOF names the current master
    /// again; it has no other effect.
    /// </summary>
    public sealed record CancelReconnectBackoff : UpstreamLinkInput
    {
        public static readonly CancelReconnectBackoff Instance = new();
    }

    /// <summary>The replica has applied the replication stream up to this offset.</summary>
    public sealed record OffsetApplied(long Offset) : UpstreamLinkInput;

    /// <summary>The master has requested an acknowledgement (REPLCONF GETACK) after this replication offset.</summary>
    public sealed record AckRequested(long Offset) : UpstreamLinkInput;

    /// <summary>
    /// Makes the replica reconnect to its master at once, because a setting that made the connection fail may have changed. A connection attempt that is still
    /// in its handshake is abandoned.
    /// </summary>
    public sealed record ReconnectNow : UpstreamLinkInput
    {
        public static readonly ReconnectNow Instance = new();
    }

    /// <summary>A timer tick, on which the link to the master checks its deadlines.</summary>
    public sealed record UpstreamTimerTick : UpstreamLinkInput
    {
        public static readonly UpstreamTimerTick Instance = new();
    }
}
