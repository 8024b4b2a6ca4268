namespace AkkaKv.Backup.Archives;

/// <summary>The options of an <see cref="ArchiveWriter"/>.</summary>
internal sealed record ArchiveOptions
{
    /// <summary>True for a continuous backup ("backup follow"), false for a single backup.</summary>
    public bool IsContinuous { get; init; }

    /// <summary>
    /// The retention period of the archive; null: for ever. A continuous backup deletes only its own data, and a single backup only older single backups.
    /// </summary>
    public long? RetentionMs { get; init; }

    /// <summary>How often logs and restore points are written to the archive.</summary>
    public long FlushIntervalMs { get; init; } = 500;

    /// <summary>The source's cluster id, or empty if the source has none. An archive of another cluster is refused.</summary>
    public string ClusterId { get; init; } = "";
}
