namespace AkkaKv.Replication;

/// <summary>
/// An action that a replica's <see cref="UpstreamLink"/> to its master asks the data node to perform. Actions must be performed in the order given.
/// </summary>
public abstract record UpstreamLinkEffect
{
    private UpstreamLinkEffect()
    {
    }

    /// <summary>Report <see cref="UpstreamLinkInput.ReplicationPositionReported"/> as soon as all received commands are applied.</summary>
    public sealed record RequestReplicationPosition : UpstreamLinkEffect
    {
        public static readonly RequestReplicationPosition Instance = new();
    }

    /// <summary>Connect to the master.</summary>
    public sealed record ConnectToMaster(string Host, int Port) : UpstreamLinkEffect;

    /// <summary>
    /// Close the connection to the master, or abort the attempt to connect. The host need not report <see cref="UpstreamLinkInput.DisconnectedFromMaster"/>
    /// afterwards.
    /// </summary>
    public sealed record DisconnectFromMaster : UpstreamLinkEffect
    {
        public static readonly DisconnectFromMaster Instance = new();
    }

    /// <summary>Send these bytes to the master.</summary>
    public sealed record SendBytesToMaster(ReadOnlyMemory<byte> Bytes) : UpstreamLinkEffect;

    /// <summary>The master is about to send a snapshot taken at the given replication offset. Prepare to load it while keeping the current data.</summary>
    /// <param name="Id">The master's replication id.</param>
    /// <param name="Offset">The master's replication offset at the moment of the snapshot.</param>
    public sealed record BeginSnapshotLoad(ReplicationId Id, long Offset) : UpstreamLinkEffect
    {
        /// <summary>The master's epoch if it leads a quorum, which guarantees that its snapshot has every acknowledged write; otherwise 0.</summary>
        public long MasterEpoch { get; init; }
    }

    /// <summary>The next bytes of the snapshot. Valid until the buffer given to <see cref="UpstreamLink.Receive"/> is reused.</summary>
    public sealed record LoadSnapshotBytes(ReadOnlyMemory<byte> Bytes) : UpstreamLinkEffect;

    /// <summary>
    /// The snapshot is complete: adopt it and report <see cref="UpstreamLinkInput.SnapshotLoadCompleted"/> or
    /// <see cref="UpstreamLinkInput.SnapshotLoadFailed"/>.
    /// </summary>
    public sealed record FinishSnapshotLoad : UpstreamLinkEffect
    {
        public static readonly FinishSnapshotLoad Instance = new();
    }

    /// <summary>Discard the partly loaded snapshot.</summary>
    public sealed record AbandonSnapshotLoad : UpstreamLinkEffect
    {
        public static readonly AbandonSnapshotLoad Instance = new();
    }

    /// <summary>The master has accepted a partial resynchronisation. Carries the master's new replication id, or none if the id is unchanged.</summary>
    public sealed record ResumePartialResync(ReplicationId Id) : UpstreamLinkEffect;

    /// <summary>The target of a planned failover has accepted or refused to become master. The request is not sent again.</summary>
    public sealed record FailoverTargetReplied(bool Accepted) : UpstreamLinkEffect;

    /// <summary>The replication stream has begun: bytes that <see cref="UpstreamLink.Receive"/> does not consume are commands.</summary>
    public sealed record LinkUp : UpstreamLinkEffect
    {
        public static readonly LinkUp Instance = new();
    }

    /// <summary>The replication stream has stopped. Discard any incomplete command or transaction; the master sends it again.</summary>
    public sealed record LinkDown(string Reason) : UpstreamLinkEffect;

    /// <summary>Write a message about the link to the master to the log.</summary>
    public sealed record LogUpstreamMessage(string Text, bool IsWarning = false) : UpstreamLinkEffect;
}
