using System.Collections;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Configuration;
using AkkaKv.Network;
using AkkaKv.Settings;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Machines;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Simulation.Clusters;

/// <summary>One run of <c>akkakv node</c> on a host: the product's <see cref="NodeProcess"/> on a simulated machine.</summary>
internal sealed class SimulatedNodeProcess : INodeProcessEnvironment
{
    /// <summary>A bound on the work that a killed process may do to free its memory.</summary>
    private const int CleanUpStepsMax = 20_000;

    private readonly ClusterSimulation _world;
    private readonly SimulatedHost _host;
    private readonly MachineServices _machine;
    private readonly SimulatedBackgroundWorkRunner _workers;
    private readonly ProcessNetwork _network;
    private readonly SimulatedActorThreads _threads;
    private readonly SimulatedActorSystemFactory _systems;
    private bool _hangsOnDisk;

    public SimulatedNodeProcess(ClusterSimulation world, SimulatedHost host)
    {
        (_world, _host) = (world, host);
        var random = world.Random.Fork();
        Life = new ProcessLifetime(world.Queue);
        var clock = new SimulatedClock(Life, host.Hardware);
        _workers = new SimulatedBackgroundWorkRunner(Life, host.Hardware, clock, random.Fork());
        _network = new ProcessNetwork(world.Fabric, host.Address, Life, _workers);
        _threads = new SimulatedActorThreads(Life, clock, random.Fork());
        _systems = new SimulatedActorSystemFactory(world.Membership, _threads, () => random.Between(1, int.MaxValue), OnActorLog);
        _machine = new MachineServices
        {
            Beacons = new SimulatedLivenessBeacons(world.Beacons, host.Hardware, Life),
            Clock = clock,
            Disk = host.Disk.Mount(),
            Network = _network,
            Process = new ConstantProcessInfo(Kill),
            Random = new SeededRandomSource(random.Fork()),
            Workers = _workers,
        };
        Node = new NodeProcess(_machine, this);
    }

    public ProcessNetwork Network => _network;

    public ProcessLifetime Life { get; }

    public NodeProcess Node { get; }

    /// <summary>The node that the operations port would ask; null before its start.</summary>
    public RunningNode? Running { get; private set; }

    /// <summary>Whether the process has loaded its data and opened its ports.</summary>
    public bool IsServing { get; private set; }

    /// <summary>Whether the process has sent READY=1 to its service manager.</summary>
    public bool IsReady { get; private set; }

    /// <summary>The warnings and errors that the process's actors have logged.</summary>
    public List<string> Warnings { get; } = [];

    public SimulatedActorThreads Threads => _threads;

    /// <summary>Whether the process has received SIGTERM.</summary>
    public bool WasSignalled { get; private set; }

    /// <summary>Sends SIGTERM to the simulated process.</summary>
    public void Terminate()
    {
        WasSignalled = true;
        _world.OnSignalled(_host);
        Node.Signal(isInterrupt: false);
    }

    /// <summary>A simulated thread cannot block, so an actor that uses a stalled disk finishes its message, and then its process stops with the disk.</summary>
    public void OnDiskChanged()
    {
        if (_hangsOnDisk || !_host.Hardware.IsDiskStalled || !_threads.IsInMailbox)
        {
            return;
        }

        _world.Trace.Note(_host.Name, "hangs on its disk");
        _hangsOnDisk = true;
        Life.Pause();
        Poll();

        void Poll()
        {
            _hangsOnDisk = _host.Hardware.IsDiskStalled;
            if (_hangsOnDisk)
            {
                _world.Queue.AfterMs(10, Poll);
            }
            else
            {
                Life.Resume(_world.Random);
            }
        }
    }

    public void OnSyncing()
    {
        if (_threads.IsInMailbox)
        {
            Life.Spend(_host.Hardware.BlockingSyncMs * 1_000_000);
        }
    }

    /// <summary>
    /// Ends the simulated process, so that nothing it does has any further effect. It may be in the middle of an event, so it is cleaned up later.
    /// </summary>
    public void End(bool isPowerCut)
    {
        Life.End();
        _network.End(isPowerCut);
        _host.Disk.Unmount();
        _world.Queue.After(0, CleanUp);
    }

    /// <summary>Frees the native memory of a process that has ended.</summary>
    public void CleanUp()
    {
        _systems.Abandon();
        for (var steps = 0; steps < CleanUpStepsMax && (_threads.RunNext() || RunBackgroundWork()); steps++)
        {
        }
    }

    public LoadedConfiguration? LoadConfiguration()
    {
        IsServing = false;
        var configuration = ConfigurationLoader.Load(_machine.Disk, [], _world.Topology.SettingsOf(_host), new Hashtable());
        foreach (var problem in configuration.Problems)
        {
            ReportError(problem);
        }

        return configuration.Settings is null ? null : configuration;
    }

    /// <summary>
    /// Creates the simulated node's log. A logged disk error does not fail the simulation, because a node that cannot save its shard assignment is documented
    /// to exit with that error.
    /// </summary>
    public ILoggerFactory OpenLog(NodeSettings settings) => new ProcessLog((text, cause) => Log(text, cause is IOException ? null : cause));

    public void CheckPeers(NodeSettings settings)
    {
        // All simulated processes run this program.
    }

    public IActorSystemFactory CreateActorSystems(LoadedConfiguration configuration, ILoggerFactory loggers) => _systems;

    public IDisposable? OpenOperationsPort(NodeSettings settings, RunningNode node)
    {
        Running = node;
        return null;
    }

    public void OnServing() => IsServing = true;

    public void OnReady() => IsReady = true;

    public void OnStopRefused() => Log("refuses to stop", null);

    public void ReportError(string message)
    {
        if (!Life.IsOver)
        {
            _host.StartError = message;
        }

        Log($"cannot start: {message}", null);
    }

    public void OnExited(NodeExitKind exit)
    {
        if (Life.IsOver)
        {
            return;
        }

        // Fail the simulation if a process stops without being told to. The service manager's restart would hide that bug, and a node without persistence would
        // come back empty.
        if (exit is NodeExitKind.Stopped or NodeExitKind.DataLost && !WasSignalled && !_host.MayLeave)
        {
            _world.Fail("exit", $"{_host.Name} has stopped, though nobody told it to");
        }

        _host.OnExited(exit);
    }

    private void Kill()
    {
        if (!Life.IsOver)
        {
            _host.Kill();
        }
    }

    private bool RunBackgroundWork()
    {
        try
        {
            return _workers.RunNext();
        }
        catch (IOException)
        {
            // Ignore the error: the simulated process has ended, so its background work can no longer access the disk.
            return true;
        }
    }

    private void OnActorLog(LogEvent logged, int copy)
    {
        var text = (copy == 0 ? "" : $"Copy {copy}: ") + logged.Message;
        if (logged is Warning or Error)
        {
            Warnings.Add(text);
        }

        Log(text, logged.Cause);
    }

    /// <summary>
    /// Records a log line of the simulated node. A logged exception fails the simulation unless it was injected, because the server logs exceptions only for
    /// its own bugs.
    /// </summary>
    private void Log(string text, Exception? defect)
    {
        if (Life.IsOver)
        {
            return;
        }

        _world.OnLog(_host, text);
        if (defect is not (null or InjectedDefectException or { InnerException: InjectedDefectException }))
        {
            _world.Fail("defect", $"{_host.Name}: {text}: {defect}");
        }
    }
}
