using AkkaKv.Platform;

namespace AkkaKv.Network;

/// <summary>Everything outside a node that it reads or changes. These are the only parts that the simulator replaces.</summary>
public sealed record MachineServices
{
    /// <summary>The machine that this process runs on.</summary>
    public static MachineServices Real { get; } = new()
    {
        Clock = SystemClock.Instance,
        Network = SystemNetwork.Instance,
        Process = SystemProcess.Instance,
        Random = SystemRandom.Instance,
        Workers = SystemBackgroundWorkRunner.Instance,
        Disk = SystemDisk.Instance,
        Beacons = SystemLivenessBeacons.Instance,
    };

    /// <summary>The machine's clocks.</summary>
    public required IClock Clock { get; init; }

    /// <summary>The machine's sockets and host name resolution.</summary>
    public required INetwork Network { get; init; }

    /// <summary>The process id and resource usage.</summary>
    public required IProcess Process { get; init; }

    /// <summary>The source of random numbers.</summary>
    public required IRandomSource Random { get; init; }

    /// <summary>The threads that run background work and timers.</summary>
    public required IBackgroundWorkRunner Workers { get; init; }

    /// <summary>The machine's file system.</summary>
    public required IDisk Disk { get; init; }

    /// <summary>Detects the exit of other processes on this machine; null if such detection is not available.</summary>
    public IProcessLivenessBeacons? Beacons { get; init; }
}
