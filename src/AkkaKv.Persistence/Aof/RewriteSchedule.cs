namespace AkkaKv.Persistence.Aof;

/// <summary>
/// Schedules automatic rewrites of the append-only file: after it has grown by <c>auto-aof-rewrite-percentage</c> since the last rewrite, and with a delay
/// after failures. Time is monotonic milliseconds.
/// </summary>
/// <remarks>
/// As in Redis 7, a failed rewrite leaves its incremental file behind. The next attempt waits five seconds until there are three such files; then it waits one
/// minute, then two, four and so on up to an hour, so that a rewrite that cannot succeed does not fill the disk with files.
/// </remarks>
public sealed class RewriteSchedule
{
    private const int IncrementsBeforeDelay = 3;
    private const long RetryMs = 5_000;
    private const long FirstDelayMs = 60_000;
    private const long DelayMaxMs = 60 * 60_000;

    private long _delayMs;
    private long _notBefore = long.MinValue;

    /// <summary>The growth in percent that triggers a rewrite (<c>auto-aof-rewrite-percentage</c>); 0 disables automatic rewrites.</summary>
    public long Percentage { get; set; } = 100;

    /// <summary><c>auto-aof-rewrite-min-size</c> in bytes.</summary>
    public long MinSize { get; set; } = 64 * 1024 * 1024;

    /// <summary>Whether a rewrite of the append-only file has been requested and should begin as soon as possible.</summary>
    public bool IsScheduled { get; set; }

    /// <summary>The number of rewrites that have failed since the last successful one.</summary>
    public int ConsecutiveFailures { get; private set; }

    /// <summary>Whether a rewrite should begin now, if nothing else is being saved.</summary>
    /// <param name="nowMs">The current monotonic time in milliseconds.</param>
    /// <param name="currentSize">The current total size of the append-only files, in bytes.</param>
    /// <param name="baseSize">The size of the append-only files after the last rewrite, or that of their base at startup.</param>
    public bool IsDue(long nowMs, long currentSize, long baseSize) =>
        nowMs >= _notBefore && (IsScheduled || HasGrown(currentSize, baseSize));

    /// <summary>Records a successful rewrite of the append-only file.</summary>
    public void Succeeded()
    {
        ConsecutiveFailures = 0;
        _delayMs = 0;
        _notBefore = long.MinValue;
    }

    /// <summary>Records a failed rewrite of the append-only file, which delays the next attempt.</summary>
    /// <param name="nowMs">The current monotonic time in milliseconds.</param>
    /// <param name="incrementCount">The number of incremental files that the append-only file's manifest now lists.</param>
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
