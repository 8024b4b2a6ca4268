using System.Net;
using Akka;
using Akka.Actor;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Node;
using AkkaKv.Actors.Remoting;
using AkkaKv.Actors.SentinelNode;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.DataNode.Placement;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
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
    private readonly RejoinState _memory = new();
    private LocalActors _localActors = new(ActorRefs.Nobody, null, ActorRefs.Nobody);
    private (AwaitLeavePermission Request, Action<NodeStopDecision> Answered)? _leaving;
    private volatile ActorSystem _system;
    private volatile IActorRef _node = ActorRefs.Nobody;
    private volatile IActorRef _assignment = ActorRefs.Nobody;
    private volatile IActorRef _sentinel = ActorRefs.Nobody;
    private IActorRef _lease = ActorRefs.Nobody;
    private IActorRef _pulse = ActorRefs.Nobody;

    /// <summary>The settings of the present data node, or of the last one while it is being replaced.</summary>
    private NodeSettings _dataSettings;
    private bool _hasDataNode;

    /// <summary>Opens the cluster port and begins to join the cluster.</summary>
    /// <exception cref="NodeStartException">The cluster port cannot be opened.</exception>
    public ClusterActors(NodeContext context, TlsContext tls, ActorSystem local)
    {
        (_context, _tls, _local, _dataSettings) = (context, tls, local, context.Settings);
        _rejoining = new RejoinLoop(this, context.Queue, new ActorLog(local.EventStream, nameof(ClusterActors), typeof(ClusterActors)).AsLog());
        _system = CreateSystem();
        local.ActorOf(RelayActor.Props(() => _node), "node");
        local.ActorOf(RelayActor.Props(() => _assignment), "place");
        local.ActorOf(LogLevelActor.Props(level => _system.EventStream.SetLogLevel(level)), "log-level");
    }

    /// <summary>The secrets of a machine of <c>akkakv start</c>; otherwise null.</summary>
    public SecretKeeper? Secrets { get; init; }

    /// <summary>The current <see cref="NodeActor"/>. Safe from any thread.</summary>
    public IActorRef Node => _node;

    /// <summary>The current <see cref="SentinelActor"/>, if the node has one. Safe from any thread.</summary>
    public IActorRef Sentinel => _sentinel;

    /// <summary>Whether the node has a <see cref="LeaseActor"/>.</summary>
    public bool HasLease => !_lease.IsNobody();

    private NodeSettings Settings => _context.Settings;

    /// <summary>A machine that joins starts with one seed. The settings of a later data node have those of the roster.</summary>
    private NodeSettings MembershipSettings =>
        Settings with { Cluster = Settings.Cluster with { Seeds = _dataSettings.Cluster.Seeds, SeedRank = _dataSettings.Cluster.SeedRank } };

    private LifeCycleActorRequestSender Requests => new(_system, _context.Queue);

    /// <summary>Starts the cluster actors and keeps them running until <see cref="Stop"/>.</summary>
    /// <param name="localActors">The local actors that the cluster actors serve.</param>
    /// <param name="started">Called after the start with the sentinel's listening address, or null if the node has no sentinel.</param>
    /// <param name="failed">Called if the sentinel cannot run as configured.</param>
    public void Start(LocalActors localActors, Action<IPEndPoint?> started, Action<Exception> failed)
    {
        UseLocalActors(localActors);
        StartActors(
            endPoint =>
            {
                _rejoining.Start();
                started(endPoint);
            },
            failed);
    }

    /// <summary>Stops the actors that serve only the data node. The node stays a member of the cluster.</summary>
    public void DetachDataNode(Action stopped)
    {
        IActorRef[] actors = [_lease, _assignment, _pulse];
        _lease = _assignment = _pulse = ActorRefs.Nobody;
        _hasDataNode = false;
        Requests.Stop(actors, stopped);
    }

    /// <summary>Connects the data node that replaces a detached one. During a rejoin, that is left to the next actor system.</summary>
    public void AttachDataNode(NodeSettings settings, LocalActors localActors)
    {
        _dataSettings = settings;
        UseLocalActors(localActors);
        if (_node.IsNobody())
        {
            return;
        }

        _node.Tell(new DataNodeReplaced(localActors.Keyspace, settings), ActorRefs.NoSender);
        try
        {
            StartDataNodeActors(_system);
        }
        catch (InvalidOperationException)
        {
            // Akka refuses new actors in a system that is terminating, which begins a rejoin.
        }
    }

    /// <inheritdoc cref="INodeActors.AskToLeave"/>
    public void AskToLeave(Action<NodeStopDecision> answered)
    {
        if (_assignment.IsNobody())
        {
            answered(NodeStopDecision.Go);
            return;
        }

        _leaving = (new AwaitLeavePermission(_context.Machine.Clock.MonotonicMs), answered);
        SendLeaveRequest();
    }

    /// <inheritdoc cref="INodeActors.StartHandoverRequest"/>
    public void HandOver(Action done) => Requests.Send<Done>(_lease, StartHandoverRequest.Instance, _ => done());

    /// <inheritdoc cref="RejoinLoop.Stop"/>
    public void Stop(Action terminated) => _rejoining.Stop(terminated);

    void IClusterActorSystem.Recreate(Action<Exception> failed)
    {
        _node = ActorRefs.Nobody;
        _system = CreateSystem();
        StartActors(_ => SendLeaveRequest(), failed);
    }

    void IClusterActorSystem.Watch(Action ended) => _context.Systems.Watch(_system, () => _context.Queue.Post(ended));

    void IClusterActorSystem.Terminate(Action terminated) => _context.Systems.Terminate(_system, () => _context.Queue.Post(terminated));

    /// <summary>
    /// Sends the pending request to leave the cluster to the node actor. Rejoining the cluster replaces that actor and loses the request, so it is sent again
    /// to each new one.
    /// </summary>
    private void SendLeaveRequest()
    {
        if (_leaving is not var (request, answered))
        {
            return;
        }

        Requests.Send<NodeStopDecision>(_assignment, request, verdict =>
        {
            if (_leaving is null)
            {
                return;
            }

            _leaving = null;
            answered(verdict);
        });
    }

    private void UseLocalActors(LocalActors localActors)
    {
        (_localActors, _hasDataNode) = (localActors, !localActors.Keyspace.IsNobody());
        localActors.Fence?.Heard = _memory;

        // Read the cluster id from disk, because the first lease request needs it before the node actor has supplied it.
        localActors.Fence?.ClusterId = new ClusterRecordFile(_context.Machine.Disk, Settings.StateDirectory).Read(Settings.Membership).ClusterId;
    }

    private ActorSystem CreateSystem()
    {
        var system = _context.Systems.CreateCluster(MembershipSettings, _tls, _memory);
        RequiredFeatureLevel.Of(system).Follow(_memory);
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
            ? MachineActor.Props(_context.Machine, Settings, _tls, _context.Control, _localActors.Router, Secrets)
            : SentinelActor.Props(_context.Machine, Settings, _tls, new TrafficCounters(), _context.Control.Stop);
        _sentinel = system.ActorOf(props, "sentinel");
        Requests.OpenPort(_sentinel, "akkakv.sentinel", Finish, failed);

        void Finish(IPEndPoint? sentinelEndPoint)
        {
            StartMember(system);
            started(sentinelEndPoint);
        }
    }

    private void StartMember(ActorSystem system)
    {
        var (keyspace, _, router) = _localActors;
        _context.Systems.StartMembershipActors(system, MembershipSettings, _memory);
        var self = Announcement(_dataSettings) with { Zone = Settings.Zone };
        _node = system.ActorOf(NodeActor.Props(_context.Machine, self, keyspace, _sentinel, router, _dataSettings, _memory), "node");
        if (_hasDataNode)
        {
            StartDataNodeActors(system);
        }
    }

    private void StartDataNodeActors(ActorSystem system)
    {
        var (keyspace, fence, _) = _localActors;
        if (fence is not null)
        {
            _lease = system.ActorOf(LeaseActor.Props(_dataSettings, fence), "lease");
        }

        if (_dataSettings.AutoShards is { } found)
        {
            _assignment = system.ActorOf(ShardAssignmentActor.Props(_dataSettings, found, keyspace, _context.Control.Reassign), "place");
        }

        _pulse = system.ActorOf(BusyNodeHeartbeatActor.Props(_dataSettings, keyspace), "pulse");
    }

    private static NodeAnnouncement Announcement(NodeSettings settings)
    {
        var (host, port) =
            settings.Has(RoleSet.Data) ? (settings.Gateway.ReachableHost, settings.Gateway.ReachablePort)
            : settings.Has(RoleSet.Sentinel) ? (settings.Sentinel.ReachableHost, settings.Sentinel.ReachablePort)
            : (settings.Router.ReachableHost, settings.Router.Port != 0 ? settings.Router.Port : settings.Router.TlsPort);
        var id = settings.Has(RoleSet.Sentinel) ? SentinelIds.Of(settings.Cluster.Name, settings.Name) : "";
        return !settings.HasShards
            ? new NodeAnnouncement([.. ActorSystemConfiguration.Roles(settings)], host, port, id, "")
            : new NodeAnnouncement([.. ActorSystemConfiguration.Roles(settings)], host, port, id,
                settings.Has(RoleSet.Data) ? settings.Replication.MasterName : "")
            { ViewDigest = 0 };
    }
}
