namespace AkkaKv.Backup.Copying;

/// <summary>How a <see cref="CopyJob"/> works.</summary>
internal sealed record CopyOptions
{
    /// <summary>Holds the source's snapshots and streams until the cutover.</summary>
    public required string WorkDirectory { get; init; }

    /// <summary>Whether the first load may remove whatever the target holds.</summary>
    public bool Replaces { get; init; }

    /// <summary>With <see cref="Replaces"/>: removes even a standby's keys when the source seems to have lost its data.</summary>
    public bool Forces { get; init; }

    /// <summary>How long the source's writes stay paused after the cutover.</summary>
    public long PauseMs { get; init; }
}
