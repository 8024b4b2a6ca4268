using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Backups;

/// <summary>
/// The machine on which an operator runs backups, restores and copies. Its processes share its disk and clocks, and each has an address of its own.
/// </summary>
internal sealed class BackupToolMachine
{
    private const int ProcessesMax = 4;
    private const string Subnet = "10.0.6.";

    private readonly SimulatedBackupToolProcess?[] _processes = new SimulatedBackupToolProcess?[ProcessesMax];

    public BackupToolMachine(ClusterSimulation world, SimulationRandom random)
    {
        (World, Random) = (world, random);
        var options = world.Options;
        Hardware = new MachineClocksAndSpeed
        {
            ClockRate = 1 + (options.ClockDriftMax * random.Pick(-1, 0, 1)),
            UptimeMs = random.Between(10_000, 100_000_000),
            DateErrorMs = random.Between(-options.DateErrorMaxMs, options.DateErrorMaxMs),
            ClockReadingNs = options.ClockReadingNs,
            BackgroundDelayMaxUs = options.BackgroundDelayMaxUs,
        };
        Disk = new SimulatedDisk(random.Fork(), () => DateTimeOffset.FromUnixTimeMilliseconds(UnixMs));
    }

    public ClusterSimulation World { get; }

    public SimulationRandom Random { get; }

    public MachineClocksAndSpeed Hardware { get; }

    public SimulatedDisk Disk { get; }

    /// <summary>The log lines of all processes on this host.</summary>
    public List<string> Log { get; } = [];

    /// <summary>The host's wall-clock time, which restore points use.</summary>
    public long UnixMs => MachineClocksAndSpeed.Origin.ToUnixTimeMilliseconds() + World.Queue.NowMs + Hardware.DateErrorMs;

    public IEnumerable<SimulatedBackupToolProcess> Running => _processes.OfType<SimulatedBackupToolProcess>().Where(process => !process.HasEnded);

    public static bool HasAddress(string address) => address.StartsWith(Subnet, StringComparison.Ordinal);

    /// <summary>The address and password of a data node, sentinel or router.</summary>
    public static ServerConnectionOptions AccessTo(SimulatedHost host) => new()
    {
        Address = new HostPort(host.Address,
            host.HasData ? SimulatedClusterTopology.DataPort : host.HasSentinel ? SimulatedClusterTopology.SentinelPort : SimulatedClusterTopology.RouterPort),
        Password = host.World.Options.HasPassword ? SimulatedClusterTopology.Password : "",
    };

    /// <summary>
    /// Drops the packets between the simulated backup tools and the given hosts, which belong to one cluster. Returns an action that restores connectivity.
    /// </summary>
    public static Action CutOff(params SimulatedHost[] hosts)
    {
        var fabric = hosts[0].World.Fabric;
        var rules = hosts.SelectMany(host => Enumerable.Range(0, ProcessesMax).Select(AddressOf)
            .SelectMany(tool => new FirewallRule[]
            {
                new(tool, host.Address, null, PacketDeliveryOutcome.Dropped),
                new(host.Address, tool, null, PacketDeliveryOutcome.Dropped),
            }))
            .ToList();
        fabric.Add(rules);
        return () => fabric.Remove(rules);
    }

    /// <summary>Starts a process that exits when its job ends.</summary>
    public SimulatedBackupToolProcess<T> Start<T>(Func<JobEventLoop, CancellationToken, Task<T>> job, string name = "tool")
    {
        var index = Array.FindIndex(_processes, process => process is not { HasEnded: false });
        if (index < 0)
        {
            throw new InvalidOperationException($"{ProcessesMax} tools are running already.");
        }

        var started = new SimulatedBackupToolProcess<T>(this, name, AddressOf(index), job);
        _processes[index] = started;
        return started;
    }

    /// <inheritdoc cref="Start{T}"/>
    public SimulatedBackupToolProcess<bool> Start(Func<JobEventLoop, CancellationToken, Task> job, string name = "tool") => Start(
        async (loop, stop) =>
        {
            await job(loop, stop);
            return true;
        },
        name);

    public void CutPower()
    {
        foreach (var process in Running)
        {
            process.End("loses power", isPowerCut: true);
        }

        Disk.PowerCut();
    }

    private static string AddressOf(int index) => $"{Subnet}{index + 1}";
}
