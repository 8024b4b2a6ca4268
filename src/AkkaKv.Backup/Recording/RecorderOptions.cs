namespace AkkaKv.Backup.Recording;

/// <summary>How a <see cref="Recorder"/> takes points and bases.</summary>
internal sealed record RecorderOptions
{
    /// <summary>How long masters may hold replies back for an ordered point; 0: never.</summary>
    public int HoldMs { get; init; } = 10;

    public long PointIntervalMs { get; init; } = 100;

    /// <summary>A chain gets a new base snapshot when its log is larger than both this size and its current base.</summary>
    public long RebaseMinBytes { get; init; } = 64 << 20;

    /// <summary>A chain is also replaced at this age, so that retention can remove it; null: never.</summary>
    public long? RebaseAfterMs { get; init; }

    /// <summary>The time of the archive's last point. New points are later, whatever the clock says.</summary>
    public long LastPointMs { get; init; }
}
