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
internal sealed class ToolHost
{
    private const int ProcessesMax = 4;
    private const string Subnet = "10.0.6.";

    private readonly ToolProcess?[] _processes = new ToolProcess?[ProcessesMax];

    public ToolHost(ClusterSimulation world, SimulationRandom random)
    {
        (World, Random) = (world, random);
        var options = world.Options;
        Hardware = new Hardware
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

    public Hardware Hardware { get; }

    public SimulatedDisk Disk { get; }

    /// <summary>The log lines of all processes on this host.</summary>
    public List<string> Log { get; } = [];

    /// <summary>The host's wall-clock time, which restore points use.</summary>
    public long UnixMs => Hardware.Origin.ToUnixTimeMilliseconds() + World.Queue.NowMs + Hardware.DateErrorMs;

    public IEnumerable<ToolProcess> Running => _processes.OfType<ToolProcess>().Where(process => !process.HasEnded);

    public static bool HasAddress(string address) => address.StartsWith(Subnet, StringComparison.Ordinal);

    /// <summary>The address and password of a data node, sentinel or router.</summary>
    public static ServerConnectionOptions AccessTo(Host host) => new()
    {
        Address = new HostPort(host.Address, host.HasData ? Topology.DataPort : host.HasSentinel ? Topology.SentinelPort : Topology.RouterPort),
        Password = host.World.Options.HasPassword ? Topology.Password : "",
    };

    /// <summary>Drops the packets between the tools and some hosts of one cluster. Returns an action that restores the link.</summary>
    public static Action CutOff(params Host[] hosts)
    {
        var fabric = hosts[0].World.Fabric;
        var rules = hosts.SelectMany(host => Enumerable.Range(0, ProcessesMax).Select(AddressOf)
            .SelectMany(tool => new FirewallRule[] { new(tool, host.Address, null, PacketFate.Dropped), new(host.Address, tool, null, PacketFate.Dropped) }))
            .ToList();
        fabric.Add(rules);
        return () => fabric.Remove(rules);
    }

    /// <summary>Starts a process that exits when its job ends.</summary>
    public ToolProcess<T> Start<T>(Func<JobEventLoop, CancellationToken, Task<T>> job, string name = "tool")
    {
        var index = Array.FindIndex(_processes, process => process is not { HasEnded: false });
        if (index < 0)
        {
            throw new InvalidOperationException($"{ProcessesMax} tools are running already.");
        }

        var started = new ToolProcess<T>(this, name, AddressOf(index), job);
        _processes[index] = started;
        return started;
    }

    /// <inheritdoc cref="Start{T}"/>
    public ToolProcess<bool> Start(Func<JobEventLoop, CancellationToken, Task> job, string name = "tool") => Start(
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
