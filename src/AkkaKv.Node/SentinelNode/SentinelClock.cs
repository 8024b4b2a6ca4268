using AkkaKv.Platform;

namespace AkkaKv.Node.SentinelNode;

/// <summary>The time that a sentinel goes by.</summary>
internal static class SentinelClock
{
    private const long NanosecondsPerMs = 1_000_000;

    /// <summary>Milliseconds of the precise monotonic clock. The cheap one advances in steps of several milliseconds, which would delay every step of a failover.</summary>
    public static long SentinelMs(this IClock clock) => clock.Nanoseconds / NanosecondsPerMs;
}
