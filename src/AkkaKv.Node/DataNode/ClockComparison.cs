namespace AkkaKv.Node.DataNode;

/// <summary>Notices that the wall clock was set, by comparing it with one that only goes on. Both are milliseconds.</summary>
internal struct ClockComparison
{
    /// <summary>
    /// Less is no reason to do anything: the two are read one after the other, and the thread may have stood still in between. Slow corrections add up to it in time.
    /// </summary>
    private const long ToleranceMs = 200;

    private long? _difference;

    /// <summary>By how much the wall clock was set since the last call; 0 if it was not.</summary>
    public long Compare(long wallMs, long steadyMs)
    {
        var difference = wallMs - steadyMs;
        var change = difference - (_difference ??= difference);
        if (Math.Abs(change) < ToleranceMs)
            return 0;
        _difference = difference;
        return change;
    }
}
