namespace AkkaKv.DataNode;

/// <summary>Detects jumps of the wall clock by comparing it with a monotonic clock. Both are in milliseconds.</summary>
internal struct ClockJumpDetector
{
    /// <summary>
    /// The smallest difference that counts as a clock jump, because the thread may be descheduled between reading the two clocks. Gradual corrections
    /// eventually add up to this limit.
    /// </summary>
    private const long ToleranceMs = 200;

    private long? _difference;

    /// <summary>How far the wall clock has jumped since the last call; 0 if it has not.</summary>
    public long Compare(long wallMs, long steadyMs)
    {
        var difference = wallMs - steadyMs;
        var change = difference - (_difference ??= difference);
        if (Math.Abs(change) < ToleranceMs)
        {
            return 0;
        }

        _difference = difference;
        return change;
    }
}
