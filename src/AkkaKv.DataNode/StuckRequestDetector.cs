using AkkaKv.Cluster;

namespace AkkaKv.DataNode;

/// <summary>Finds a router's request that blocks the keyspace, by looking from another thread at what is running.</summary>
/// <remarks>Time is counted in checks, so that a pause of the whole process is not blamed on the request that it has interrupted.</remarks>
/// <param name="stuckAfterMs">The sentinels' <c>stuck-after</c>. The routers must hear of the request before its master is replaced.</param>
/// <param name="intervalMs">The time between two checks.</param>
internal sealed class StuckRequestDetector(long stuckAfterMs, long intervalMs)
{
    /// <summary>The time after which Redis calls a script slow. A shorter request is repeated if its master happens to die.</summary>
    private const long ThresholdMaxMs = 5_000;

    /// <summary>A notice is repeated, because messages may be lost.</summary>
    private const long RepeatMs = 500;

    private (long Link, long Number)? _running;
    private long _untilNoticeMs;

    /// <summary>Returns the notice for the routers when one is due.</summary>
    public StuckRequestNotice? Check((long Link, long Number)? running)
    {
        _untilNoticeMs = running == _running ? _untilNoticeMs - intervalMs : Math.Clamp(stuckAfterMs / 3, RepeatMs, ThresholdMaxMs);
        _running = running;
        if (running is not var (link, number) || _untilNoticeMs > 0)
        {
            return null;
        }

        _untilNoticeMs = RepeatMs;
        return new StuckRequestNotice(link, number);
    }
}
