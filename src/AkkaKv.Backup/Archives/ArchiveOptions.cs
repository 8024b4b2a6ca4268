namespace AkkaKv.Backup.Archives;

/// <summary>How an <see cref="ArchiveWriter"/> writes.</summary>
internal sealed record ArchiveOptions
{
    /// <summary>True for a continuous backup ("backup follow"), false for a single backup.</summary>
    public bool IsContinuous { get; init; }

    /// <summary>
    /// How far back times stay restorable; null: for ever. A follower deletes only its own data, and a single backup only older single backups.
    /// </summary>
    public long? RetentionMs { get; init; }

    /// <summary>How often logs and points are stored.</summary>
    public long FlushIntervalMs { get; init; } = 500;

    /// <summary>An archive of another cluster is refused. Empty if the source has no id.</summary>
    public string ClusterId { get; init; } = "";
}
