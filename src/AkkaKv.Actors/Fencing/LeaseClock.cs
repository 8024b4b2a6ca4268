using System.Runtime.InteropServices;

namespace AkkaKv.Actors.Fencing;

/// <summary>
/// The clock on which a master's lease runs out. Linux's monotonic clock stops while the machine is suspended, so a resumed
/// master would still trust a lease that the sentinels have long given to another node. CLOCK_BOOTTIME keeps counting.
/// </summary>
internal static unsafe partial class LeaseClock
{
    private const int BootTime = 7;

    private static readonly bool HasBootTime = OperatingSystem.IsLinux() && Environment.Is64BitProcess && ReadBootTimeMs() >= 0;

    /// <summary>Milliseconds since an arbitrary origin; not comparable with any other clock.</summary>
    public static long NowMs => HasBootTime ? ReadBootTimeMs() : Environment.TickCount64;

    private static long ReadBootTimeMs()
    {
        // struct timespec: seconds and nanoseconds.
        var time = stackalloc long[2];
        return GetClock(BootTime, time) == 0 ? (time[0] * 1_000) + (time[1] / 1_000_000) : -1;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [SuppressGCTransition]
    private static partial int GetClock(int clock, long* time);
}
