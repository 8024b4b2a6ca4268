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
    private readonly NodeLifeCycle _lifeCycle;

    /// <summary>Creates a node that has not started yet.</summary>
    public RunningNode(NodeSettings settings, MachineServices machine, IActorSystemFactory systems, INodeLifeCycleListener listener)
    {
        Disk = PinnedDirectoryDisk.Pin(settings.OwnsDataDir ? PinnedDirectoryDisk.Pin(machine.Disk, settings.DataDir) : machine.Disk, settings.StateDirectory);
        machine = machine with
        {
            Disk = Disk,
            Network = settings.Cluster.HasRoster ? new AddressBookNetwork(machine.Network, settings, machine.Workers) : machine.Network,
        };
        _queue = new SerialQueue(machine.Workers, Fail);
        Status = new StatusCollector(this, machine.Clock);
        Actors = new NodeActors(new NodeContext(settings, machine, systems, _queue, this, Status));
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

    void INodeControl.Join(ManualClusterMembership membership) => _queue.Post(() => _lifeCycle.Join(membership));

    void INodeControl.OnMachineReady() => _queue.Post(_lifeCycle.OnMachineReady);

    void INodeControl.OnActorsEnded() => _queue.Post(_lifeCycle.OnActorsEnded);

    void INodeControl.Abort(Exception defect) => _queue.Post(() => _lifeCycle.Abort(defect));

    private void Fail(Exception error) => _lifeCycle.Fail(error);
}
