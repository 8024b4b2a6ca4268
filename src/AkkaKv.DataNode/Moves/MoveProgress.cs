namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Decides when a slot move is retried and when it is abandoned. A retry counts as progress only if it gets further than all earlier attempts.
/// </summary>
/// <remarks>All timestamps used to track a slot move's progress are milliseconds of the monotonic clock.</remarks>
/// <param name="startedAt">When the slot move began, in monotonic milliseconds.</param>
internal sealed class MoveProgress(long startedAt)
{
    /// <summary>How long a slot move may go without progress.</summary>
    public const long StallTimeoutMs = 30_000;

    private const long RetryDelayMinMs = 100;
    private const long RetryDelayMaxMs = 3_200;

    private (int Stage, long Amount) _attemptProgress;
    private (int Stage, long Amount) _furthest;
    private long _furthestAt = startedAt;
    private long _retryDelayMs = RetryDelayMinMs;

    /// <summary>When the current slot transfer attempt last made progress.</summary>
    public long ActiveAt { get; private set; } = startedAt;

    /// <summary>Whether the current slot transfer attempt has been stuck for too long.</summary>
    public bool IsStalled(long now) => now - ActiveAt >= StallTimeoutMs;

    /// <summary>Records that the slot transfer attempt has done work that cannot be counted, such as scanning keys of other slots.</summary>
    public void NoteActivity(long now) => ActiveAt = now;

    /// <summary>
    /// Records how far the current attempt at a slot move has got. Reaching a later stage counts as progress, and so does a larger <paramref name="amount"/>
    /// within the same stage.
    /// </summary>
    public void Reached(int stage, long amount, long now)
    {
        var point = (stage, amount);
        if (point.CompareTo(_attemptProgress) > 0)
        {
            (_attemptProgress, ActiveAt) = (point, now);
        }

        if (point.CompareTo(_furthest) > 0)
        {
            (_furthest, _furthestAt, _retryDelayMs) = (point, now, RetryDelayMinMs);
        }
    }

    /// <summary>Records a failed slot transfer attempt. Returns the delay before the next attempt, or null to give up.</summary>
    public long? Failed(long now)
    {
        if (now - _furthestAt >= StallTimeoutMs)
        {
            return null;
        }

        var delayMs = _retryDelayMs;
        (_attemptProgress, _retryDelayMs) = (default, Math.Min(2 * delayMs, RetryDelayMaxMs));
        return delayMs;
    }
}
