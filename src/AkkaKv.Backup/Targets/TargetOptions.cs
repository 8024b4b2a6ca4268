namespace AkkaKv.Backup.Targets;

/// <summary>What a <see cref="ClusterTarget"/> is opened for.</summary>
internal sealed record TargetOptions
{
    /// <summary>"restore" or "copy".</summary>
    public required string Job { get; init; }

    /// <summary>The source in words, for an operator who finds a mark.</summary>
    public string Description { get; init; } = "";

    /// <summary>Whether search indexes stay that the target has and the source has not.</summary>
    public bool KeepsOtherIndexes { get; init; }

    /// <summary>How long the target may be unavailable; null: for ever.</summary>
    public long? PatienceMs { get; init; }
}
