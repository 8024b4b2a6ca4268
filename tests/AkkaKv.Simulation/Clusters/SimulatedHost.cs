using AkkaKv.Configuration;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Clusters;

/// <summary>A machine with one disk and one <c>akkakv node</c>, which its service manager starts again whenever it ends.</summary>
internal sealed class SimulatedHost
{
    private const long RestartDelayMs = 1_000;

    /// <summary>
    /// The number of simulated OS kernels that the hosts are spread over. With five, about half of the masters share a kernel with one of the three sentinels.
    /// </summary>
    private const int Kernels = 5;

    private readonly ClusterSimulation _world;
    private int _holds;

    public SimulatedHost(ClusterSimulation world, SimulatedNodeSpec plan)
    {
        (_world, Plan, IsWanted) = (world, plan, !plan.IsSpare);
        Zone = world.Topology.FirstZoneOf(plan);
        var (random, options) = (world.Random, world.Options);
        Hardware = new MachineClocksAndSpeed
        {
            ClockRate = 1 + (options.ClockDriftMax * random.Pick(-1, 0, 0.3, 1)),
            UptimeMs = random.Between(10_000, 100_000_000),
            DateErrorMs = random.Between(-options.DateErrorMaxMs, options.DateErrorMaxMs),
            ClockReadingNs = options.ClockReadingNs,
            BackgroundDelayMaxUs = options.BackgroundDelayMaxUs,
        };
        Hardware.Kernel = Hardware.UptimeMs % Kernels;
        Disk = new SimulatedDisk(random.Fork(), () => MachineClocksAndSpeed.Origin.AddMilliseconds(world.Queue.NowMs + Hardware.DateErrorMs));
        Disk.Syncing += () => Process?.OnSyncing();
        Disk.Changed += () => Process?.OnDiskChanged();
    }

    public ClusterSimulation World => _world;

    public SimulatedNodeSpec Plan { get; }

    public string Name => Plan.Name;

    public string Address => Plan.Address;

    /// <summary>The zone in the host's configuration; empty if it has none.</summary>
    public string Zone { get; set; }

    /// <summary>Further settings for this host's next process, as <c>path=value</c> below <c>akkakv</c>.</summary>
    public IReadOnlyList<string> Tuning { get; set; } = [];

    /// <summary>With a roster: the host through which this one joins.</summary>
    public string? Seed { get; set; }

    /// <summary>Whether the operator has removed the host's machine, so that its process may stop by itself.</summary>
    public bool MayLeave { get; set; }

    /// <summary>The directory in which the host's process keeps its files.</summary>
    public string Directory => $"/data/{Name}";

    public bool HasData => Plan.Roles.HasFlag(RoleSet.Data);

    public bool HasSentinel => Plan.Roles.HasFlag(RoleSet.Sentinel);

    public bool HasRouter => Plan.Roles.HasFlag(RoleSet.Gateway);

    public MachineClocksAndSpeed Hardware { get; }

    public SimulatedDisk Disk { get; }

    /// <summary>How many disks the host has had, counting replacements.</summary>
    public int Disks { get; private set; } = 1;

    /// <summary>How often in a row the host's process has exited before it served.</summary>
    public int FailedStarts { get; private set; }

    /// <summary>Why the host's process last refused to start.</summary>
    public string StartError { get; set; } = "";

    public SimulatedNodeProcess? Process { get; private set; }

    /// <summary>Whether the operator wants the host's process to run.</summary>
    public bool IsWanted { get; set; }

    /// <summary>Whether a fault keeps the host's process from starting.</summary>
    public bool IsHeldDown => _holds > 0;

    public bool IsServing => Process is { IsServing: true, Life.IsPaused: false };

    /// <summary>The addresses of the host's first data node, and of the further shard copies that its process runs now.</summary>
    public IEnumerable<HostPort> Copies => (Process?.Running?.Actors.Copies?.Nodes ?? []).Select(copy => copy.Settings.Gateway.ReachablePort)
        .Prepend(SimulatedClusterTopology.DataPort).Select(port => new HostPort(Address, port));

    /// <summary>Starts the host's process, unless it is already running, is not meant to run, or is kept down by a simulated fault.</summary>
    public void Start()
    {
        if (Process is not null || !IsWanted || IsHeldDown)
        {
            return;
        }

        _world.Trace.Note(Name, "starts");
        _world.Fabric.PowerOn(Address);
        _world.OnStarting(this);
        Process = new SimulatedNodeProcess(_world, this);
        Process.Node.Start();
    }

    /// <summary>Keeps the process from being started until <see cref="Release"/>.</summary>
    public void HoldDown() => _holds++;

    public void Release()
    {
        _holds--;
        Start();
    }

    /// <summary>Kills the host's process, as SIGKILL does.</summary>
    public void Kill() => End("is killed", isPowerCut: false);

    public void CutPower()
    {
        End("loses power", isPowerCut: true);
        _world.Fabric.PowerOff(Address);
        Disk.PowerCut();
    }

    /// <summary>The disk of a stopped process is replaced by an empty one.</summary>
    public void Wipe()
    {
        _world.Trace.Note(Name, "loses its disk");
        Disk.Wipe();
        Operators.MachineSecrets.PrepareDirectory(this);
        (Disks, FailedStarts) = (Disks + 1, 0);
    }

    /// <summary>Clears the host's record of failed starts, after the simulated operator has fixed their cause.</summary>
    public void NoteRepair() => (StartError, FailedStarts) = ("", 0);

    /// <summary>Sends SIGTERM to the host's process.</summary>
    public void Terminate()
    {
        _world.Trace.Note(Name, "gets SIGTERM");
        Process?.Terminate();
    }

    public override string ToString() => Name;

    public void OnExited(NodeExitKind exit)
    {
        FailedStarts = Process is { IsServing: false } ? FailedStarts + 1 : 0;
        End($"exits: {exit}", isPowerCut: false);
    }

    private void End(string how, bool isPowerCut)
    {
        if (Process is not { } process)
        {
            return;
        }

        _world.Trace.Note(Name, how);
        Process = null;
        process.End(isPowerCut);
        _world.OnEnded(this);
        _world.Queue.AfterMs(RestartDelayMs, Start);
    }
}
