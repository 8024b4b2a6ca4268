namespace AkkaKv.Backup.Restoring;

/// <summary>What a restore has done, or what a dry run would do.</summary>
internal sealed record RestoreReport
{
    public bool IsDryRun { get; init; }

    /// <summary>The Unix time to which the data were restored; null when restoring from plain RDB files.</summary>
    public long? TimeMs { get; init; }

    /// <summary>Whether all shards are restored as of one moment.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whether the restore stopped replaying a log just before a FLUSHALL or FLUSHDB, to leave that command out.</summary>
    public bool EndsBeforeFlush { get; init; }

    /// <summary>The number of shards in the backup being restored, or the number of files when restoring from plain RDB files.</summary>
    public int SourceShards { get; init; }

    public int TargetShards { get; init; }

    /// <summary>The size of the snapshots and logs.</summary>
    public long Bytes { get; init; }

    /// <summary>The number of keys that the restore took from the backup's snapshots.</summary>
    public long BaseKeys { get; init; }

    /// <summary>The number of writes that the restore took from the backup's replication logs.</summary>
    public long LogWrites { get; init; }

    /// <summary>The number of keys that were not restored because they had expired.</summary>
    public long ExpiredKeys { get; init; }

    /// <summary>The number of keys in the target before the restore.</summary>
    public long KeysBefore { get; init; }

    /// <summary>The number of keys in the target after the restore, including keys about to expire; null for a dry run.</summary>
    public long? Keys { get; init; }

    public int Libraries { get; init; }

    /// <summary>The number of search indexes in the restored data.</summary>
    public int Indexes { get; init; }

    /// <summary>The users that were created or overwritten.</summary>
    public IReadOnlyList<string> Users { get; init; } = [];

    /// <summary>The backup's users that were not restored, each with the reason in parentheses.</summary>
    public IReadOnlyList<string> SkippedUsers { get; init; } = [];

    /// <summary>The names of the settings that were applied.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Warnings about the restore for the operator, one sentence each.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
