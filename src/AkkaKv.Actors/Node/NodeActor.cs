using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Identity;
using AkkaKv.Actors.Operations;
using AkkaKv.Node;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Node;

/// <summary>
/// <c>/user/node</c>: this node's voice in the cluster. Membership gossip tells it who is there; it tells the sentinels who
/// this node is, hands what others say to the actors of this node's roles, and carries their words to the others.
/// </summary>
/// <remarks>
/// Nothing here gates a failover: membership finds the peers; sentinels then talk to each other and to the instances directly.
/// Messages may be lost, so everything that is told once is told again every <see cref="RepeatInterval"/>.
/// </remarks>
public sealed class NodeActor : HandlerActor, IWithTimers
{
    /// <summary>How often a node repeats who it is, in case a message was lost.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    /// <summary>Only masters answer, and this node does not know which members they are.</summary>
    private const int AskedForSettingsMax = 8;

    private static readonly TimeSpan NamePatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SettingsInterval = TimeSpan.FromMilliseconds(200);

    private readonly NodeAnnouncement _self;
    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Machine _machine = Context.GetMachine();
    private readonly IMembership _cluster = Context.GetMembership();
    private readonly ClusterNodes _members = new();
    private readonly IActorRef _keyspace;
    private readonly IActorRef _sentinel;
    private readonly IActorRef _router;
    private readonly Dictionary<Address, string> _shardsOfMembers = [];
    private readonly Dictionary<Address, PublishWindow> _published = [];
    private readonly ClusterMemory? _memory;
    private readonly RejoinMemory _rejoin;
    private IDisposable? _subscription;
    private ClusterRemembered? _remembered;
    private ClusterView _shards;
    private DataNodeStatus? _status;
    private bool _isLeaving;

    /// <summary>Creates the node's voice; a role that the node does not have is <see cref="ActorRefs.Nobody"/>.</summary>
    /// <param name="self">Who this node is.</param>
    /// <param name="keyspace">Learns who the master is.</param>
    /// <param name="sentinel">Learns of nodes and their states.</param>
    /// <param name="router">Learns where to forward.</param>
    /// <param name="settings">The node's settings, which say where it remembers its cluster; null: it remembers nothing.</param>
    /// <param name="rejoin">What the node knew before it rejoined.</param>
    public NodeActor(NodeAnnouncement self, IActorRef keyspace, IActorRef sentinel, IActorRef router, NodeSettings? settings, RejoinMemory rejoin)
    {
        _memory = MemoryOf(settings, _machine);
        (_rejoin, _shards) = (rejoin, rejoin.Shards);
        _self = self;
        _keyspace = keyspace;
        _sentinel = sentinel;
        _router = router;
        Receive<ClusterMember>(OnMember);
        Receive<NodeAnnouncement>(OnAnnouncement);
        Receive<ClusterMemory.Written>(OnWritten);
        Receive<SlotMapAsked>(_ => OnMapAsked());
        Receive<SettingsExchange.Look>(look => _keyspace.Tell(look, Self));
        Receive<SettingsExchange.Looked>(OnSettingsLooked);
        Receive<SettingsTold>(told => _keyspace.Tell(new SettingsExchange.Take(told), Self));
        Receive<ActorIdentity>(OnProbeAnswered);
        Receive<DataNodeStatus>(OnStatus);
        Receive<MasterChanged>(OnMasterChanged);
        Receive<MasterLeaves>(OnMasterLeaves);
        Receive<ShardsTold>(OnShards);
        Receive<SlotChangeAsked>(OnSlotChangeAsked);
        Receive<ShardLoadTold>(OnLoad);
        Receive<ShareAsked>(OnShareAsked);
        Receive<QuorumNodesTold>(told => _keyspace.Tell(told, Sender));
        Receive<MessagePublished>(OnPublished);
        Receive<Repeat>(_ => OnRepeat());
        Receive<AskSentinels>(_ => OnAskSentinels());
        Receive<SentinelViewAsked>(_ => OnViewAsked());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>How to make one; see the constructor.</summary>
    /// <exception cref="NodeStartException">What the node remembers of its cluster cannot be read.</exception>
    public static Props Props(Machine machine, NodeAnnouncement self, IActorRef keyspace, IActorRef sentinel, IActorRef router, NodeSettings? settings = null, RejoinMemory? rejoin = null)
    {
        // Here a damaged file ends the start, and not only the actor.
        _ = MemoryOf(settings, machine);
        return Akka.Actor.Props.Create(() => new NodeActor(self, keyspace, sentinel, router, settings, rejoin ?? new RejoinMemory()));
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _subscription = _cluster.Subscribe(Self);
        Timers.StartPeriodicTimer(nameof(Repeat), Repeat.Instance, RepeatInterval);
        _memory?.Attach(Self, _log);
        ShareMemory();
        TellSeeds(Announcement);
        if (_self.Knows is not null && !_keyspace.IsNobody())
            Self.Tell(new SettingsExchange.Look(Self, _machine.Clock));
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _subscription?.Dispose();
        _memory?.Detach();
    }

    /// <summary>A process of another cluster is heard only when it says who it is.</summary>
    protected override bool AroundReceive(Receive receive, object message) =>
        (message is NodeMessage and not NodeAnnouncement && IsForeign(Sender.Path.Address)) || base.AroundReceive(receive, message);

    private static ClusterMemory? MemoryOf(NodeSettings? settings, Machine machine) =>
        settings is not null && (settings.Has(RoleSet.Data) || settings.Has(RoleSet.Sentinel)) ? new ClusterMemory(settings, machine) : null;

    private void OnMember(ClusterMember member)
    {
        var address = member.Address;
        if (address.Equals(_cluster.SelfAddress))
        {
            _isLeaving |= member.Status is ClusterMemberStatus.Leaving or ClusterMemberStatus.Exiting or ClusterMemberStatus.Down or ClusterMemberStatus.Removed;
            return;
        }
        if (member.Status == ClusterMemberStatus.Removed)
        {
            _shardsOfMembers.Remove(address);
            _published.Remove(address);
            _memory?.Forget(address);

            // Who leaves sees all others go.
            if (_members.Remove(address, member.Uid) && !_isLeaving)
                _log.Info("Node {0} has left the cluster", address);
            return;
        }
        if (member.Status is ClusterMemberStatus.Down or ClusterMemberStatus.Exiting || !_members.Add(address, member.Uid, member.Roles))
            return;
        _log.Info("Node {0} with roles {1} is in the cluster", address, string.Join(", ", member.Roles));

        // The one before it at this address may have had another place.
        _shardsOfMembers.Remove(address);
        if (!member.Roles.Contains(RoleNames.Sentinel))
            return;
        Tell(address, Announcement);
        if (_status is not null)
            Tell(address, _status);
    }

    /// <summary>Who this node is, and what it knows of the shards where there are some.</summary>
    private NodeAnnouncement Announcement
    {
        get
        {
            var self = _self.Knows is null ? _self : _self with { Knows = _shards.Digest };
            return _memory?.Describe(self) ?? self;
        }
    }

    private bool IsForeign(Address address) => _memory?.Foreign.Has(address) == true;

    /// <summary>Tells the keyspace and the sentinel of this process what has changed. A sentinel tells a new id to all at once: until then they refuse its orders.</summary>
    private void ShareMemory()
    {
        if (_memory is null)
            return;
        var (before, now) = (_remembered, new ClusterRemembered(_memory.Record.ClusterId, _memory.DurableMapVersion, _memory.Foreign));
        if (now == before)
            return;
        _remembered = now;
        _keyspace.Tell(now, Self);
        _sentinel.Tell(now, Self);
        if (before is null || before.ClusterId == now.ClusterId || _sentinel.IsNobody())
            return;
        var announcement = Announcement;
        foreach (var address in _members.With(RoleNames.Sentinel).Union(_members.With(RoleNames.Data)))
            Tell(address, announcement);
    }

    private void OnWritten(ClusterMemory.Written written)
    {
        _memory!.OnWritten(written);
        ShareMemory();
    }

    private void OnSettingsLooked(SettingsExchange.Looked looked)
    {
        if (!looked.AreWanted)
            return;
        Timers.StartSingleTimer(nameof(SettingsExchange), new SettingsExchange.Look(Self, _machine.Clock), SettingsInterval);
        if (_shards.Map is null)
            return;
        Address[] others = [.. _members.With(RoleNames.Data)];
        _machine.Random.Shuffle(others.AsSpan());
        var question = Announcement with { AsksForSettings = true };
        foreach (var address in others.Take(AskedForSettingsMax))
            Tell(address, question);
    }

    private void OnMapAsked()
    {
        if (_memory?.Record.Map is { } map)
            Sender.Tell(new SlotMapRecalled(map), Self);
    }

    private void OnAnnouncement(NodeAnnouncement announcement)
    {
        if (_memory is { } memory)
        {
            memory.Hear(announcement, Sender.Path.Address, _machine.Clock.MonotonicMs);
            ShareMemory();

            // So a data node learns the id, or that it has come to the wrong cluster. Sentinels announce themselves to each other anyway.
            if (!_sentinel.IsNobody() && !memory.IsPending && !announcement.Roles.Contains(RoleNames.Sentinel) && !ClusterIds.Match(memory.Record.ClusterId, announcement.ClusterId))
                Sender.Tell(Announcement, Self);
            if (IsForeign(Sender.Path.Address))
                return;
        }

        if (announcement.AsksForSettings)
            _keyspace.Tell(new SettingsExchange.Give(Sender, Self), Self);
        if (announcement.Knows is not null)
            _shardsOfMembers[Sender.Path.Address] = announcement.MasterName;
        _sentinel.Tell(announcement, Sender);
    }

    /// <summary>A sentinel of this node tells everybody, another one this node.</summary>
    private void OnShards(ShardsTold told)
    {
        var view = (told.Map is { } map && _memory?.Accept(map) != false ? _shards.With(map) : _shards).With(told.Shards);
        if (told.IsWhole)
            view = view.Only(told.Shards);
        if (view != _shards)
        {
            var isFirstMap = _shards.Map is null && view.Map is not null;
            _shards = _rejoin.Shards = view;
            _keyspace.Tell(view, Self);
            if (isFirstMap)
                _keyspace.Tell(new SettingsExchange.Look(Self, _machine.Clock), Self);
            _router.Tell(view, Self);
        }

        // A sentinel that lost its state counts failovers from 0 again, and none of its news would be believed here.
        if (told.IsWhole && view.NewerThan(told.Shards) is { Count: > 0 } newer)
            Sender.Tell(new ShardsTold(null, newer), Self);
        if (!IsLocal(Sender))
            return;
        TellRole(RoleNames.Gateway, told);
        TellRole(RoleNames.Data, told);
    }

    /// <summary>One sentinel at a time gets it: several would only hinder each other.</summary>
    private void OnSlotChangeAsked(SlotChangeAsked asked)
    {
        if (!IsLocal(Sender))
        {
            _sentinel.Tell(asked, Sender);
            return;
        }

        var others = _members.With(RoleNames.Sentinel).ToList();
        var count = others.Count + (_sentinel.IsNobody() ? 0 : 1);
        if (count == 0)
            return;
        var chosen = asked.Attempt % count;
        if (chosen < others.Count)
            Tell(others[chosen], asked);
        else
            _sentinel.Tell(asked, Self);
    }

    private void OnLoad(ShardLoadTold load)
    {
        _sentinel.Tell(load, Sender);
        if (IsLocal(Sender))
            TellRole(RoleNames.Sentinel, load);
    }

    /// <summary>The shard's nodes know by themselves which of them is meant.</summary>
    private void OnShareAsked(ShareAsked asked)
    {
        _keyspace.Tell(asked, Sender);
        if (IsLocal(Sender))
            TellShard(asked.Share.From, asked);
    }

    /// <summary>What was published here goes to the nodes that do not have it yet; what was published there to the listeners here.</summary>
    private void OnPublished(MessagePublished message)
    {
        if (!IsLocal(Sender))
        {
            // What is published at this node's own master comes with its stream. The master learns by the answer that it need not tell this node.
            if (!message.AtReplica && message.ShardName == _self.MasterName)
                Sender.Tell(Announcement, Self);
            else
                _keyspace.Tell(message, Self);
            return;
        }

        foreach (var address in _members.With(RoleNames.Data))
        {
            if (message.AtReplica || _shardsOfMembers.GetValueOrDefault(address) != message.ShardName)
                Publish(address, message);
        }
    }

    private void Publish(Address address, MessagePublished message)
    {
        if (!_published.TryGetValue(address, out var window))
            _published[address] = window = new PublishWindow();
        if (!window.TrySend(message.Channel.Length + message.Payload.Length))
            return;
        Tell(address, message);
        Probe(address, window, again: false);
    }

    /// <summary>Every actor answers <see cref="Identify"/>, those of earlier versions too.</summary>
    private void Probe(Address address, PublishWindow window, bool again)
    {
        if (window.TakeProbe(again) is { } position)
            VoiceOf(address).Tell(new Identify(position), Self);
    }

    private void OnProbeAnswered(ActorIdentity answer)
    {
        if (answer is { MessageId: long position, Subject: { } node })
            _published.GetValueOrDefault(node.Path.Address)?.Confirm(position);
    }

    private void WatchPublished()
    {
        foreach (var (address, window) in _published)
        {
            Probe(address, window, again: true);
            if (window.TakeDropped() is > 0 and var dropped)
                _log.Warning("Node {0} takes published messages more slowly than they come: {1} were dropped, and its subscribers miss them. Publish less, or use SPUBLISH", address, dropped);
        }
    }

    private void OnStatus(DataNodeStatus status)
    {
        if (!IsLocal(Sender))
        {
            _sentinel.Tell(status, Sender);
            return;
        }
        _status = status;
        _sentinel.Tell(status, Self);
        TellRole(RoleNames.Sentinel, status);
        TellSeeds(status);
    }

    private void OnMasterChanged(MasterChanged change)
    {
        TellKeyspace(change);
        _router.Tell(change, Sender);
        if (!IsLocal(Sender))
            return;
        TellRole(RoleNames.Gateway, change);
        TellShard(change.MasterName, change);
    }

    private void OnMasterLeaves(MasterLeaves leaves)
    {
        _router.Tell(leaves, Sender);
        if (IsLocal(Sender))
            TellRole(RoleNames.Gateway, leaves);
    }

    /// <summary>The keyspace has to know whether it is meant itself, by whatever name or address the sentinel knows it.</summary>
    private void TellKeyspace(MasterChanged change)
    {
        if (_keyspace.IsNobody() || (_self.Knows is not null && change.MasterName != _self.MasterName))
            return;
        if (change.Port != _self.Port)
            _keyspace.Tell(new MasterHeard(change, IsSelf: false), Self);
        else if (change.Host == _self.Host)
            _keyspace.Tell(new MasterHeard(change, IsSelf: true), Self);
        else
            LookUp(change, Self);
    }

    private void LookUp(MasterChanged change, IActorRef self) =>
        _machine.Network.AreSameHost(change.Host, _self.Host, NamePatience, same => _keyspace.Tell(new MasterHeard(change, same), self));

    /// <summary>The sentinels see by it that the node is there. Nobody else is told: in a large cluster that would be too much.</summary>
    private void OnRepeat()
    {
        WatchPublished();
        if (_memory is { } memory)
        {
            memory.Hear(Announcement, _cluster.SelfAddress, _machine.Clock.MonotonicMs);
            memory.Tick(_shards.Map is not null, _machine.Clock.MonotonicMs);
            ShareMemory();

            // The sentinel's actor may have been restarted.
            _sentinel.Tell(_remembered, Self);
        }

        var announcement = Announcement;
        TellRole(RoleNames.Sentinel, announcement);
        TellSeeds(announcement);

        // That of this process has to know where its data node belongs, too.
        if (_self.Knows is not null && !_keyspace.IsNobody())
            _sentinel.Tell(announcement, Self);
    }

    /// <summary>
    /// A node that was killed is let in again only when all have agreed that its former process is gone, which one broken link prevents. Its clients are back before, and sentinels tell of the shards whoever
    /// says who it is. A data node without a place has no clients, and is to get none before it is a member.
    /// </summary>
    private void TellSeeds(NodeMessage message)
    {
        var isSpare = _self.Knows is not null && _self.MasterName.Length == 0 && _router.IsNobody() && _sentinel.IsNobody();
        if (isSpare || _isLeaving || _members.With(RoleNames.Sentinel).Any())
            return;
        foreach (var seed in _cluster.Seeds.Where(seed => !seed.Equals(_cluster.SelfAddress)))
            Tell(seed, message);
    }

    private void OnAskSentinels()
    {
        List<ICanTell> sentinels = [.. _members.With(RoleNames.Sentinel).Select(VoiceOf)];
        if (!_sentinel.IsNobody())
            sentinels.Add(Self);
        Context.ActorOf(SentinelViewsActor.Props(sentinels, Sender));
    }

    private void OnViewAsked()
    {
        if (!_sentinel.IsNobody())
            _ = NodeInspector.TellViewAsync(_sentinel, Sender);
    }

    private void TellRole(string role, NodeMessage message)
    {
        foreach (var address in _members.With(role))
            Tell(address, message);
    }

    /// <summary>Tells the data nodes, but for those that are known to belong to another shard.</summary>
    private void TellShard(string shardName, NodeMessage message)
    {
        foreach (var address in _members.With(RoleNames.Data))
        {
            if (_shardsOfMembers.GetValueOrDefault(address, shardName) == shardName)
                Tell(address, message);
        }
    }

    private void Tell(Address address, NodeMessage message)
    {
        if (message is NodeAnnouncement || !IsForeign(address))
            VoiceOf(address).Tell(message, Self);
    }

    private ICanTell VoiceOf(Address address) => _cluster.At(address, "node");

    private static bool IsLocal(IActorRef sender) => sender.Path.Address.HasLocalScope;

    private sealed class Repeat
    {
        public static readonly Repeat Instance = new();
    }
}
