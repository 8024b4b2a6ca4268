using System.Net;
using Akka.Actor;
using AkkaKv.Actors.Remoting;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Rotation;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// The actors that talk to other nodes. They run in their own actor system, which <see cref="RejoinLoop"/> replaces whenever it terminates; a sentinel then
/// restarts from its state file.
/// </summary>
internal sealed class ClusterActors : IClusterActorSystem
{
    private readonly NodeContext _context;
    private readonly TlsContext _tls;
    private readonly ActorSystem _local;
    private readonly RejoinLoop _rejoining;
    private readonly MemberActors _own;
    private readonly List<MemberActors> _copies = [];
    private volatile ActorSystem _system;
    private volatile IActorRef _sentinel = ActorRefs.Nobody;

    /// <summary>Opens the cluster port and begins to join the cluster.</summary>
    /// <exception cref="NodeStartException">The cluster port cannot be opened.</exception>
    public ClusterActors(NodeContext context, TlsContext tls, ActorSystem local, MemberActors own)
    {
        (_context, _tls, _local, _own) = (context, tls, local, own);
        _rejoining = new RejoinLoop(this, context.Queue, new ActorLog(local.EventStream, nameof(ClusterActors), typeof(ClusterActors)).AsLog());
        _system = CreateSystem();
        local.ActorOf(LogLevelActor.Props(level => _system.EventStream.SetLogLevel(level)), "log-level");
    }

    /// <summary>The secrets of a machine of <c>akkakv start</c>; otherwise null.</summary>
    public SecretKeeper? Secrets { get; init; }

    /// <summary>The current <see cref="SentinelActor"/>, if the node has one. Safe from any thread.</summary>
    public IActorRef Sentinel => _sentinel;

    private NodeSettings Settings => _context.Settings;

    /// <summary>A machine that joins starts with one seed. The settings of a later data node have those of the roster.</summary>
    private NodeSettings MembershipSettings =>
        Settings with { Cluster = Settings.Cluster with { Seeds = _own.DataSettings.Cluster.Seeds, SeedRank = _own.DataSettings.Cluster.SeedRank } };

    /// <summary>Starts the cluster actors and keeps them running until <see cref="Stop"/>.</summary>
    /// <param name="started">Called after the start with the sentinel's listening address, or null if the node has no sentinel.</param>
    /// <param name="failed">Called if the sentinel cannot run as configured.</param>
    public void Start(Action<IPEndPoint?> started, Action<Exception> failed) => StartActors(
        endPoint =>
        {
            _rejoining.Start();
            started(endPoint);
        },
        failed);

    /// <summary>Starts the actors of a further shard copy. During a rejoin, that is left to the next actor system.</summary>
    public void Add(MemberActors copy)
    {
        _copies.Add(copy);
        if (_own.Node.IsNobody())
        {
            return;
        }

        try
        {
            copy.Start(_system, ActorRefs.Nobody);
        }
        catch (InvalidOperationException)
        {
            // Akka refuses new actors in a system that is terminating, which begins a rejoin.
        }
    }

    /// <summary>Stops the actors of a further shard copy.</summary>
    public void Remove(MemberActors copy, Action stopped)
    {
        _copies.Remove(copy);
        copy.Stop(stopped);
    }

    /// <inheritdoc cref="RejoinLoop.Stop"/>
    public void Stop(Action terminated) => _rejoining.Stop(terminated);

    void IClusterActorSystem.Recreate(Action<Exception> failed)
    {
        _own.OnSystemEnded();
        _copies.ForEach(copy => copy.OnSystemEnded());
        _system = CreateSystem();
        StartActors(_ => { }, failed);
    }

    void IClusterActorSystem.Watch(Action ended) => _context.Systems.Watch(_system, () => _context.Queue.Post(ended));

    void IClusterActorSystem.Terminate(Action terminated) => _context.Systems.Terminate(_system, () => _context.Queue.Post(terminated));

    private ActorSystem CreateSystem()
    {
        var system = _context.Systems.CreateCluster(MembershipSettings, _tls, _own.Memory);
        RequiredFeatureLevel.Of(system).Follow(_own.Memory);
        system.RunOn(_context.Machine, _context.Control);
        _context.Status.Register(system);
        system.EventStream.SetLogLevel(_local.EventStream.LogLevel);
        return system;
    }

    private void StartActors(Action<IPEndPoint?> started, Action<Exception> failed)
    {
        var system = _system;
        if (!Settings.Has(RoleSet.Sentinel))
        {
            Finish(null);
            return;
        }

        var props = Settings.Cluster.HasRoster
            ? MachineActor.Props(_context.Machine, Settings, _tls, _context.Control, _own.Router, Secrets)
            : SentinelActor.Props(_context.Machine, Settings, _tls, new TrafficCounters(), _context.Control.Stop);
        _sentinel = system.ActorOf(props, "sentinel");
        new LifeCycleActorRequestSender(system, _context.Queue).OpenPort(_sentinel, "akkakv.sentinel", Finish, failed);

        void Finish(IPEndPoint? sentinelEndPoint)
        {
            _context.Systems.StartMembershipActors(system, MembershipSettings, _own.Memory);
            _own.Start(system, _sentinel);
            _copies.ForEach(copy => copy.Start(system, ActorRefs.Nobody));
            started(sentinelEndPoint);
        }
    }
}
