using AkkaKv.Platform;

namespace AkkaKv.Simulation.Machines;

/// <summary>
/// Supplies constant values for the operating system's information about a process. INFO prints these values, and the length of its reply affects the network
/// simulation.
/// </summary>
/// <param name="kill">The callback that ends the simulated process when it exits.</param>
internal sealed class ConstantProcessInfo(Action kill) : IProcess
{
    public const long MachineMemoryBytes = 8L << 30;

    public ProcessIdentity Identity { get; } = new(1, "akkakv", "Simulation", MachineMemoryBytes);

    public (long Count, TimeSpan Pauses) Collections => default;

    public long ThreadProcessorNanoseconds => 0;

    public ProcessUsage MeasureUsage() => new(64L << 20, 8L << 20, TimeSpan.Zero, TimeSpan.Zero);

    public long RaiseOpenFileLimit(long wanted) => wanted;

    public void Exit(int exitCode) => kill();
}
