using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Recording;

/// <summary>Tracks how much of a shard's snapshot and log has been passed to the archive writer. This state survives reconnects and failovers.</summary>
internal sealed class BackupChainLogState(BackupChain chain, long startedAt)
{
    public string Id => chain.Id;

    public long BaseOffset => chain.BaseOffset;

    /// <summary>When the base snapshot was taken, on the monotonic clock.</summary>
    public long StartedAt => startedAt;

    /// <summary>
    /// The position in the replication stream up to which the backup has the shard's log. It is always a committed position, so that after a failover the
    /// backup can continue from it at the new master.
    /// </summary>
    public ReplicationStreamPosition End { get; set; } = chain.End;

    /// <summary>
    /// The time of the last checkpoint (a master's committed replication offset) that the archived log has reached. Before the first checkpoint, it is the time
    /// of the last restore point.
    /// </summary>
    public long ReachedMs { get; set; }

    public bool IsWorthReplacing(RecorderOptions options, long now) =>
        End.Offset - BaseOffset > Math.Max(chain.BaseBytes, options.RebaseMinBytes) || now - startedAt >= options.RebaseAfterMs;
}
