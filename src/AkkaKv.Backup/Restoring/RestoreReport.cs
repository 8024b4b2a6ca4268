namespace AkkaKv.Backup.Restoring;

/// <summary>What a restore has done, or what a dry run would do.</summary>
internal sealed record RestoreReport
{
    public bool IsDryRun { get; init; }

    /// <summary>The Unix time of the restored state; null for plain files.</summary>
    public long? TimeMs { get; init; }

    /// <summary>Whether all shards are restored as of one moment.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>Whether the replay has ended just before a FLUSHALL or FLUSHDB.</summary>
    public bool EndsBeforeFlush { get; init; }

    /// <summary>The source's shards, or the number of files.</summary>
    public int SourceShards { get; init; }

    public int TargetShards { get; init; }

    /// <summary>The size of the snapshots and logs.</summary>
    public long Bytes { get; init; }

    /// <summary>The keys taken from snapshots.</summary>
    public long BaseKeys { get; init; }

    /// <summary>The writes taken from logs.</summary>
    public long LogWrites { get; init; }

    /// <summary>The keys of plain files that were left out because they have expired.</summary>
    public long ExpiredKeys { get; init; }

    /// <summary>All keys of the target before the restore.</summary>
    public long KeysBefore { get; init; }

    /// <summary>All keys of the target afterwards, including those that are about to expire; null for a dry run.</summary>
    public long? Keys { get; init; }

    public int Libraries { get; init; }

    /// <summary>The search indexes.</summary>
    public int Indexes { get; init; }

    /// <summary>The users that were created or overwritten.</summary>
    public IReadOnlyList<string> Users { get; init; } = [];

    /// <summary>The other users of the backup, each with the reason in parentheses.</summary>
    public IReadOnlyList<string> SkippedUsers { get; init; } = [];

    /// <summary>Sentences that the operator should read.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
