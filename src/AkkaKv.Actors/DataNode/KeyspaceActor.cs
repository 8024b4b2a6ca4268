using System.Globalization;
using Akka;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Durability;
using AkkaKv.Actors.Gateway;
using AkkaKv.Actors.Moves;
using AkkaKv.Actors.Node;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Actors.Saving;
using AkkaKv.Actors.Saving.Aof;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.DataNode;

/// <summary>
/// <c>/user/keyspace</c>: the only owner of the node's data. It executes batches of requests one at a time, on the thread that
/// brings them (its dispatcher runs inline), so nothing in the keyspace needs a lock.
/// </summary>
internal sealed class KeyspaceActor : UntypedActor, IWithTimers, ISavingHost, IReplicationListener
{
    private const long HandoverMaxMs = 2_000;

    /// <summary>What a frame between nodes can carry, with some room for the rest of it.</summary>
    private const int PublishedBytesMax = 7 * 1024 * 1024;

    private readonly Machine _machine = Context.GetMachine();
    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly NodeSettings _settings;
    private readonly Fence? _fence;
    private readonly Store _store;
    private readonly CommandEngine _engine;
    private readonly KeyspaceTurn _turn;
    private readonly TrafficCounters _traffic;
    private readonly ReplicationController _replication;
    private readonly ServerControl _server;
    private readonly RoleAgreement _role;
    private readonly NodePersistence _persistence;
    private readonly TlsParameters _tlsParameters;
    private readonly NodeAof _aof;
    private readonly WriteStreams _streams;
    private SlotMover? _mover;
    private GatheringTalk? _talk;
    private readonly Action<ClusterMembership> _joined;
    private readonly StartupLoad _startup;
    private readonly ActorSelection _node = Context.ActorSelection("/user/node");
    private readonly long _createdAtMs = Context.GetMachine().Clock.UnixMs();
    private bool _isStopped;
    private DataNodeStatus? _told;
    private bool _toldOfLeaving;
    private long _toldAt;
    private long _nodeTimeoutMs;
    private long? _handsOverUntilMs;

    /// <summary>Until when an end waits for replicas that do not have everything.</summary>
    private long? _waitsUntilMs;

    /// <summary>Creates the owner of an empty keyspace.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="inForce">What of them CONFIG SET can change, as it is now.</param>
    /// <param name="tls">The certificates of the node's port and links.</param>
    /// <param name="traffic">What passed the sockets of the node's clients.</param>
    /// <param name="desk">Serves clients while a script runs for long.</param>
    /// <param name="fence">The lease by which it writes as a master; null: it needs none.</param>
    /// <param name="shutdown">Ends the node: SHUTDOWN.</param>
    /// <param name="joined">The node is to start anew, as a part of a cluster that was put together by hand.</param>
    public KeyspaceActor(NodeSettings settings, ServerSettings inForce, TlsContext tls, TrafficCounters traffic, BusyDesk desk, Fence? fence, Action shutdown, Action<ClusterMembership> joined)
    {
        (_settings, _joined) = (settings, joined);
        _fence = fence;
        _tlsParameters = new TlsParameters(tls);
        _store = new Store(settings.Keyspace.Databases, settings.HasShards ? SharedHashSeed.Of(settings.Cluster) : _machine.Random.NextUInt64())
        {
            FreesElsewhere = memory => _machine.Workers.Run(memory.Dispose),
        };
        _replication = new ReplicationController(settings, tls, traffic, fence, new ReplicationContext(GetEngine, new ReplicationActors(Context), _machine, _log.AsLog()), this);
        var saving = new SavingContext(this, _machine, Self.AsMailbox(), _log.AsLog());
        _persistence = new NodePersistence(saving, settings.Persistence, settings.StateDirectory);
        _aof = new NodeAof(saving, settings.Persistence, settings.StateDirectory, new CommitGate(_machine.Clock, _replication.Quorum));
        _server = new ServerControl(_machine, settings.Gateway.ReachablePort, settings.ConfigFile ?? "", traffic, isNow => Stop(shutdown, isNow), ContinueSoon, ApplySetting, _persistence, _aof);
        _traffic = traffic;
        _streams = new WriteStreams(_replication, _aof);
        _engine = new CommandEngine(
            _store, inForce, _server, _replication, _streams, _machine.Random.NextUInt64());
        if (settings.HasShards)
            _engine.Cluster = StartingCluster.Of(settings, _machine.Clock.UnixMs());
        _server.Published = TellOtherNodes;
        _server.PlaceChosen = place => Context.ActorSelection("/user/place").Tell(place);
        _turn = new KeyspaceTurn(_engine, _aof.Commits, fence, _machine);
        _server.WhileBusy = () => desk.Serve(_turn);
        _server.Said = Say;
        _server.EndStream = _replication.EndStream;
        _server.GoOn = _replication.GoOn;
        var self = Self;
        if (fence is not null)
            fence.RightChanged += () => self.Tell(LookAtFence.Instance, ActorRefs.NoSender);
        _server.StartMigration = migration => MigrationTransfer.Begin(_machine, migration, traffic, self.AsMailbox(), _replication.OutgoingTls);
        _server.StartLateRequest = late => LateRequestTransfer.Begin(_machine, late, _replication.Upstream!, _replication.Credentials, _replication.OutgoingTls, self.AsMailbox());
        _server.SettingsEnd = () => _tlsParameters.Apply(_engine.Settings.Held);
        _role = new RoleAgreement(
            settings.Replication.MasterName,
            startsAsMaster: settings.Cluster.Enabled && settings.Replication.ReplicaOf is null && settings.Replication.RoleWait > TimeSpan.Zero,
            _machine.Clock.MonotonicMs + (long)settings.Replication.RoleWait.TotalMilliseconds);
        _startup = new StartupLoad(saving, _persistence, _aof, settings, _replication, OnStartupLoaded);
        _server.LoadAof = _startup.Reload;
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    CommandEngine ISavingHost.Engine => _engine;

    bool ISavingHost.AwaitsFsync => _replication.AwaitsFsync || _engine.AwaitsFsync;

    bool ISavingHost.HasQuorum => _replication.Quorum.IsOn;

    AofPlace? ISavingHost.GetPlace() => _replication.GetPlace();

    RdbReplicationFacts? ISavingHost.GetHistory() => _replication.GetHistory();

    bool IReplicationListener.OwesAnswers => _aof.Commits.OwesAnswers();

    /// <summary>How to make one; see the constructor. It belongs on the inline dispatcher.</summary>
    public static Props Props(
        NodeSettings settings, ServerSettings inForce, TlsContext tls, TrafficCounters traffic, BusyDesk desk, Fence? fence, Action shutdown, Action<ClusterMembership> joined) =>
        Akka.Actor.Props.Create(() => new KeyspaceActor(settings, inForce, tls, traffic, desk, fence, shutdown, joined));

    void IReplicationListener.StatusChanged() => TellStatus();

    void IReplicationListener.PromotedFrom(string host, int port) => _role.Promoted(host, port);

    void IReplicationListener.LeadershipEnded() => _aof.Commits.GiveUpQuorum();

    string? IReplicationListener.KeepAside(string reason) => OverwrittenData.Keep(_machine.Disk, _persistence, _aof, reason);

    void IReplicationListener.DataAdopted() => _aof.DataReplaced();

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _replication.Start();
        if (_engine.Cluster is { } cluster)
        {
            _server.Mover = _mover = new SlotMover(CreateMoveHost());
            _engine.Slots.KeepFilesAside = () => _persistence.KeepFilesAside("keys of other shards' slots are about to be removed", keepsAppending: true);
            var talk = _talk = CreateTalk(cluster);
            _server.Greeted = other => talk.Ask(other, cluster.Tell());
        }
        foreach (var (name, value) in _settings.Parameters)
            ApplySetting(name, value);
        _server.Rewrite = new ConfigurationRewrite(_machine.Disk, _settings, _engine).Rewrite;

        // In a cluster it is not known yet which keys belong to an import.
        _startup.Begin(dropExpired: !_replication.IsReplica && _engine.Cluster is null);
        ShowLoading();
        StartCron();
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _startup.Abandon();
        _aof.Dispose();
        _engine.Dispose();
        _store.Dispose();
    }

    /// <summary>
    /// A defect must not cost the data of everybody, as it would if the actor were started again: the error is logged with where it happened, the client whose request
    /// it was is disconnected, and the actor goes on.
    /// </summary>
    protected override void OnReceive(object message)
    {
        try
        {
            _aof.BeginTurn();
            _turn.Begin();
            _replication.BeginTurn();
            _streams.NowMs = _turn.NowMs;
            Perform(message);
            _engine.EndTurn(_turn.NowMs);
        }
        catch (Exception e)
        {
            Report(e, message);
        }

        try
        {
            _replication.EndTurn(_turn.NowMs);
            if (_replication.Quorum.IsOn)
                _aof.Commits.Look();
            _aof.EndTurn(_replication.Offset);
            _replication.SetKept(_aof.Kept);
            _replication.SetFsynced(_aof.IsEnabled ? _aof.FsyncedReplicationOffset : null);
            _turn.End();
        }
        catch (Exception e)
        {
            Report(e, message);
        }
    }

    private CommandEngine GetEngine() => _engine;

    private void Report(Exception e, object message)
    {
        if (message is ClientConnection client)
        {
            _log.Error(e, "A request failed inside the server; its client is disconnected");
            client.Close();
        }
        else
        {
            _log.Error(e, "A defect inside the server, at {0}; the data stay", message.GetType().Name);
        }
    }

    private void Perform(object message)
    {
        switch (message)
        {
            case ClientConnection { IsReplica: false } when _isStopped:
                // What it would be answered might be on no disk any more. Replicas go on confirming what they have.
                break;
            case IKeyspaceWork work:
                work.Execute(_turn);
                break;
            case Cron when _isStopped:
                // What is saved stays as it is: nothing expires any more.
                _replication.Cron();
                OnCron();
                break;
            case Cron:
                _engine.Cron(_turn.NowMs);
                _turn.Lagging.Cron(_turn);
                _replication.Cron();
                _mover?.Cron();
                _talk?.Cron(_turn.NowMs);
                _aof.Cron(_turn.NowMs);
                _persistence.Cron();
                OnCron();
                break;
            case Continue:
                _engine.ContinueWork(_turn.NowMs);
                break;
            case MasterHeard heard:
                OnMasterHeard(heard);
                break;
            case ClusterView view:
                OnShards(view);
                break;
            case MessagePublished published:
                OnPublished(published);
                break;
            case ShareAsked asked:
                _mover?.GiveAway(asked.Share, asked.Version);
                break;
            case QuorumNodesTold told when !_replication.IsReplica && told.ShardName == _settings.Replication.MasterName:
                if (_replication.Quorum.Declare(told.Nodes) is { } problem)
                    _log.Warning("The sentinels want other nodes to count in the quorum, {0}: {1}", told.Nodes, problem);
                break;
            case QuorumNodesTold:
                break;
            case GiveUpPlace give:
                // A replica that does not count in its shard's quorum has nothing that others lack.
                var isSurplus = _replication.Quorum.Report is { Members.Count: > 0 } report && !report.Members.Contains(report.Name);
                Sender.Tell(new PlaceGivenUp(_engine.Slots.TryGiveUpPlace(give.IsWanted || isSurplus)));
                break;
            case LookAtFence:
                // Every turn begins with that.
                break;
            case AwaitData:
                var asker = Sender;
                _startup.Await(failure => asker.Tell(failure is null ? Done.Instance : new Status.Failure(failure)));
                break;
            case HasSuccessor:
                Sender.Tell(!_isStopped && _replication.HasSuccessor);
                break;
            case PrepareStop stop when (_replication.IsFailingOver || _engine.AwaitsSuccessor) && _machine.Clock.MonotonicMs < (_handsOverUntilMs ??= _machine.Clock.MonotonicMs + HandoverMaxMs):
                // Its successor has yet to hear that it is one, or to answer the last clients.
                PrepareStopSoon(stop);
                break;
            case PrepareStop stop when _startup.Facts is not null:
                // Whoever has the directory next must find nobody at work in it.
                _startup.Abandon();
                PrepareStopSoon(stop);
                break;
            case PrepareStop { IsForGood: false } stop when _aof is { IsWritingBase: true }:
                // Until the append-only file begins with all data, the next start would find what was before.
                PrepareStopSoon(stop);
                break;
            case PrepareStop stop:
                OnPrepareStop(stop);
                break;
            case StopAnswer answer:
                AnswerWithReplicas(answer);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnCron()
    {
        if (_role.GiveUpWaiting(_machine.Clock.MonotonicMs))
        {
            _log.Warning("No sentinel has said who is master: this node serves as the master that its configuration makes it");
            _replication.ConfirmMaster();
        }

        ShowLoading();
        TellStatus();
    }

    /// <summary>Clients are answered LOADING while the data are loaded, and while it is not known who is master.</summary>
    private void ShowLoading() => _server.Loading = _startup.Facts ?? (_role.IsPending ? new LoadingFacts(_createdAtMs, 0, 0) : null);

    private void OnStartupLoaded()
    {
        if (!_role.IsPending)
            _replication.ConfirmMaster();
        ShowLoading();
    }

    private void Stop(Action shutdown, bool isNow)
    {
        if (isNow)
            _waitsUntilMs = 0;
        _isStopped = true;
        shutdown();
    }

    private void PrepareStopSoon(PrepareStop stop) => Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(5), Self, stop, Sender);

    private void OnPrepareStop(PrepareStop stop)
    {
        var signal = stop.IsForGood ? null : ShutdownOnSignal.Of(_engine.Settings, stop.IsInterrupt);
        var isForGood = signal is not { Force: false };
        // Whoever asks again does not want to wait.
        if (signal is { Now: true } || (stop.IsForGood && _waitsUntilMs is not null))
            _waitsUntilMs = 0;
        _replication.EndStream();
        string? unsaved = null;
        if (!_isStopped && _aof.FlushAtEnd() is { } fileError)
            unsaved = $"the append-only file does not have everything: {fileError}";
        if (!_isStopped && (unsaved is null || isForGood) && _persistence.SaveAtEnd(signal?.Save) is { } error)
            unsaved = $"the data cannot be saved: {error}";
        if (unsaved is not null && signal is { Force: true })
        {
            _log.Warning("The node ends as it was told to, though {0}", unsaved);
            unsaved = null;
        }

        if (unsaved is null)
            _replication.Ended();
        if (unsaved is null || isForGood)
        {
            _isStopped = true;
            _replication.GiveLeaseBack();
        }
        else
        {
            _waitsUntilMs = null;
            _replication.GoOn();
        }

        AnswerWithReplicas(new StopAnswer(unsaved));
    }

    /// <summary>As in Redis (<c>shutdown-timeout</c>), a master that ends waits for its replicas: one of them is the next master, and is to have every write that was answered.</summary>
    private void AnswerWithReplicas(StopAnswer answer)
    {
        if (_isStopped && _replication.LeavesBehind)
        {
            _waitsUntilMs ??= _machine.Clock.MonotonicMs + (1000 * long.Parse(_engine.Settings.Held["shutdown-timeout"], CultureInfo.InvariantCulture));
            if (_machine.Clock.MonotonicMs < _waitsUntilMs)
            {
                Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(5), Self, answer, Sender);
                return;
            }

            _log.Warning("The node ends before all of its replicas have everything");
        }

        Sender.Tell(answer);
    }

    private void OnMasterHeard(MasterHeard heard)
    {
        // It will be told again when its data are there.
        if (heard.IsSelf && _replication.IsReplica && _startup.Facts is not null)
            return;
        var verdict = _role.Hear(heard.Change, heard.IsSelf, _replication.IsReplica);
        if (verdict == RoleVerdict.Stay)
            return;
        ShowLoading();
        if (verdict == RoleVerdict.ServeAsMaster)
        {
            _replication.ConfirmMaster();
            _log.Info("The sentinels confirm this node as the master, epoch {0}", heard.Change.ConfigEpoch);
            return;
        }
        if (verdict == RoleVerdict.TakeRole)
        {
            _log.Info("The sentinels name this node as the master, epoch {0}: it was made one since its configuration was written", heard.Change.ConfigEpoch);
            _replication.ReplicaOf(null, 0);
            return;
        }
        _log.Info("The sentinels name {0} as the master, epoch {1}: this node follows it", new HostPort(heard.Change.Host, heard.Change.Port), heard.Change.ConfigEpoch);
        _replication.ReplicaOf(heard.Change.Host, heard.Change.Port);
    }

    private void OnShards(ClusterView view)
    {
        var isNewMap = view.Map is { } map && map.Version > (_engine.Cluster?.View.Map?.Version ?? 0);
        if (isNewMap && _fence is not null)
        {
            // Before requests go on that have waited for it.
            _fence.SlotMapKnown = view.Map!.Version;
            Self.Tell(LookAtFence.Instance, ActorRefs.NoSender);
        }

        _engine.Slots.Learn(view, _engine.Server.TimestampNanoseconds / 1_000_000, _turn.NowMs);
        _mover?.ShardsChanged(isNewMap);
    }

    private GatheringTalk CreateTalk(ClusterState cluster) => new(_machine, cluster, Self.AsMailbox(), _log.AsLog())
    {
        Tls = () => _replication.OutgoingTls,
        Credentials = () => _replication.Credentials,
        Begin = _joined,
    };

    private MoveHost CreateMoveHost() => new()
    {
        Engine = _engine,
        Machine = _machine,
        Keyspace = Self.AsMailbox(),
        Log = _log.AsLog(),
        Traffic = _traffic,
        Streams = _streams,
        Quorum = _replication.Quorum,
        Tls = () => _replication.OutgoingTls,
        Credentials = () => _replication.Credentials,
        Ask = (change, attempt) => _node.Tell(new SlotChangeAsked(change, attempt), Self),
        TellLoad = load => _node.Tell(new ShardLoadTold(load), Self),
    };

    /// <summary>Clients of routers listen at one node of each shard, so each shard's own messages are for them.</summary>
    private void OnPublished(MessagePublished message)
    {
        if (message.ShardName == _settings.Replication.MasterName)
            _engine.PubSub.Publish(message.Channel, message.Payload);
        else
            _engine.PubSub.PublishFromElsewhere(message.Channel, message.Payload);
    }

    private void TellOtherNodes(byte[] channel, byte[] payload)
    {
        if (payload.Length + channel.Length <= PublishedBytesMax)
            _node.Tell(new MessagePublished(channel, payload, _settings.Replication.MasterName, _replication.IsReplica), Self);
        else
            _log.Warning("A message of {0} bytes is too long for the nodes of other shards; their listeners do not get it", payload.Length);
    }

    /// <summary>
    /// Tells the sentinels, by way of the node's voice, what has changed, the offset among it, so that they choose by live offsets; and
    /// what has not changed every now and then, because messages may be lost.
    /// </summary>
    private void TellStatus()
    {
        if (!_settings.Cluster.Enabled)
            return;
        // Routers keep what comes now for its successor. Where a sentinel has asked for it they know already.
        if (_replication.IsFailingOver && !_toldOfLeaving)
            _node.Tell(new MasterLeaves(_settings.Replication.MasterName), Self);
        _toldOfLeaving = _replication.IsFailingOver;
        var facts = _replication.GetFacts();
        var status = new DataNodeStatus(
            _settings.Gateway.ReachableHost,
            _settings.Gateway.ReachablePort,
            _server.Facts.RunId,
            IsMaster: facts.Master is null,
            facts.Master?.Host ?? "",
            facts.Master?.Port ?? 0,
            LinkUp: _replication.IsMasterLinkUp,
            facts.Offset,
            _engine.Settings.PromotionPriority(_engine.Cluster is not null))
        {
            MayDiffer = _replication.MayDiffer,
            Quorum = _replication.Quorum.Report?.ToString() ?? "",
            Hostname = _engine.Settings.Held["cluster-announce-hostname"],
            NodeTimeoutMs = _nodeTimeoutMs,
        };
        var now = _machine.Clock.MonotonicMs;
        if (status == _told && now - _toldAt < NodeAnnouncer.RepeatInterval.TotalMilliseconds)
            return;
        _told = status;
        _toldAt = now;
        _node.Tell(status, Self);
    }

    private void Say(int level, string message)
    {
        switch (level)
        {
            case 0 or 1:
                _log.Debug("{0}", message);
                break;
            case 2:
                _log.Info("{0}", message);
                break;
            default:
                _log.Warning("{0}", message);
                break;
        }
    }

    /// <summary>A parameter was changed by CONFIG SET: what it means outside of the engine. Returns why it cannot be, or null.</summary>
    private string? ApplySetting(string name, string value)
    {
        if (_tlsParameters.Touch(name))
            return null;
        switch (name)
        {
            case "client-output-buffer-limit":
                _turn.Limits.Read(_engine.Settings);
                _turn.Lagging.AddAll(_turn);
                _replication.ApplyOutputLimit(ClientOutputLimits.Of(_engine.Settings, "slave"));
                return null;
            case "cluster-node-timeout" when _settings.HasShards:
                _nodeTimeoutMs = long.Parse(value, CultureInfo.InvariantCulture);
                return null;
            case "hz":
                StartCron();
                return null;
            case "loglevel":
                // What is not logged is not even made: the log itself takes everything.
                Context.System.EventStream.SetLogLevel(value switch { "debug" or "verbose" => LogLevel.DebugLevel, "notice" => LogLevel.InfoLevel, _ => LogLevel.WarningLevel });
                Context.ActorSelection("/user/log-level").Tell(Context.System.EventStream.LogLevel);
                return null;
            default:
                return _aof.TryApply(name, value, out var error) ? error : _persistence.ApplySetting(name, value) ?? _replication.ApplySetting(name, value);
        }
    }

    private void StartCron() => Timers.StartPeriodicTimer(nameof(Cron), Cron.Instance, TimeSpan.FromSeconds(1.0 / _engine.Settings.Hz));

    /// <summary>The engine has work left over; what is in the mailbox already goes first.</summary>
    private void ContinueSoon() => Self.Tell(Continue.Instance, ActorRefs.NoSender);

    private sealed class LookAtFence
    {
        public static readonly LookAtFence Instance = new();
    }

    private sealed class Continue
    {
        public static readonly Continue Instance = new();
    }

    private sealed class Cron
    {
        public static readonly Cron Instance = new();
    }
}
