using AkkaKv.Platform;

namespace AkkaKv.Sentinel.Host;

/// <summary>The clock that a sentinel uses.</summary>
internal static class SentinelClock
{
    private const long NanosecondsPerMs = 1_000_000;

    /// <summary>
    /// Milliseconds of the precise monotonic clock. The coarse clock advances in steps of several milliseconds, which would delay every step of a failover.
    /// </summary>
    public static long SentinelMs(this IClock clock) => clock.Nanoseconds / NanosecondsPerMs;
}
