using Akka;
using Akka.Actor;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Node;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.DataNode.Placement;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// The actors through which a node, or one further shard copy of a machine, talks to other nodes. They run in the actor system of the
/// <see cref="ClusterActors"/>, and start again with each new one.
/// </summary>
internal sealed class MemberActors
{
    private readonly NodeContext _context;
    private LocalActors _localActors = new(ActorRefs.Nobody, null, ActorRefs.Nobody);
    private (AwaitLeavePermission Request, Action<NodeStopDecision> Answered)? _leaving;
    private ActorSystem? _system;
    private volatile IActorRef _node = ActorRefs.Nobody;
    private volatile IActorRef _assignment = ActorRefs.Nobody;
    private IActorRef _lease = ActorRefs.Nobody;
    private IActorRef _pulse = ActorRefs.Nobody;
    private bool _hasDataNode;

    /// <summary>Creates the relays through which the actors of the local system reach these.</summary>
    public MemberActors(NodeContext context, ActorSystem local)
    {
        (_context, DataSettings) = (context, context.Settings);
        local.ActorOf(RelayActor.Props(() => _node), ActorNames.Node);
        local.ActorOf(RelayActor.Props(() => _assignment), ActorNames.Assignment);
    }

    /// <summary>What the actors keep from one actor system to the next.</summary>
    public RejoinState Memory { get; } = new();

    /// <summary>The settings of the present data node, or of the last one while it is being replaced.</summary>
    public NodeSettings DataSettings { get; private set; }

    /// <summary>The current <see cref="NodeActor"/>. Safe from any thread.</summary>
    public IActorRef Node => _node;

    /// <summary>The router that the actors serve.</summary>
    public IActorRef Router => _localActors.Router;

    /// <summary>Whether the node has a <see cref="LeaseActor"/>.</summary>
    public bool HasLease => !_lease.IsNobody();

    private LifeCycleActorRequestSender Requests => new(_system!, _context.Queue);

    /// <summary>Names the local actors that these serve, before <see cref="Start"/>.</summary>
    public void Use(LocalActors localActors)
    {
        (_localActors, _hasDataNode) = (localActors, !localActors.Keyspace.IsNobody());
        localActors.Fence?.Heard = Memory;

        // Read the cluster id from disk, because the first lease request needs it before the node actor has supplied it.
        localActors.Fence?.ClusterId = new ClusterRecordFile(_context.Machine.Disk, DataSettings.StateDirectory).Read(DataSettings.Membership).ClusterId;
    }

    /// <summary>Starts the actors in a cluster's actor system.</summary>
    /// <exception cref="InvalidOperationException">The system is terminating.</exception>
    public void Start(ActorSystem system, IActorRef sentinel)
    {
        _system = system;
        var self = Announcement(DataSettings) with { Zone = _context.Settings.Zone };
        _node = Create(NodeActor.Props(_context.Machine, self, _localActors.Keyspace, sentinel, Router, DataSettings, Memory), ActorNames.Node);
        if (_hasDataNode)
        {
            StartDataNodeActors();
        }

        SendLeaveRequest();
    }

    /// <summary>Notes that the actors have ended with their system.</summary>
    public void OnSystemEnded() => _node = ActorRefs.Nobody;

    /// <summary>Stops all these actors, while their system goes on.</summary>
    public void Stop(Action stopped) => DetachDataNode(() => StopActors([_node], stopped));

    /// <summary>Stops the actors that serve only the data node. The node stays a member of the cluster.</summary>
    public void DetachDataNode(Action stopped)
    {
        IActorRef[] actors = [_lease, _assignment, _pulse];
        _lease = _assignment = _pulse = ActorRefs.Nobody;
        _hasDataNode = false;
        StopActors(actors, stopped);
    }

    /// <summary>Connects the data node that replaces a detached one. During a rejoin, that is left to the next actor system.</summary>
    public void AttachDataNode(NodeSettings settings, LocalActors localActors)
    {
        DataSettings = settings;
        Use(localActors);
        if (_node.IsNobody())
        {
            return;
        }

        _node.Tell(new DataNodeReplaced(localActors.Keyspace, settings), ActorRefs.NoSender);
        try
        {
            StartDataNodeActors();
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

    /// <inheritdoc cref="INodeActors.HandOver"/>
    public void HandOver(Action done) => Requests.Send<Done>(_lease, StartHandoverRequest.Instance, _ => done());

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

    private void StopActors(IActorRef[] actors, Action stopped)
    {
        if (_system is null)
        {
            stopped();
        }
        else
        {
            Requests.Stop(actors, stopped);
        }
    }

    private IActorRef Create(Props props, string name) => _system!.ActorOf(props, ActorNames.Of(name, DataSettings.Gateway.Copy));

    private void StartDataNodeActors()
    {
        var (keyspace, fence, _) = _localActors;
        if (fence is not null)
        {
            _lease = Create(LeaseActor.Props(DataSettings, fence), "lease");
        }

        if (DataSettings.AutoShards is { } found)
        {
            _assignment = Create(ShardAssignmentActor.Props(DataSettings, found, keyspace, _context.Claims, _context.Control.Reassign), ActorNames.Assignment);
        }

        _pulse = Create(BusyNodeHeartbeatActor.Props(DataSettings, keyspace), "pulse");
    }
}
