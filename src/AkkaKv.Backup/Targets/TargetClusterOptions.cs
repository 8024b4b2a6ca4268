namespace AkkaKv.Backup.Targets;

/// <summary>The options of a <see cref="ClusterRestoreTarget"/>.</summary>
internal sealed record TargetClusterOptions
{
    /// <summary>The kind of job that writes to the target: "restore" or "copy".</summary>
    public required string Job { get; init; }

    /// <summary>
    /// A description of the source. It is stored in the keys that mark the restore or copy as unfinished, for an operator who finds one on the target.
    /// </summary>
    public string Description { get; init; } = "";

    /// <summary>Whether to keep the target's search indexes that the source does not have.</summary>
    public bool KeepsOtherIndexes { get; init; }

    /// <summary>How long the target may be unavailable; null: for ever.</summary>
    public long? PatienceMs { get; init; }
}
