namespace AkkaKv.Backup.Recording;

/// <summary>How a <see cref="ClusterBackupRecorder"/> takes restore points and snapshots.</summary>
internal sealed record RecorderOptions
{
    /// <summary>How long masters may hold back replies, so that a restore point captures all shards at the same moment; 0: never.</summary>
    public int HoldMs { get; init; } = 10;

    /// <summary>Whether an operator can restore earlier points. The archive of a copy or a standby has none.</summary>
    public bool KeepsHistory { get; init; } = true;

    public long PointIntervalMs { get; init; } = 100;

    /// <summary>How often the masters are looked up while nothing contradicts them. Each lookup connects to every node.</summary>
    public long LayoutIntervalMs { get; init; } = 3_000;

    /// <summary>A shard's backup gets a new base snapshot when its replication log is larger than both this size and the current base snapshot.</summary>
    public long RebaseMinBytes { get; init; } = 64 << 20;

    /// <summary>
    /// A shard also gets a new base snapshot when the current one reaches this age, so that retention can remove the old one and its log; null: never.
    /// </summary>
    public long? RebaseAfterMs { get; init; }

    /// <summary>The time of the archive's last restore point. New restore points get later times, even if the clock is set back.</summary>
    public long LastPointMs { get; init; }

    /// <summary>Dates the restore points; null: the wall clock does, as for a copy, whose points nobody chooses by their time.</summary>
    public RecordingClock? Clock { get; init; }
}
