using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.DataNode.Peers;
using AkkaKv.DataNode.Placement;
using AkkaKv.Network;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Peers;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>
/// <c>/user/node</c>: routes messages between this node's actors and the other nodes. Messages from local actors are sent out; messages from other nodes are
/// delivered locally and never forwarded.
/// </summary>
/// <remarks>No failover waits for the node actor: membership finds the peers, and sentinels then talk to each other and to the data nodes directly.</remarks>
public sealed class NodeActor : LightweightReceiveActor, IWithTimers
{
    private readonly ILog _log = Context.GetActorLog().AsLog();
    private readonly IMembership _membership = Context.GetMembership();
    private readonly ClusterNodes _members = new();
    private readonly HyperionWarmUp _hyperion = new(Context.System, Context.GetMachine().Workers, Context.GetActorLog().AsLog());
    private readonly int _copy = ActorNames.CopyOf(Context.Self.Path.Name);
    private readonly CopyRelay _copies;
    private readonly RejoinState _rejoin;
    private readonly IActorRef _sentinel;
    private readonly IActorRef _router;
    private readonly ActorWorkScheduler _workScheduler;
    private readonly ActorClusterLinks _links;
    private readonly PersistedClusterState? _memory;
    private readonly NodeMessenger _messenger;
    private readonly NodeAnnouncer _announcer;
    private readonly PublishRelay _published;
    private NodeAnnouncement _self;
    private IActorRef _keyspace;
    private CatalogRelay _catalog;
    private TopologyUpdater _topology;
    private FailoverDnsPrefetcher _addresses;
    private DataNodeReplaced? _replacement;
    private IDisposable? _subscription;

    /// <summary>Creates the node actor. Pass <see cref="ActorRefs.Nobody"/> for the actor of a role that the node does not have.</summary>
    /// <param name="self">The announcement by which this node describes itself to the other nodes.</param>
    /// <param name="keyspace">The keyspace actor, which is notified of the current master.</param>
    /// <param name="sentinel">The sentinel actor, which is notified of nodes and their states.</param>
    /// <param name="router">The router actor, which is notified of the masters to forward to.</param>
    /// <param name="settings">The node's settings, which say where the cluster id and slot map are persisted; null if they are not persisted.</param>
    /// <param name="rejoin">The state that the node actor keeps when the node leaves and rejoins the cluster.</param>
    public NodeActor(NodeAnnouncement self, IActorRef keyspace, IActorRef sentinel, IActorRef router, NodeSettings? settings, RejoinState rejoin)
    {
        var machine = Context.GetMachine();
        var local = new LocalRoleMailboxes(MailboxOf(keyspace), MailboxOf(sentinel), MailboxOf(router));
        (_self, _keyspace, _sentinel, _router, _rejoin) = (self, keyspace, sentinel, router, rejoin);
        _copies = new CopyRelay(new HostPort(self.Host, self.Port), settings?.MemoryBudget.MaxMemory, machine.Clock);
        _workScheduler = new ActorWorkScheduler(Self, Timers);
        _links = new ActorClusterLinks(Context, Self);
        _memory = PersistedClusterState.IsKeptBy(settings) ? new PersistedClusterState(settings, _workScheduler, machine, _log) : null;
        _messenger = new NodeMessenger(_links, _members, _memory);
        var holdsLevel = local.Sentinel is not null && settings?.Sentinel.HoldsFeatureLevel == true;
        _announcer = new NodeAnnouncer(self with { HoldsLevel = holdsLevel }, local, _members, _messenger, _memory, rejoin, machine.Clock);
        ConnectRoles(local);

        // Akka's Identify serves as the acknowledgement request, because every actor answers it, also on nodes of earlier versions.
        _published = new PublishRelay(_links, _members, _messenger, position => new Identify(position), WarnOfDrops);
        if (_memory is not null)
        {
            _memory.Saved += _announcer.PublishRecord;
        }

        Receive<ActorWorkScheduler.ScheduledActorWork>(_workScheduler.Run);
        Receive<MessagePublished>(OnPublished);
        Receive<DataNodeReplaced>(OnDataNodeReplaced);
        Receive<ClusterMember>(OnMember);
        Receive<NodeAnnouncement>(OnAnnouncement);
        Receive<FeatureLevelVote>(_announcer.OnVote);
        Receive<SlotMapRequest>(_ => OnMapAsked());
        Receive<CatalogMessage>(OnCatalog);
        Receive<ActorIdentity>(OnProbeAnswered);
        Receive<DataNodeStatus>(OnStatus);
        Receive<MasterChanged>(OnMasterChanged);
        Receive<UpcomingHandoverAnnouncement>(TellRouters);
        Receive<StuckRequestNotice>(TellRouters);
        Receive<ShardLayoutUpdate>(OnShards);
        Receive<SlotChangeRequest>(OnSlotChangeAsked);
        Receive<ShardLoadReport>(OnLoad);
        Receive<RebalanceRequest>(asked => TellMaster(asked.Share.From, asked));
        Receive<RoomOffer>(offer => TellMaster(offer.ShardName, offer));
        Receive<QuorumNodesUpdate>(told => _keyspace.Tell(told, Sender));
        Receive<ShardAssignmentNotice>(told => Context.SelectSibling(ActorNames.Assignment).Tell(new VerifiedShardAssignment(told), Self));
        Receive<CopyRequest>(asked => Context.RunCopy(asked.Copy));
        Receive<CollectSentinelViews>(_ => OnAskSentinels());
        Receive<SentinelViewRequest>(OnViewAsked);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private IMailbox ReplyTo => _membership.At(Sender).AsMailbox(Self);

    /// <summary>A machine and its further shard copies treat each other as other nodes. A keyspace reaches only its own node actor.</summary>
    private bool IsFromThisNode =>
        Sender.Path is { Address.HasLocalScope: true } path && (ActorNames.CopyOf(path.Name) == _copy || path.Name == NodeActors.KeyspaceName);

    private HostPort SenderNode => IsFromThisNode ? _links.Self : _links.NodeOf(Sender);

    /// <summary>The Akka props that create a <see cref="NodeActor"/>; see its constructor.</summary>
    /// <exception cref="NodeStartException">The node's cluster record cannot be read.</exception>
    public static Props Props(
        MachineServices machine, NodeAnnouncement self, IActorRef keyspace, IActorRef sentinel, IActorRef router, NodeSettings? settings = null,
        RejoinState? rejoin = null)
    {
        // Read the persisted cluster state here, before the actor is created, so that a damaged file makes the whole node fail to start and not just the actor.
        if (PersistedClusterState.IsKeptBy(settings))
        {
            _ = new ClusterRecordFile(machine.Disk, settings.StateDirectory).Read(settings.Membership);
        }

        var props = Akka.Actor.Props.Create(() => new NodeActor(self, keyspace, sentinel, router, settings, rejoin ?? new RejoinState()));

        // A sentinel gets a message from every node every second, so its node actor runs directly on the socket's I/O thread. A data node's actor does not,
        // because client requests would keep that thread busy.
        return keyspace.IsNobody() && !sentinel.IsNobody() ? props.WithDispatcher(ActorSystemConfiguration.SentinelDispatcher) : props;
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _subscription = _membership.Subscribe(Self);
        _workScheduler.StartPeriodicTimer(nameof(Repeat), NodeAnnouncer.RepeatInterval, NodeAnnouncer.RepeatInterval, Repeat);
        _announcer.Start(_links.Self);
    }

    /// <summary>Akka restarts the actor with the arguments of its first start, which may name a former data node.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
        if (_replacement is not null)
        {
            Self.Tell(_replacement);
        }

        base.PreRestart(reason, message);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _subscription?.Dispose();
        _memory?.Close();
    }

    /// <summary>Drops all messages from nodes of another cluster, except their announcements.</summary>
    protected override bool AroundReceive(Receive receive, object message) =>
        (message is NodeMessage other and not NodeAnnouncement && _messenger.IsForeign(other, SenderNode)) || base.AroundReceive(receive, message);

    private IMailbox? MailboxOf(IActorRef actor) => actor.IsNobody() ? null : actor.AsMailbox(Self);

    private int CountSentinels() => _members.With(RoleNames.Sentinel).Count() + (_sentinel.IsNobody() ? 0 : 1);

    [MemberNotNull(nameof(_catalog), nameof(_topology), nameof(_addresses))]
    private void ConnectRoles(LocalRoleMailboxes local)
    {
        var machine = Context.GetMachine();
        _catalog = new CatalogRelay(local, _announcer);
        _topology = new TopologyUpdater(_self, local, _memory, _rejoin, machine.Network, new ForgottenFailoverDetector(CountSentinels, machine.Clock));
        _addresses = new FailoverDnsPrefetcher(_self, local, _members, _rejoin, machine);
    }

    private void OnDataNodeReplaced(DataNodeReplaced next)
    {
        (_replacement, _keyspace) = (next, next.Keyspace);
        _self = _self with { MasterName = next.Settings.HasShards ? next.Settings.Replication.MasterName : "" };
        var local = new LocalRoleMailboxes(MailboxOf(_keyspace), MailboxOf(_sentinel), MailboxOf(_router));
        ConnectRoles(local);
        _memory?.OnReassigned(next.Settings);
        _announcer.OnReassigned(_self.MasterName, local, _links.Self);

        if (next.Settings.HasShards)
        {
            // The sentinels send only what has changed since the view that this node announces.
            _keyspace.Tell(_rejoin.Shards, Self);
        }
    }

    private void Repeat()
    {
        _published.Tick();
        _addresses.Tick();
        _announcer.Repeat(_links.Self);
    }

    private void OnMember(ClusterMember member)
    {
        var node = member.Address.ToHostPort();
        if (node == _links.Self)
        {
            _announcer.OnOwnStatus(member.Status);
        }
        else if (member.Status == ClusterMemberStatus.Removed)
        {
            _published.Forget(node);
            _memory?.Forget(node);

            // A leaving node gets a removal event for every peer; do not log those.
            if (_members.Remove(node, member.Uid) && !_announcer.IsLeaving && _copy == 0)
            {
                _log.Info("Node {0} has left the cluster: it has stopped, is restarting or cannot be reached", member.Address);
            }
        }
        else if (member.Status is not (ClusterMemberStatus.Down or ClusterMemberStatus.Exiting) && _members.Add(node, member.Uid, member.Roles))
        {
            if (_copy == 0)
            {
                _log.Info("Node {0} with roles {1} is in the cluster", member.Address, string.Join(", ", member.Roles.Select(RoleNames.ForDisplay)));
            }

            _announcer.OnJoined(node, member.Roles.Contains(RoleNames.Sentinel));
        }
    }

    private void OnAnnouncement(NodeAnnouncement announcement)
    {
        if (!_announcer.HandleAnnouncement(announcement, SenderNode, ReplyTo))
        {
            return;
        }

        _copies.OnAnnouncement(announcement, Sender);
        _sentinel.Tell(announcement, Sender);
    }

    private void OnCatalog(CatalogMessage message)
    {
        if (message.IsForDataNode)
        {
            _catalog.FromSentinel(message, ReplyTo);
        }
        else if (IsFromThisNode)
        {
            _catalog.FromKeyspace(message);
        }
        else
        {
            _sentinel.Tell(message, Sender);
        }
    }

    private void OnMapAsked()
    {
        if (_memory?.Record.Map is { } map)
        {
            ReplyTo.Post(new SlotMapResponse(map));
        }
    }

    private void OnShards(ShardLayoutUpdate told)
    {
        _topology.OnShards(told, SenderNode, ReplyTo);
        _copies.TellAll(told, Sender);
        if (!IsFromThisNode)
        {
            return;
        }

        _messenger.TellRole(RoleNames.Gateway, told);
        _messenger.TellRole(RoleNames.Data, told);
    }

    /// <summary>Sends each attempt to change the slot map to a single sentinel, because several would make competing proposals.</summary>
    private void OnSlotChangeAsked(SlotChangeRequest asked)
    {
        if (!IsFromThisNode)
        {
            _sentinel.Tell(asked, Sender);
            return;
        }

        var others = _messenger.FindSentinels();
        var count = others.Count + (_sentinel.IsNobody() ? 0 : 1);
        if (count == 0)
        {
            return;
        }

        var chosen = asked.Attempt % count;
        if (chosen < others.Count)
        {
            _messenger.Tell(others[chosen], asked);
        }
        else
        {
            _sentinel.Tell(asked, Self);
        }
    }

    private void OnLoad(ShardLoadReport load)
    {
        _sentinel.Tell(load, Sender);
        if (IsFromThisNode)
        {
            _messenger.TellRole(RoleNames.Sentinel, load);
        }
    }

    /// <summary>Sends a sentinel's message to all nodes of a shard; each node knows whether it is the master.</summary>
    private void TellMaster(string shardName, NodeMessage message)
    {
        _keyspace.Tell(message, Sender);
        _copies.TellShard(shardName, message, Sender);
        if (IsFromThisNode)
        {
            _messenger.TellShard(shardName, message);
        }
    }

    /// <summary>
    /// Routes a published pub/sub message. If it comes from this node's own master, it is a duplicate of one that arrives by replication; this node then
    /// announces itself again, so that the master stops sending it such copies.
    /// </summary>
    private void OnPublished(MessagePublished message)
    {
        if (IsFromThisNode)
        {
            _published.Publish(message);
        }
        else if (!message.AtReplica && message.ShardName == _self.MasterName)
        {
            ReplyTo.Post(_announcer.Announcement);
        }
        else
        {
            _keyspace.Tell(message, Self);
        }
    }

    private void OnProbeAnswered(ActorIdentity answer)
    {
        if (answer is { MessageId: long position, Subject: { } actor })
        {
            _published.Confirm(_links.NodeOf(actor), position);
        }
    }

    private void WarnOfDrops(HostPort node, long count) => _log.Warning(
        "Node {0} cannot keep up with the published messages: {1} were dropped, and its subscribers miss them. Publish less, or use SPUBLISH",
        _links.AddressOf(node), count);

    private void OnStatus(DataNodeStatus status)
    {
        if (IsFromThisNode)
        {
            _announcer.Report(status);
        }
        else
        {
            _copies.OnStatus(status);
            _sentinel.Tell(status, Sender);
        }
    }

    private void OnMasterChanged(MasterChanged change)
    {
        _topology.OnMasterChanged(change);
        _router.Tell(change, Sender);
        _copies.TellShard(change.MasterName, change, Sender);
        if (!IsFromThisNode)
        {
            return;
        }

        _messenger.TellRole(RoleNames.Gateway, change);
        _messenger.TellShard(change.MasterName, change);
    }

    private void TellRouters(NodeMessage notice)
    {
        _router.Tell(notice, Sender);
        if (IsFromThisNode)
        {
            _messenger.TellRole(RoleNames.Gateway, notice);
        }
    }

    private void OnAskSentinels()
    {
        List<ICanTell> sentinels = [.. _members.With(RoleNames.Sentinel).Select(node => _membership.At(_links.AddressOf(node), ActorNames.Node))];
        if (!_sentinel.IsNobody())
        {
            sentinels.Add(Self);
        }

        var question = new SentinelViewRequest { OutlookVersion = _hyperion.TryUse() ? SentinelOutlook.Version : 0 };
        Context.ActorOf(SentinelReportCollectorActor.Props(sentinels, question, Sender));
    }

    private void OnViewAsked(SentinelViewRequest question)
    {
        var credentials = StatusCollector.Of(Context)?.Credentials ?? CredentialOutlook.Fine;
        if (!_sentinel.IsNobody())
        {
            _ = NodeInspector.SendViewAsync(
                _sentinel, Sender, byHyperion: question.OutlookVersion == SentinelOutlook.Version && _hyperion.TryUse(), credentials);
        }
    }
}
