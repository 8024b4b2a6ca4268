using AkkaKv.Platform;

namespace AkkaKv.Simulation.Machines;

/// <summary>The clocks of one process.</summary>
internal sealed class SimulatedClock(ProcessLifetime life, MachineClocksAndSpeed hardware) : IClock
{
    /// <summary>Each simulated clock starts from a different value, so that code that mixes readings of different clocks fails in the simulation.</summary>
    private const long PreciseOriginMs = 70_000_000, LeaseOriginMs = 900_000_000;

    public long MonotonicMs => hardware.UptimeMs + (Scaled(Read() - hardware.SuspendedNs) / 1_000_000);

    public long Nanoseconds => ((hardware.UptimeMs + PreciseOriginMs) * 1_000_000) + Scaled(Read() - hardware.SuspendedNs);

    public long LeaseMs => hardware.UptimeMs + LeaseOriginMs + (Scaled(Read()) / 1_000_000);

    public DateTimeOffset UtcNow =>
        MachineClocksAndSpeed.Origin.AddTicks((Read() / TimeSpan.NanosecondsPerTick) + (hardware.DateErrorMs * TimeSpan.TicksPerMillisecond));

    /// <summary>Converts a delay measured on this process's drifting clocks into true simulation time, in microseconds.</summary>
    public long TrueUs(TimeSpan delay) => (long)Math.Ceiling(delay.TotalMicroseconds / hardware.ClockRate);

    private long Scaled(long nanoseconds) => (long)(nanoseconds * hardware.ClockRate);

    private long Read()
    {
        life.Spend(hardware.ClockReadingNs);
        return life.NowNs;
    }
}
