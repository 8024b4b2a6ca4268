using AkkaKv.Platform;

namespace AkkaKv.Tests.Support;

/// <summary>A clock that advances by a fixed step with each precise reading, and when the test moves it.</summary>
internal sealed class SteppingClock(long stepNanoseconds) : IClock
{
    public long Nanoseconds { get => field += stepNanoseconds; set; }

    public long MonotonicMs => Nanoseconds / 1_000_000;

    public long LeaseMs => MonotonicMs;

    public DateTimeOffset UtcNow => DateTimeOffset.FromUnixTimeMilliseconds(MonotonicMs);
}
