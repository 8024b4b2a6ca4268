using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>The process that this code runs in.</summary>
public sealed partial class SystemProcess : IProcess
{
    /// <summary>The resource number of RLIMIT_NOFILE, the limit on open files.</summary>
    private const int OpenFiles = 7;

    private SystemProcess()
    {
    }

    /// <summary>The shared instance that describes the running process.</summary>
    public static SystemProcess Instance { get; } = new();

    /// <summary>Whether the process's limits may be raised. Only the executable allows it; an embedded node leaves its application's limits alone.</summary>
    public bool MayRaiseLimits { get; set; }

    /// <inheritdoc/>
    public ProcessIdentity Identity => field ??= new(
        Environment.ProcessId,
        Environment.ProcessPath ?? "",
        $"{RuntimeInformation.OSDescription} {RuntimeInformation.OSArchitecture}",
        MachineMemory.TotalBytes)
    {
    };

    /// <inheritdoc/>
    public (long Count, TimeSpan Pauses) Collections => (GC.CollectionCount(0), GC.GetTotalPauseDuration());

    /// <inheritdoc/>
    public long ThreadProcessorNanoseconds => ThreadProcessorClock.OfThisThread();

    /// <inheritdoc/>
    public ProcessUsage MeasureUsage()
    {
        var processor = Environment.CpuUsage;
        return new(ProcessMemory.ResidentBytes, GC.GetTotalMemory(forceFullCollection: false), processor.UserTime, processor.PrivilegedTime)
        {
            ManagedHeldBytes = ManagedHeapTrimmer.HeldBytes,
            RetainedBytes = MallocTrimmer.RetainedBytes,
        };
    }

    /// <inheritdoc/>
    public void Exit(int exitCode) => Environment.Exit(exitCode);

    /// <inheritdoc/>
    public long RaiseOpenFileLimit(long wanted)
    {
        ProcessMemory.Prepare();
        var needed = (ulong)wanted;
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess || GetLimit(OpenFiles, out var limit) != 0 || limit.Current >= needed)
        {
            return wanted;
        }

        if (!MayRaiseLimits)
        {
            return (long)limit.Current;
        }

        if (SetLimit(OpenFiles, new ResourceLimit(needed, Math.Max(needed, limit.Max))) == 0)
        {
            return wanted;
        }

        return (long)Math.Min(SetLimit(OpenFiles, limit with { Current = limit.Max }) == 0 ? limit.Max : limit.Current, needed);
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, in ResourceLimit limit);

    /// <summary>The soft and the hard limit (struct rlimit).</summary>
    private readonly record struct ResourceLimit(ulong Current, ulong Max);
}
