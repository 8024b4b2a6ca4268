using AkkaKv.Backup.Standby;

namespace AkkaKv.Backup.Targets;

/// <summary>The options of a <see cref="ClusterRestoreTarget"/>.</summary>
internal sealed record TargetClusterOptions
{
    /// <summary>The kind of job that writes to the target: "restore" or "copy".</summary>
    public required string Job { get; init; }

    /// <summary>
    /// Whether the job replays a log, whose commands rely on keys that only the source may expire or evict, so that the target needs <c>import-mode</c>.
    /// A restore sends only final values.
    /// </summary>
    public bool ReplaysLog => Job == "copy";

    /// <summary>
    /// A description of the data's source, for operators. It is stored in the marker keys that flag a restore or copy as unfinished on the target cluster.
    /// </summary>
    public string Description { get; init; } = "";

    /// <summary>The progress of a standby's follower; null for any other job. A standby's role does what <c>import-mode</c> does for a copy.</summary>
    public StandbyProgress? Standby { get; init; }

    /// <summary>Whether to keep the target's search indexes that the source does not have.</summary>
    public bool KeepsOtherIndexes { get; init; }

    /// <summary>How long the target cluster of a restore or copy may be unavailable, in milliseconds; null for no limit.</summary>
    public long? UnavailableTimeoutMs { get; init; }
}
