using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks;

/// <summary>Measures and stops the processes that a benchmark has started.</summary>
internal static partial class ChildProcesses
{
    /// <summary>The path of the benchmark executable, for running one of its modes in a separate process.</summary>
    public static string Self { get; } = Path.Combine(AppContext.BaseDirectory, typeof(ChildProcesses).Assembly.GetName().Name!);

    /// <summary>The resident memory of a process now, in bytes.</summary>
    public static long ResidentBytes(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64;
    }

    /// <summary>
    /// User and system time of all threads. On Linux it comes from the scheduler's clock, because <see cref="Process.TotalProcessorTime"/> counts in steps of
    /// 10 ms.
    /// </summary>
    public static TimeSpan ProcessorTime(Process process)
    {
        if (OperatingSystem.IsLinux() && GetClock(process.Id, out var clock) == 0 && ThreadCpuClock.ReadClock(clock) is { } nanoseconds)
        {
            return TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
        }

        process.Refresh();
        return process.TotalProcessorTime;
    }

    /// <summary>
    /// On Linux, the processor time of the thread on which .NET optimises hot code. The thread ends when it has long been idle; the time is then zero.
    /// </summary>
    public static TimeSpan CompilerTime(int processId)
    {
        foreach (var thread in Directory.GetDirectories($"/proc/{processId}/task"))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
                {
                    return TimeSpan.FromTicks(long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0]) / TimeSpan.NanosecondsPerTick);
                }
            }
            catch (IOException)
            {
                // Skip this thread: it has just ended, so its files in /proc are gone.
            }
        }

        return TimeSpan.Zero;
    }

    /// <summary>Sends SIGSTOP or SIGCONT.</summary>
    public static void Freeze(int processId, bool isFrozen)
    {
        var (stop, resume) = OperatingSystem.IsLinux() ? (19, 18) : (17, 19);
        _ = Signal(processId, isFrozen ? stop : resume);
    }

    /// <summary>Sends SIGKILL to the remaining processes in a child's process group.</summary>
    public static void KillGroup(int leaderId) => _ = Signal(-leaderId, 9);

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetClock(int processId, out int clock);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int processId, int signal);
}
