using AkkaKv.Platform;

namespace AkkaKv.Hosting;

/// <summary>Takes the time of day from the application. Timeouts keep the system's clocks, so a node works while a test's time stands.</summary>
internal sealed class ProvidedClock(TimeProvider time) : IClock
{
    public long MonotonicMs => SystemClock.Instance.MonotonicMs;

    public long Nanoseconds => SystemClock.Instance.Nanoseconds;

    public long LeaseMs => SystemClock.Instance.LeaseMs;

    public DateTimeOffset UtcNow => time.GetUtcNow();
}
