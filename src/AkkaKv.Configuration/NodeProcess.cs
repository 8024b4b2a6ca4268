using AkkaKv.Actors.Composition;
using AkkaKv.Configuration.State;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>
/// The process of <c>akkakv node</c>. It runs a node, and prepares the directory for each data node that the node starts. It replaces the
/// whole node only when that joins or leaves a manually created cluster. Its methods are thread-safe and do not block.
/// </summary>
internal sealed class NodeProcess : INodeLifeCycleListener
{
    /// <summary>The category of the process's own log lines.</summary>
    public const string LogCategory = "AkkaKv";

    private readonly MachineServices _machine;
    private readonly INodeProcessEnvironment _environment;
    private readonly SerialQueue _queue;
    private NodeRunResources? _run;
    private bool _wasAskedToStop;

    /// <summary>Creates a process that has not started yet.</summary>
    public NodeProcess(MachineServices machine, INodeProcessEnvironment shell)
    {
        (_machine, _environment) = (machine, shell);
        _queue = new SerialQueue(machine.Workers, Fail);
    }

    /// <summary>Loads the configuration and starts the node. Must be called before any other method.</summary>
    public void Start() => _queue.Post(BeginRun);

    /// <inheritdoc cref="RunningNode.Signal"/>
    public void Signal(bool isInterrupt) => AskToStop(node => node.Signal(isInterrupt));

    /// <summary>Ends the process, even if data cannot be saved.</summary>
    public void Stop() => AskToStop(node => node.Stop());

    ICopyDirectories? INodeLifeCycleListener.Copies => _run?.Copies;

    void INodeLifeCycleListener.OnStarted() => Post(life =>
    {
        _environment.OnServing();
        if (!life.Settings.Cluster.HasRoster)
        {
            _environment.OnReady();
        }
    });

    void INodeLifeCycleListener.OnMachineReady() => _queue.Post(_environment.OnReady);

    /// <remarks>This runs on the node's queue. The process's own queue changes the run's resources only before the node starts and after it stops.</remarks>
    NodeSettings INodeLifeCycleListener.OnReassigned(ShardAssignmentChange change)
    {
        NodeRunResources life = _run!;
        NodeSettings former = life.Settings;
        new ShardAssignmentFile(life.Node!.Disk, former.StateDirectory).Change(change.Shard, former.Values, staysInCluster: true, change.HasRedundantFiles);
        NodeLog.ShardAssigned(life.Log, former.Name, change.Shard?.Name ?? ShardReassignment.NoShard);
        return PrepareNextDataNode(life);
    }

    NodeSettings INodeLifeCycleListener.OnDataNodeRestart() => PrepareNextDataNode(_run!);

    void INodeLifeCycleListener.OnStopRefused(string reason) => Post(life =>
    {
        _environment.OnStopRefused();
        NodeLog.StopRefused(life.Log, life.Settings.Name, reason);
    });

    void INodeLifeCycleListener.OnStopped(NodeStopResult outcome) => Post(life => OnStopped(life, outcome));

    private static bool IsSameNode(NodeSettings former, NodeSettings next) =>
        (next.AutoShards is null) == (former.AutoShards is null) && next.Roles == former.Roles && next.StateDirectory == former.StateDirectory
        && (next.Gateway.ReachableHost, next.Gateway.ReachablePort) == (former.Gateway.ReachableHost, former.Gateway.ReachablePort);

    private NodeSettings PrepareNextDataNode(NodeRunResources life)
    {
        NodeSettings former = life.Settings;

        // The configuration is read again, because CONFIG REWRITE may have changed it. That finds an unnamed node's directory only if it is unlocked.
        life.Directory!.Dispose();
        life.Directory = null;
        if (_environment.LoadConfiguration() is not { Settings: { } next } configuration || !IsSameNode(former, next) || !TryOpenDirectory(life, configuration))
        {
            throw new NodeStartException($"{former.Name} cannot restart its data node, because its configuration has changed. Start it again.");
        }

        // The router goes on, and must see what the new data node uses.
        return life.Settings = next with { MemoryBudget = former.MemoryBudget, Cluster = next.Cluster with { Addresses = former.Cluster.Addresses } };
    }

    private void Post(Action<NodeRunResources> step) => _queue.Post(() =>
    {
        if (_run is { } life)
        {
            step(life);
        }
    });

    private void AskToStop(Action<RunningNode> ask) => Post(life =>
    {
        _wasAskedToStop = true;
        NodeLog.Stopping(life.Log, life.Settings.Name);
        if (life.Node is { } node)
        {
            ask(node);
        }
    });

    private void BeginRun()
    {
        while (_environment.LoadConfiguration() is { Settings: { } settings } configuration)
        {
            _environment.CheckPeers(settings);
            _run = new NodeRunResources(settings, _environment.OpenLog(settings));
            if (TryStart(_run, configuration))
            {
                return;
            }

            EndRun();
        }

        _environment.OnExited(NodeExitKind.WrongConfiguration);
    }

    /// <summary>
    /// Starts the node. Returns false if files that the configuration depends on have changed, so that the caller must reload it and try again.
    /// </summary>
    private bool TryStart(NodeRunResources life, LoadedConfiguration configuration)
    {
        NodeSettings settings = life.Settings;
        StartupWarnings.Write(configuration, life.Log);
        if (!TryOpenDirectory(life, configuration))
        {
            return false;
        }

        life.Node = new RunningNode(settings, _machine, _environment.CreateActorSystems(configuration, life.Loggers), this);
        life.Copies = configuration.Unassigned is null ? null : new MachineCopyDirectories(life.Node.Disk, configuration, life.Log);
        life.OperationsPort = _environment.OpenOperationsPort(settings, life.Node);
        life.Node.Start();
        return true;
    }

    private bool TryOpenDirectory(NodeRunResources life, LoadedConfiguration configuration)
    {
        NodeSettings settings = configuration.Settings!;
        life.Directory = StateDirectory.Open(_machine, settings);
        if (life.Directory is null)
        {
            return false;
        }

        if (life.Directory.IsDumpShared && settings.AwaitedCluster is null)
        {
            NodeLog.DirectoryShared(life.Log, settings.DataDir, settings.Get(Setting.DbFileName));
        }

        if (life.Directory.PredecessorSettings is { } file)
        {
            NodeLog.AddressReused(life.Log, file);
        }

        if (life.Directory.HasUnownedSettings)
        {
            NodeLog.SettingsUnowned(life.Log, settings.DataDir, settings.StateDirectory);
        }

        if (ShardReassignment.TakeFirstShard(_machine.Disk, settings))
        {
            return false;
        }

        if (settings.IsSpare)
        {
            NodeLog.IsSpare(life.Log, settings.Name);
        }

        ConfigRewriteLayer.Drop(_machine.Disk, settings.StateDirectory, configuration.Overruled, life.Log);
        MisplacedDataFiles.AdoptOrReport(_machine.Disk, settings, life.Log);
        return true;
    }

    private void OnStopped(NodeRunResources life, NodeStopResult outcome)
    {
        if (outcome.Failure is { } failure)
        {
            Fail(failure);
        }
        else if (ShardReassignment.Record(life.Node!.Disk, outcome, life.Settings) is var (node, shard) && !_wasAskedToStop)
        {
            NodeLog.ShardAssigned(life.Log, node, shard);
            EndRun();
            BeginRun();
        }
        else
        {
            NodeLog.Stopped(life.Log, life.Settings.Name);
            Exit(outcome.Unsaved is null && life.Copies?.HasLostData != true ? NodeExitKind.Stopped : NodeExitKind.DataLost);
        }
    }

    private void Fail(Exception error)
    {
        if (error is NodeStartException)
        {
            _environment.ReportError(error.Message);
        }
        else if (error is IOException or UnauthorizedAccessException && _run is { } run)
        {
            NodeLog.DiskFailed(run.Log, run.Settings.Name, error.Message);
        }
        else if (_run is { } life)
        {
            NodeLog.Failed(life.Log, life.Settings.Name, error);
        }
        else
        {
            _environment.ReportError(error.ToString());
        }

        Exit(NodeExitKind.Failed);
    }

    private void Exit(NodeExitKind exit)
    {
        EndRun();
        _environment.OnExited(exit);
    }

    private void EndRun()
    {
        NodeRunResources? life = _run;
        _run = null;
        life?.Dispose();
    }

    /// <summary>The resources that the node holds from one start to the next stop, listed in the order in which they are acquired.</summary>
    private sealed class NodeRunResources(NodeSettings settings, ILoggerFactory loggers) : IDisposable
    {
        public NodeSettings Settings { get; set; } = settings;

        public ILoggerFactory Loggers => loggers;

        public ILogger Log { get; } = loggers.CreateLogger(LogCategory);

        public StateDirectory? Directory { get; set; }

        public RunningNode? Node { get; set; }

        public MachineCopyDirectories? Copies { get; set; }

        public IDisposable? OperationsPort { get; set; }

        public void Dispose()
        {
            OperationsPort?.Dispose();
            Directory?.Dispose();
            loggers.Dispose();
        }
    }
}
