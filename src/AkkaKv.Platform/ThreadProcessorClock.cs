using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>Processor time of single threads.</summary>
internal static unsafe partial class ThreadProcessorClock
{
    private static readonly bool IsSupported = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>Nanoseconds of processor time that the calling thread has used; 0 if the system does not report it.</summary>
    public static long OfThisThread()
    {
        const int threadCpuTime = 3;
        Timespec time;
        return IsSupported && GetClock(threadCpuTime, &time) == 0 ? (time.Seconds * 1_000_000_000) + time.Nanoseconds : 0;
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetClock(int clock, Timespec* time);

    /// <summary>A point in time (struct timespec).</summary>
    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
