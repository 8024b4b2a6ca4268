namespace AkkaKv.Platform;

/// <summary>
/// Information about a node's process from the operating system and the runtime. INFO shows it, so it affects a node's replies. Safe from any thread.
/// </summary>
public interface IProcess
{
    /// <summary>The properties that do not change while the process runs.</summary>
    ProcessIdentity Identity { get; }

    /// <summary>How many garbage collections there were, and for how long they have stopped all threads. Cheap to read.</summary>
    (long Count, TimeSpan Pauses) Collections { get; }

    /// <summary>The processor time that the calling thread has used, in nanoseconds; 0 if the system does not report it. It costs a system call.</summary>
    long ThreadProcessorNanoseconds { get; }

    /// <summary>Measures memory and processor time. It costs several system calls.</summary>
    ProcessUsage MeasureUsage();

    /// <summary>
    /// Raises the limit of open files (<c>ulimit -n</c>) as far as the system allows. Returns <paramref name="wanted"/>, or the limit if that is lower.
    /// </summary>
    long RaiseOpenFileLimit(long wanted);

    /// <summary>Ends the process at once, without an orderly shutdown of the node.</summary>
    void Exit(int exitCode);
}

/// <summary>The properties of a process that do not change while it runs.</summary>
/// <param name="Id">The process id.</param>
/// <param name="Executable">The executable's path; empty if it is unknown.</param>
/// <param name="OperatingSystem">The system's name, release and architecture.</param>
/// <param name="MachineMemoryBytes">The machine's physical memory.</param>
public sealed record ProcessIdentity(int Id, string Executable, string OperatingSystem, long MachineMemoryBytes)
{
}

/// <summary>The memory and processor time that a process uses.</summary>
/// <param name="ResidentBytes">The process's resident memory in bytes.</param>
/// <param name="ManagedBytes">The size of the managed heap in bytes.</param>
/// <param name="UserTime">Processor time in user mode.</param>
/// <param name="SystemTime">Processor time in the kernel.</param>
public readonly record struct ProcessUsage(long ResidentBytes, long ManagedBytes, TimeSpan UserTime, TimeSpan SystemTime)
{
    /// <summary>The memory that the managed heap holds, including its free space.</summary>
    public long ManagedHeldBytes { get; init; }

    /// <summary>Freed native blocks that have not been returned to the operating system yet.</summary>
    public long RetainedBytes { get; init; }
}
