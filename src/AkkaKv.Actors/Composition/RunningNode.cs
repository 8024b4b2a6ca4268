using System.Net;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Routes;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// One run of a node from start to stop: its actors, driven by a <see cref="NodeLifeCycle"/>. The methods return at once and are thread-safe; results go to the
/// listener.
/// </summary>
public sealed class RunningNode : INodeControl
{
    private readonly SerialQueue _queue;
    private readonly NodeContext _context;
    private readonly NodeLifeCycle _lifeCycle;

    /// <summary>Creates a node that has not started yet.</summary>
    public RunningNode(NodeSettings settings, MachineServices machine, IActorSystemFactory systems, INodeLifeCycleListener listener)
    {
        Disk = PinnedDirectoryDisk.Pin(settings.OwnsDataDir ? PinnedDirectoryDisk.Pin(machine.Disk, settings.DataDir) : machine.Disk, settings.StateDirectory);
        _queue = new SerialQueue(machine.Workers, Fail);
        Status = new StatusCollector(this, machine.Clock);
        _context = new NodeContext(settings, Adapt(machine, settings), systems, _queue, this, Status);
        Actors = new NodeActors(_context);
        _lifeCycle = new NodeLifeCycle(Actors, _queue, listener);
        if (settings.Cluster.HasRoster)
        {
            Actors.Copies = new ShardCopies(_context, listener, (own, heard) => new RunningNode(this, own, machine, heard), () => Actors.Log, Fail);
        }
    }

    /// <summary>Creates a further shard copy of a machine. It shares the machine's queue, so that neither needs a lock for the other's actors.</summary>
    private RunningNode(RunningNode host, NodeSettings settings, MachineServices machine, INodeLifeCycleListener listener)
    {
        Disk = PinnedDirectoryDisk.Pin(host.Disk, settings.StateDirectory);
        (_queue, Status) = (host._queue.Share(Fail), host.Status);
        _context = host._context with { Settings = settings, Machine = Adapt(machine, settings), Queue = _queue, Control = this };
        Actors = new NodeActors(_context, host.Actors);
        _lifeCycle = new NodeLifeCycle(Actors, _queue, listener);
    }

    /// <summary>The node's settings, with its present shard assignment.</summary>
    public NodeSettings Settings => Actors.Settings;

    /// <summary>The disk as the node uses it, on which the node's directory is pinned.</summary>
    public IDisk Disk { get; }

    /// <summary>The node's life-cycle state.</summary>
    public NodeLifeCycleState State => _lifeCycle.State;

    /// <summary>
    /// The address at which the node listens for clients, with the actual port if the operating system chose it. A node with several roles reports the address
    /// of its first role. Null until the node listens.
    /// </summary>
    public IPEndPoint? EndPoint => Actors.EndPoint;

    /// <summary>The node's actors.</summary>
    internal NodeActors Actors { get; }

    /// <summary>Collects the status of the node's cluster.</summary>
    internal StatusCollector Status { get; }

    /// <inheritdoc cref="NodeLifeCycle.Start"/>
    public void Start() => _queue.Post(_lifeCycle.Start);

    /// <inheritdoc cref="NodeLifeCycle.Signal"/>
    public void Signal(bool isInterrupt) => _queue.Post(() => _lifeCycle.Signal(isInterrupt));

    /// <inheritdoc/>
    public void Stop() => _queue.Post(_lifeCycle.Stop);

    void INodeControl.Reassign(ShardAssignmentChange change) => _queue.Post(() => _lifeCycle.Reassign(change));

    void INodeControl.RestartDataNode() => _queue.Post(_lifeCycle.RestartDataNode);

    void INodeControl.RunCopy(int copy) => _queue.Post(() => Actors.Copies?.Run(copy));

    void INodeControl.Join(ManualClusterMembership membership) => _queue.Post(() => _lifeCycle.Join(membership));

    void INodeControl.OnMachineReady() => _queue.Post(_lifeCycle.OnMachineReady);

    void INodeControl.OnActorsEnded() => _queue.Post(_lifeCycle.OnActorsEnded);

    void INodeControl.Abort(Exception defect) => _queue.Post(() => _lifeCycle.Abort(defect));

    private MachineServices Adapt(MachineServices machine, NodeSettings settings) => machine with
    {
        Disk = Disk,
        Network = settings.Cluster.HasRoster ? new MachineNetwork(machine.Network, settings, machine.Workers) : machine.Network,
    };

    private void Fail(Exception error) => _lifeCycle.Fail(error);
}
