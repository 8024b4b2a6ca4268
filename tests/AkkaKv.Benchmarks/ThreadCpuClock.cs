using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks;

/// <summary>
/// The calling thread's processor time, which excludes other processes on a shared machine. Falls back to the wall clock where the system does not provide it.
/// </summary>
internal static partial class ThreadCpuClock
{
    private const int ThreadCpuTime = 3;

    /// <summary>The calling thread's processor time so far, in nanoseconds.</summary>
    public static long Nanoseconds() => ReadClock(ThreadCpuTime) ?? (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));

    /// <summary>One of Linux's clocks in nanoseconds, or null if it cannot be read.</summary>
    public static long? ReadClock(int clock) =>
        OperatingSystem.IsLinux() && GetTime(clock, out var time) == 0 ? (time.Seconds * 1_000_000_000L) + time.Nanoseconds : null;

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out TimeSpec time);

    private struct TimeSpec
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
