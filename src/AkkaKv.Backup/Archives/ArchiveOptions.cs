namespace AkkaKv.Backup.Archives;

/// <summary>The options of an <see cref="ArchiveWriter"/>.</summary>
internal sealed record ArchiveOptions
{
    /// <summary>True for a continuous backup ("backup follow"), false for a single backup.</summary>
    public bool IsContinuous { get; init; }

    /// <summary>
    /// How long the archive keeps backups; null to keep them for ever. A continuous backup deletes only its own old data, and a one-time backup deletes only
    /// older one-time backups.
    /// </summary>
    public long? RetentionMs { get; init; }

    /// <summary>How often logs and restore points are written to the archive.</summary>
    public long FlushIntervalMs { get; init; } = 500;

    /// <summary>The source's cluster id, or empty if the source has none. An archive of another cluster is refused.</summary>
    public string ClusterId { get; init; } = "";
}
