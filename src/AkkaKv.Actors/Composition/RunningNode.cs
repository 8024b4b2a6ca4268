using System.Net;
using AkkaKv.Actors.Operations;
using AkkaKv.Node;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>One life of a node: its actors, driven by a <see cref="NodeLifeCycle"/>. The methods return at once and are safe from any thread; the listener hears the results.</summary>
public sealed class RunningNode : INodeControl
{
    private readonly SerialQueue _queue;
    private readonly NodeLifeCycle _life;

    /// <summary>Creates a node that has not started yet.</summary>
    public RunningNode(NodeSettings settings, Machine machine, IActorSystems systems, INodeListener listener)
    {
        Settings = settings;
        _queue = new SerialQueue(machine.Workers, Fail);
        Status = new StatusCollector(this, machine.Clock);
        Actors = new NodeActors(new NodeContext(settings, machine, systems, _queue, this, Status));
        _life = new NodeLifeCycle(Actors, _queue, listener);
    }

    /// <summary>What the node is.</summary>
    public NodeSettings Settings { get; }

    /// <summary>How far it is in its life.</summary>
    public NodeState State => _life.State;

    /// <summary>Where clients of its first role connect to, with the real port where the system has chosen it; null before it listens.</summary>
    public IPEndPoint? EndPoint => Actors.EndPoint;

    /// <summary>Its actors.</summary>
    internal NodeActors Actors { get; }

    /// <summary>The status of its cluster.</summary>
    internal StatusCollector Status { get; }

    /// <inheritdoc cref="NodeLifeCycle.Start"/>
    public void Start() => _queue.Post(_life.Start);

    /// <inheritdoc cref="NodeLifeCycle.Signal"/>
    public void Signal(bool isInterrupt) => _queue.Post(() => _life.Signal(isInterrupt));

    /// <inheritdoc/>
    public void Stop() => _queue.Post(_life.Stop);

    void INodeControl.Reassign(PlaceChange change) => _queue.Post(() => _life.Reassign(change));

    void INodeControl.Join(ClusterMembership membership) => _queue.Post(() => _life.Join(membership));

    void INodeControl.OnActorsEnded() => _queue.Post(_life.OnActorsEnded);

    private void Fail(Exception error) => _life.Fail(error);
}
