using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Identity;
using AkkaKv.Actors.Operations;
using AkkaKv.Commands.Access;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node;
using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>
/// <c>/user/sentinel</c>: one sentinel. It has a monitor for each master as a child, keeps their memory on disk, serves the RESP port, carries messages to
/// and from the other sentinels, and tells the node's voice in the cluster who is master.
/// </summary>
public sealed class SentinelActor : HandlerActor, IWithTimers
{
    /// <summary>Redis's exit code for a crash asked for by SENTINEL SIMULATE-FAILURE.</summary>
    private const int SimulatedCrashExitCode = 99;

    private static readonly TimeSpan WriteRetryInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Machine _machine = Context.GetMachine();
    private readonly NodeSettings _settings;
    private readonly TrafficCounters _traffic;
    private readonly string _myId;
    private readonly string _runId = Context.GetMachine().Random.NextHex(40);
    private readonly long _startedAtMs = Context.GetMachine().Clock.SentinelMs();
    private readonly DeclaredVoters? _voters;
    private readonly UnwatchedLeases? _unwatched;
    private readonly SentinelStateJournal _journal;
    private readonly SentinelConfFile? _confFile;
    private readonly SentinelMasters _masters;
    private readonly SentinelClients _clients;
    private readonly SentinelPeers _peers;
    private readonly SentinelScripts _scripts;
    private readonly SentinelSlots? _slots;
    private readonly ClusterGrowth _growth;
    private readonly ClusterPlaces? _places;
    private readonly EventHistory _events = new();
    private readonly ActorSelection _node = Context.ActorSelection("/user/node");
    private SentinelIdentity _identity;
    private ClusterRemembered _cluster;
    private readonly TlsContext _tls;
    private IListener? _listeners;
    private long _tiltSinceMs = -1;
    private bool _isWriteScheduled;

    /// <summary>Creates a sentinel that opens its port and begins to watch when it is told to <see cref="Listen"/>.</summary>
    /// <exception cref="FormatException">The file of its memory is damaged.</exception>
    public SentinelActor(NodeSettings settings, TlsContext tls, TrafficCounters traffic, Action shutdown)
    {
        _settings = settings;
        _tls = tls;
        _traffic = traffic;
        _cluster = new ClusterRemembered(settings.Cluster.Enabled ? ClusterIds.Pending : "", 0, ForeignNodes.None);
        var file = new SentinelStateFile(_machine.Disk, settings.StateDirectory);
        _journal = new SentinelStateJournal(file, SentinelConfiguration.Identify(settings, file.Read(), _machine.Random), _machine.Workers, _log.AsLog());
        if (settings is { ConfigFile: { Length: > 0 } path, Membership: null })
        {
            _confFile = new SentinelConfFile(_machine.Disk, settings, path, _machine.Workers, _log.AsLog());
            _journal.Written = _confFile.Keep;
            _confFile.Keep(_journal.State);
        }
        _myId = _journal.State.MyId;
        _voters = SentinelConfiguration.Voters(settings);
        _unwatched = _voters is null ? null : new UnwatchedLeases(_myId, _voters);
        _scripts = new SentinelScripts(Self, OnEvent, _machine.Clock);
        var options = SentinelConfiguration.Options(settings.Sentinel, _journal.State, settings.HasShards);
        _identity = IdentityFor(options);
        _masters = new SentinelMasters(
            _myId, StartMonitor, Context.Stop, _journal, SentinelConfiguration.Master(settings.Sentinel.MasterDefaults), options, _scripts, OnOptions, _machine);
        if (settings.FoundShards is { } found)
            _places = new ClusterPlaces(settings, found, _masters, Context.GetMembership(), _log);
        _growth = new ClusterGrowth(settings, _masters, _places, _log);
        var users = new PortAccess(SentinelPortTable.Value, settings.Sentinel.Password, settings.Sentinel.UserLines, _machine.Random);
        _clients = new SentinelClients(_masters, Facts, shutdown, users, _machine.Clock);
        _peers = new SentinelPeers(_myId, Context.GetMembership());
        if (settings.HasShards && _voters is not null)
        {
            var agreement = new SlotAgreement(
                _myId, _voters, _journal.State.Slots ?? SlotMemory.Empty, [.. settings.Shards.Select(shard => shard.Name)], Now, NewSeed())
            {
                Witnesses = new DataWitnesses(),
            };
            _slots = new SentinelSlots(agreement, _journal, ScheduleWrite, _peers, Self, told => _node.Tell(told, Self), _machine.Clock, _log);
        }

        if (_slots is { } shards)
            _masters.Planner = () => [.. _growth.Explain(shards.View, Now), .. _places?.Explain(shards.View, Now) ?? []];
        ReceiveFromNode();
        ReceiveFromMonitors();
        ReceiveFromClients();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private long Now => _machine.Clock.SentinelMs();

    /// <summary>How to make one.</summary>
    /// <param name="machine">The machine of the actor system.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="tls">The certificates of its port and its links.</param>
    /// <param name="traffic">Counts the bytes of its sockets.</param>
    /// <param name="shutdown">Ends the process in order: what a client's SHUTDOWN does.</param>
    /// <exception cref="NodeStartException">The sentinel's memory cannot be read or written; better no sentinel than one that votes twice.</exception>
    public static Props Props(Machine machine, NodeSettings settings, TlsContext tls, TrafficCounters traffic, Action shutdown)
    {
        var file = new SentinelStateFile(machine.Disk, settings.StateDirectory);
        try
        {
            file.Write(SentinelConfiguration.Identify(settings, file.Read(), machine.Random));
        }
        catch (Exception problem) when (problem is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: the sentinel's state cannot be kept: {problem.Message}", problem);
        }
        return Akka.Actor.Props.Create(() => new SentinelActor(settings, tls, traffic, shutdown));
    }

    /// <summary>A monitor that fails is replaced, from what it had written down, and not restarted with what it had in memory.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(problem =>
    {
        _log.Error(problem, "The monitor of a master failed and is replaced");
        return Directive.Stop;
    });

    /// <summary>A sentinel that failed reads its memory again and goes on.</summary>
    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);
        Self.Tell(Listen.Instance, ActorRefs.NoSender);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _listeners?.Dispose();
        _clients.Close();
        // The next incarnation reads the file, and must not find a write under way.
        _journal.EndWrite();
        _confFile?.Write();
    }

    /// <summary>A process of another cluster gets no lease, and its votes do not count.</summary>
    protected override bool AroundReceive(Receive receive, object message) =>
        (message is NodeMessage or PeerMessage or LeaseMessage or SlotMessage && _cluster.Foreign.Has(Sender.Path.Address)) || base.AroundReceive(receive, message);

    private void ReceiveFromNode()
    {
        Receive<ClusterRemembered>(OnCluster);
        Receive<SlotMapRecalled>(OnMapRecalled);
        Receive<ShardsTold>(OnShardsRecalled);
        Receive<Listen>(_ => OnListen());
        Receive<NodeAnnouncement>(OnAnnouncement);
        Receive<DataNodeStatus>(OnStatus);
        Receive<ShardLoadTold>(OnLoad);
        Receive<LeaveAsked>(OnLeaveAsked);
        Receive<KeyspaceAtWork>(OnAtWork);
        Receive<PeerMessage>(OnPeerMessage);
        Receive<DescribeSentinel>(_ => Sender.Tell(new SentinelOverview(_clients.Describe([]), _masters.Monitors, _events.Events, _slots?.View.Map)));
        Receive<LeaseMessage>(OnLeaseMessage);
        Receive<SlotMessage>(OnSlots);
        Receive<SlotsDue>(_ => OnSlots(null));
        Receive<SlotChangeAsked>(asked => OnSlotChange(asked.Change));
        Receive<Terminated>(OnTerminated);
    }

    private void ReceiveFromMonitors()
    {
        Receive<PersistState>(OnPersist);
        Receive<WriteNow>(_ => OnWriteNow());
        Receive<WriteEnded>(_ => OnWriteEnded());
        Receive<TellPeer>(tell => _peers.Tell(tell.PeerId, tell.Message, Self));
        Receive<TellPeers>(tell => _peers.TellAll(tell.Message, Self));
        Receive<PublishEvent>(OnEvent);
        Receive<WriteLog>(line => Log(line.Level, line.Line));
        Receive<AnnounceMaster>(OnMaster);
        Receive<AnnounceHandover>(handover => _node.Tell(new MasterLeaves(handover.MasterName), Self));
        Receive<SummaryChanged>(OnSummary);
        Receive<RecordTimeline>(record => OnTimeline(record.Timeline));
        Receive<RunScript>(script => OnScripts(() => _scripts.Run(script)));
        Receive<ScriptEnded>(ended => OnScripts(() => _scripts.OnEnded(ended)));
        Receive<ScriptsDue>(_ => OnScripts(_scripts.Advance));
        Receive<CrashProcess>(_ => Environment.Exit(SimulatedCrashExitCode));
    }

    private void ReceiveFromClients()
    {
        Receive<Accepted>(accepted => OnAccepted(accepted));
        Receive<RequestsArrived>(_clients.OnRequests);
        Receive<ClientGone>(gone => _clients.Remove(gone.Connection));
        Receive<CommandAnswered>(_clients.OnAnswer);
    }

    private void OnListen()
    {
        try
        {
            var self = Self;
            var sentinel = _settings.Sentinel;
            _listeners = _machine.Network.Listen(sentinel.Host, sentinel.Port, sentinel.TlsPort, 511, _tls, socket => self.Tell(new Accepted(socket), ActorRefs.NoSender));
        }
        catch (PortException problem)
        {
            Sender.Tell(new Status.Failure(problem));
            return;
        }
        if (_identity.Address.Port == 0)
            _identity = _identity with { Address = _identity.Address with { Port = _listeners.EndPoints[0].Port } };
        Log(EventLevel.Notice, $"Sentinel ID is {_myId}");
        foreach (var master in SentinelConfiguration.WatchedAtStart(_settings, _journal.State))
            _masters.WatchDeclared(master);
        _listeners.Start();
        OnSlots(null);
        Sender.Tell(new Listening(_listeners.EndPoints[0]));
    }

    private IActorRef StartMonitor(MasterSettings master)
    {
        var (identity, timings, voters) = (_identity, _masters.Timings, _voters);
        var remembered = _journal.State.Find(master.Name) ?? SentinelConfiguration.Known(_settings.Sentinel, master.Name);
        // A master that was just added by SENTINEL MONITOR has an entry, but no vote was ever given for it here.
        var seed = NewSeed();
        var monitor = Context.ActorOf(
            MonitorActor.Props(() => new MasterMonitor(identity, master, timings, voters, remembered, Now, seed), _settings.Sentinel.TlsLinks ? _tls : null, _traffic, SlotMapVersion)
                .WithDispatcher(ActorSystemConfiguration.MonitorDispatcher),
            ChildName(master.Name));
        Context.Watch(monitor);
        foreach (var peer in _peers.Found)
            monitor.Tell(peer);
        return monitor;
    }

    private ulong NewSeed() => (ulong)_machine.Random.Next(int.MaxValue);

    /// <summary>Called by the monitors' threads.</summary>
    private long SlotMapVersion() => _slots?.AcceptedVersion ?? 0;

    /// <summary>Actor names allow less than names of masters do, and a removed one may still be stopping when its master is added again.</summary>
    private string ChildName(string masterName)
    {
        var name = Uri.EscapeDataString(masterName);
        return Context.Child(name).Equals(ActorRefs.Nobody) ? name : $"{name}-{_machine.Random.NextHex(32)}";
    }

    private void OnCluster(ClusterRemembered cluster)
    {
        _cluster = cluster;
        if (_identity.ClusterId != cluster.ClusterId)
            OnOptions(_masters.Options);
    }

    private void OnMapRecalled(SlotMapRecalled recalled)
    {
        _slots?.Hear(recalled);
        OnSlots(null);
    }

    private void OnAnnouncement(NodeAnnouncement announcement)
    {
        if (_slots is not null)
        {
            _slots.Hear(announcement, Sender, _cluster.ClusterId);
            foreach (var master in _growth.Hear(announcement, _slots.View))
                _slots.Learn(master);
            _places?.Hear(announcement, Sender, _slots, Now);
            ScheduleSlots(_slots);
        }

        if (_peers.Meet(announcement, Sender) is { } found)
            _masters.TellAll(found);
        // Whoever says hello learns who is master, in case he missed it; a node of a shard about that shard alone.
        foreach (var master in _masters.Announcements)
        {
            if (announcement.Knows is null || announcement.MasterName == master.MasterName)
                Sender.Tell(ToNode(master));
        }

        if (announcement.Knows is { } knows && _slots?.NewsFor(knows) is { } news)
            Sender.Tell(news);
    }

    private void OnStatus(DataNodeStatus status)
    {
        if (_slots is not null)
        {
            _growth.Hear(status, _slots.View, Now);
            _slots.Learn(status);
            _places?.Hear(status, _slots.View, Now);
        }

        var news = ToCore(status);
        _masters.TellAbout(news.Address, news.MasterAddress, new NodeStatusArrived(news));
    }

    /// <summary>A data node or router knows later failovers than this sentinel has told it of.</summary>
    private void OnShardsRecalled(ShardsTold told)
    {
        foreach (var shard in told.Shards)
            _masters.Find(shard.Name)?.Tell(new ConfigurationRecalled(new InstanceAddress(shard.Master.Host, shard.Master.Port), shard.Epoch));
    }

    private void OnAtWork(KeyspaceAtWork node)
    {
        var address = new InstanceAddress(node.Host, node.Port);
        _masters.TellAbout(address, master: null, new NodeAtWork(address, node.RunId, node.ForMs));
    }

    private void OnLoad(ShardLoadTold told)
    {
        if (_slots is { } slots && _growth.Hear(told.Load, slots.View, Now) is { } share)
            _node.Tell(share, Self);
    }

    private void OnLeaveAsked(LeaveAsked asked)
    {
        if (_slots is { } slots && _places?.Hear(asked, slots.View, Now) is { } verdict)
            Sender.Tell(new LeaveAnswered(verdict));
    }

    private void OnPeerMessage(PeerMessage message)
    {
        _peers.Heard(message.SenderId, Sender);
        _masters.Find(message.MasterName)?.Tell(message);
    }

    private void OnLeaseMessage(LeaseMessage message)
    {
        if (_masters.Find(message.MasterName) is { } monitor)
            monitor.Tell(new LeaseMessageArrived(message), Sender);
        else if (_listeners is not null && !IsOfNewShard(message) && _unwatched?.On(message, Now) is { } grant)
            Sender.Tell(grant);
    }

    /// <summary>A shard that has just come is watched in a moment. Only then can its master be told that nobody was answered by its quorum before.</summary>
    private bool IsOfNewShard(LeaseMessage message) => _slots is not null && message is LeaseRequest { Epoch: > 0 };

    private void OnTerminated(Terminated terminated)
    {
        if (_masters.Replace(terminated.ActorRef))
            return;
        _clients.OnMonitorGone(Uri.UnescapeDataString(terminated.ActorRef.Path.Name));
    }

    /// <summary>What several monitors want written goes to the disk together: the write comes behind the messages that are already waiting.</summary>
    private void OnPersist(PersistState persist)
    {
        var monitor = Sender;
        if (_masters.Find(persist.State.Name) is null)
            return;
        _journal.Change(_journal.State.With(persist.State), () => monitor.Tell(new StatePersisted(persist.Ticket)));
        ScheduleWrite();
    }

    private void ScheduleWrite()
    {
        if (_isWriteScheduled)
            return;
        _isWriteScheduled = true;
        Self.Tell(WriteNow.Instance);
    }

    private void OnSummary(SummaryChanged changed)
    {
        _masters.Update(changed.Summary);
        if (_growth.HasShard(changed.Summary.Name))
            _slots?.Learn(changed.Summary);
    }

    private void OnSlots(SlotMessage? message)
    {
        if (_slots is null)
            return;
        _slots.Step(message);
        ScheduleSlots(_slots);
    }

    private void OnSlotChange(SlotChange change)
    {
        if (_slots is null)
            return;
        _slots.Change(change);
        ScheduleSlots(_slots);
    }

    private void ScheduleSlots(SentinelSlots slots)
    {
        if (slots.NextDeadline == long.MaxValue)
            Timers.Cancel(nameof(SlotsDue));
        else
            Timers.StartSingleTimer(nameof(SlotsDue), SlotsDue.Instance, TimeSpan.FromMilliseconds(Math.Max(1, slots.NextDeadline - Now)));
    }

    private void OnWriteNow()
    {
        _isWriteScheduled = _journal.IsDirty;
        var self = Self;
        if (_journal.IsDirty)
            _journal.BeginWrite(() => self.Tell(WriteEnded.Instance, ActorRefs.NoSender));
    }

    private void OnWriteEnded()
    {
        if (_journal.EndWrite() is not { } problem)
        {
            OnWriteNow();
            return;
        }

        foreach (var monitor in _masters.Monitors)
            monitor.Tell(new StateNotPersisted(problem));
        Timers.StartSingleTimer(nameof(WriteNow), WriteNow.Instance, WriteRetryInterval);
    }

    private void OnScripts(Action act)
    {
        act();
        if (_scripts.NextDeadline == long.MaxValue)
            Timers.Cancel(nameof(ScriptsDue));
        else
            Timers.StartSingleTimer(
                nameof(ScriptsDue), ScriptsDue.Instance, TimeSpan.FromMilliseconds(Math.Max(1, _scripts.NextDeadline - Now)));
    }

    private void OnOptions(SentinelOptions options)
    {
        _identity = IdentityFor(options);
        _masters.TellAll(new IdentityChanged(_identity));
    }

    /// <summary>Who this sentinel is to others, and how it logs in at Redis Sentinels: with its own password, as Redis does, if no other is given.</summary>
    private SentinelIdentity IdentityFor(SentinelOptions options)
    {
        var sentinel = _settings.Sentinel;
        var port = options.AnnouncePort != 0 ? options.AnnouncePort
            : sentinel.ReachablePort != 0 ? sentinel.ReachablePort
            : _listeners?.EndPoints[0].Port ?? 0;
        var host = options.AnnounceIp.Length > 0 ? options.AnnounceIp : sentinel.ReachableHost;
        return new SentinelIdentity(_myId, new InstanceAddress(host, port))
        {
            ClusterId = _cluster.ClusterId,
            TellsAddresses = options is { ResolveHostnames: true, AnnounceHostnames: false },
            Credentials = options.SentinelPassword.Length > 0
                ? new SentinelCredentials(options.SentinelUser, options.SentinelPassword)
                : new SentinelCredentials("", sentinel.Password),
        };
    }

    private void OnEvent(PublishEvent happened)
    {
        Log(happened.Level, $"{happened.Channel} {happened.Message}");
        if (happened.Channel == "+tilt")
            _tiltSinceMs = Now;
        else if (happened.Channel == "-tilt")
            _tiltSinceMs = -1;
        if (happened.Level == EventLevel.Debug)
            return;
        _events.Add(_machine.Clock.UtcNow, happened.Channel, happened.Message);
        _clients.Publish(happened.Channel, happened.Message);
    }

    private void OnMaster(AnnounceMaster master)
    {
        _masters.Update(master);
        _node.Tell(ToNode(master), Self);
    }

    private void OnTimeline(FailoverTimeline timeline)
    {
        var to = timeline.To is { } address ? address.ToString() : "nobody";
        Log(
            EventLevel.Notice,
            $"Failover of {timeline.MasterName} in epoch {timeline.Epoch} from {timeline.From} to {to}: {timeline.Outcome}; ms: {timeline.Describe()}");
    }

    private void OnAccepted(Accepted accepted)
    {
        var connection = new SentinelClientConnection(accepted.Socket, _traffic, Self);
        _clients.Add(connection);
    }

    private SentinelFacts Facts(SentinelClients clients)
    {
        var processor = _machine.Process.MeasureUsage();
        return new SentinelFacts(
            _runId,
            _machine.Process.Identity.Id,
            _identity.Address.Port,
            (Now - _startedAtMs) / 1000,
            _machine.Process.Identity.Executable,
            clients.Count,
            clients.ConnectionsReceived,
            clients.RequestsReceived,
            _traffic.Received,
            _traffic.Sent,
            clients.ListenerCount,
            processor.SystemTime.TotalSeconds,
            processor.UserTime.TotalSeconds,
            _tiltSinceMs < 0 ? -1 : (Now - _tiltSinceMs) / 1000,
            _masters.SimulatedFailures,
            _scripts.RunningCount,
            _scripts.Jobs.Count)
        {
            ClusterId = _cluster.ClusterId,
        };
    }

    private void Log(EventLevel level, string line)
    {
        switch (level)
        {
            case EventLevel.Warning:
                _log.Warning("{0}", line);
                break;
            case EventLevel.Notice:
                _log.Info("{0}", line);
                break;
            default:
                _log.Debug("{0}", line);
                break;
        }
    }

    private static NodeStatus ToCore(DataNodeStatus status) => new(
        new InstanceAddress(status.Host, status.Port),
        status.RunId,
        status.IsMaster ? InstanceRole.Master : InstanceRole.Replica,
        status.MasterHost.Length > 0 ? new InstanceAddress(status.MasterHost, status.MasterPort) : null,
        status.LinkUp,
        0,
        status.Offset,
        status.Priority)
    {
        MayDiffer = status.MayDiffer,
        NodeTimeoutMs = status.NodeTimeoutMs,
        Quorum = QuorumReport.TryRead(status.Quorum),
    };

    private static MasterChanged ToNode(AnnounceMaster master) =>
        new(master.MasterName, master.Address.Host, master.Address.Port, master.ConfigEpoch);

    private sealed record Accepted(ConnectedSocket Socket);

    private sealed class SlotsDue
    {
        public static readonly SlotsDue Instance = new();
    }

    private sealed class ScriptsDue
    {
        public static readonly ScriptsDue Instance = new();
    }

    private sealed class WriteEnded
    {
        public static readonly WriteEnded Instance = new();
    }

    private sealed class WriteNow
    {
        public static readonly WriteNow Instance = new();
    }
}
