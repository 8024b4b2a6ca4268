using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>The operating system's clocks.</summary>
public sealed unsafe partial class SystemClock : IClock
{
    private const int BootTime = 7;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private static readonly bool HasBootTime = OperatingSystem.IsLinux() && Environment.Is64BitProcess && ReadBootTimeMs() >= 0;

    private SystemClock()
    {
    }

    /// <summary>The shared instance of the operating system's clocks.</summary>
    public static SystemClock Instance { get; } = new();

    /// <inheritdoc/>
    public long MonotonicMs => Environment.TickCount64;

    /// <inheritdoc/>
    public long Nanoseconds =>
        Stopwatch.Frequency == NanosecondsPerSecond ? Stopwatch.GetTimestamp() : Stopwatch.GetElapsedTime(0).Ticks * TimeSpan.NanosecondsPerTick;

    /// <inheritdoc/>
    /// <remarks>
    /// Linux's monotonic clock stops during a suspend, so a resumed master would trust a lease that another node holds by now. CLOCK_BOOTTIME keeps counting.
    /// </remarks>
    public long LeaseMs => HasBootTime ? ReadBootTimeMs() : Environment.TickCount64;

    /// <inheritdoc/>
    public DateTimeOffset UtcNow => DateTimeOffset.UtcNow;

    private static long ReadBootTimeMs()
    {
        // The buffer has the layout of struct timespec: seconds and nanoseconds.
        var time = stackalloc long[2];
        return GetClock(BootTime, time) == 0 ? (time[0] * 1_000) + (time[1] / 1_000_000) : -1;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [SuppressGCTransition]
    private static partial int GetClock(int clock, long* time);
}
