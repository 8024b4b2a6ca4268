namespace AkkaKv.Platform;

/// <summary>The clocks of a machine. Readings of different clocks cannot be compared.</summary>
public interface IClock
{
    /// <summary>A cheap monotonic clock for timeouts, in milliseconds since an arbitrary origin.</summary>
    long MonotonicMs { get; }

    /// <summary>A precise monotonic clock for durations, in nanoseconds since an arbitrary origin.</summary>
    long Nanoseconds { get; }

    /// <summary>The clock on which a lease runs out, in milliseconds. Unlike the monotonic clocks it keeps counting while the machine is suspended.</summary>
    long LeaseMs { get; }

    /// <summary>The time of day. An administrator or NTP may set it back.</summary>
    DateTimeOffset UtcNow { get; }
}

/// <summary>Time values derived from the readings of an <see cref="IClock"/>.</summary>
public static class ClockExtensions
{
    /// <summary>The time of day in milliseconds since 1970.</summary>
    public static long UnixMs(this IClock clock) => clock.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>The time since an earlier reading of <see cref="IClock.Nanoseconds"/>.</summary>
    public static TimeSpan Since(this IClock clock, long startNanoseconds) =>
        TimeSpan.FromTicks((clock.Nanoseconds - startNanoseconds) / TimeSpan.NanosecondsPerTick);
}
