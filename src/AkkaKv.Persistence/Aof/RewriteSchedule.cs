namespace AkkaKv.Persistence.Aof;

/// <summary>
/// Schedules automatic rewrites of the append-only file: after it has grown by <c>auto-aof-rewrite-percentage</c> since the last rewrite, and with a delay
/// after failures. Time is monotonic milliseconds.
/// </summary>
/// <remarks>
/// As in Redis 7: a rewrite that fails leaves its increment behind. With three of them the next try waits for a minute, then for two, four, … up to an hour, so
/// that a rewrite that cannot succeed does not fill the disk with files. Before that it waits for five seconds.
/// </remarks>
public sealed class RewriteSchedule
{
    private const int IncrementsBeforeDelay = 3;
    private const long RetryMs = 5_000;
    private const long FirstDelayMs = 60_000;
    private const long DelayMaxMs = 60 * 60_000;

    private long _delayMs;
    private long _notBefore = long.MinValue;

    /// <summary><c>auto-aof-rewrite-percentage</c>; 0: never.</summary>
    public long Percentage { get; set; } = 100;

    /// <summary><c>auto-aof-rewrite-min-size</c> in bytes.</summary>
    public long MinSize { get; set; } = 64 * 1024 * 1024;

    /// <summary>A rewrite is wanted as soon as it can begin.</summary>
    public bool IsScheduled { get; set; }

    /// <summary>Rewrites that failed since the last one that did not.</summary>
    public int ConsecutiveFailures { get; private set; }

    /// <summary>Whether a rewrite should begin now, if nothing else is being saved.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="currentSize">The size of all files in bytes.</param>
    /// <param name="baseSize">The size after the last rewrite, or at the start.</param>
    public bool IsDue(long nowMs, long currentSize, long baseSize) =>
        nowMs >= _notBefore && (IsScheduled || HasGrown(currentSize, baseSize));

    /// <summary>A rewrite has succeeded.</summary>
    public void Succeeded()
    {
        ConsecutiveFailures = 0;
        _delayMs = 0;
        _notBefore = long.MinValue;
    }

    /// <summary>A rewrite has failed.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="incrementCount">Increments in the manifest now.</param>
    public void Failed(long nowMs, int incrementCount)
    {
        ConsecutiveFailures++;
        if (incrementCount >= IncrementsBeforeDelay)
        {
            _delayMs = _delayMs == 0 ? FirstDelayMs : Math.Min(_delayMs * 2, DelayMaxMs);
        }

        _notBefore = nowMs + Math.Max(_delayMs, RetryMs);
    }

    private bool HasGrown(long currentSize, long baseSize)
    {
        if (Percentage == 0 || currentSize < MinSize)
        {
            return false;
        }

        var from = Math.Max(1, baseSize);
        return (currentSize - from) * 100.0 / from >= Percentage;
    }
}
