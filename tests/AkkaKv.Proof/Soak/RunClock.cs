using System.Diagnostics;

namespace AkkaKv.Proof.Soak;

/// <summary>The clock of one run: monotonic, zero at its start.</summary>
internal sealed class RunClock
{
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>Microseconds since the start of the run.</summary>
    public long NowUs => (long)Stopwatch.GetElapsedTime(_start).TotalMicroseconds;

    /// <summary>Formats a time of the run's clock as minutes, seconds and milliseconds.</summary>
    public static string Show(long us) => $"{us / 60_000_000:00}:{TimeSpan.FromMicroseconds(us):ss\\.fff}";
}
