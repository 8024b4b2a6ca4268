namespace AkkaKv.Node.Moves;

/// <summary>When a move is tried again, and when it is given up. An attempt that only repeats what an earlier one did is no progress.</summary>
/// <remarks>Time is monotonic milliseconds.</remarks>
/// <param name="startedAt">When the move began.</param>
internal sealed class MoveProgress(long startedAt)
{
    /// <summary>How long a move may go without progress.</summary>
    public const long PatienceMs = 30_000;

    private const long RetryDelayMinMs = 100;
    private const long RetryDelayMaxMs = 3_200;

    private (int Stage, long Amount) _ofAttempt;
    private (int Stage, long Amount) _furthest;
    private long _furthestAt = startedAt;
    private long _retryDelayMs = RetryDelayMinMs;

    /// <summary>When the present attempt last did something useful.</summary>
    public long ActiveAt { get; private set; } = startedAt;

    /// <summary>Whether the present attempt has been stuck for too long.</summary>
    public bool IsStalled(long now) => now - ActiveAt >= PatienceMs;

    /// <summary>The attempt has done work that cannot be counted, such as scanning keys of other slots.</summary>
    public void Worked(long now) => ActiveAt = now;

    /// <summary>The attempt has come to a point. A later stage is further, and within a stage a larger amount.</summary>
    public void Reached(int stage, long amount, long now)
    {
        var point = (stage, amount);
        if (point.CompareTo(_ofAttempt) > 0)
            (_ofAttempt, ActiveAt) = (point, now);
        if (point.CompareTo(_furthest) > 0)
            (_furthest, _furthestAt, _retryDelayMs) = (point, now, RetryDelayMinMs);
    }

    /// <summary>The attempt has failed. Returns the delay before the next one; null: there is to be none.</summary>
    public long? Failed(long now)
    {
        if (now - _furthestAt >= PatienceMs)
            return null;
        var delayMs = _retryDelayMs;
        (_ofAttempt, _retryDelayMs) = (default, Math.Min(2 * delayMs, RetryDelayMaxMs));
        return delayMs;
    }
}
