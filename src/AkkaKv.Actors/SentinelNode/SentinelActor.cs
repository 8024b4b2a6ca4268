using System.Net;
using Akka.Actor;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Operations;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Catalog;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Routers;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>
/// <c>/user/sentinel</c>: builds a sentinel from its parts, and delivers to them the messages of other nodes, of its monitors and of its clients.
/// </summary>
internal sealed class SentinelActor : LightweightReceiveActor, IWithTimers
{
    /// <summary>Redis's exit code for a crash asked for by SENTINEL SIMULATE-FAILURE.</summary>
    private const int SimulatedCrashExitCode = 99;

    private readonly ILog _log = Context.GetActorLog().AsLog();
    private readonly IMembership _membership = Context.GetMembership();
    private readonly NodeSettings _settings;
    private readonly SentinelStateJournal _journal;
    private readonly SentinelJournalWriteScheduler _writer;
    private readonly SentinelIdentityAndSettings _profile;
    private readonly SentinelPeers _peers;
    private readonly WatchedMasters _masters;
    private readonly SentinelShardCoordinator? _shards;
    private readonly SentinelFeatureLevel _level;
    private readonly SentinelCatalog? _catalog;
    private readonly SentinelEvents _events;
    private readonly SentinelClients _clients;
    private readonly SentinelPort _port;
    private readonly SentinelViewBuilder _description;
    private readonly SentinelPasswordFiles _passwordFiles;
    private readonly VoterSeat? _seat;
    private readonly SentinelRoster? _roster;

    /// <summary>The actor that other nodes know as this sentinel: this one, or its <see cref="MachineActor"/>.</summary>
    private readonly IActorRef _face;
    private NodesOfOtherClusters _foreign = NodesOfOtherClusters.None;

    /// <summary>Creates a sentinel that opens its port and starts monitoring when it receives <see cref="OpenPortsRequest"/>.</summary>
    /// <remarks>A <see cref="MachineActor"/> passes the seat, and the port that it keeps open between the seats.</remarks>
    /// <exception cref="FormatException">The sentinel's state file is damaged.</exception>
    public SentinelActor(NodeSettings settings, TlsContext tls, TrafficCounters traffic, Action shutdown, VoterSeat? seat, SentinelPort? port)
    {
        var machine = Context.GetMachine();
        var turns = new ActorWorkScheduler(Self, Timers);
        var ownNode = Context.ActorSelection("/user/node").AsMailbox(Self);
        (_settings, _seat, _face) = (settings, seat, seat is null ? Self : Context.Parent);
        var links = new ActorClusterLinks(Context, _face);
        _journal = SentinelStateJournal.Open(settings, machine, _log);
        _profile = new SentinelIdentityAndSettings(settings, _journal.State);
        _peers = new SentinelPeers(_profile.MyId, links);
        _masters = new WatchedMasters(
            _profile, _peers, _journal,
            new MonitorActors(Context, settings.Sentinel.TlsLinks ? tls : null, settings.Cluster.Secret, traffic, SlotMapVersion), machine);
        _writer = new SentinelJournalWriteScheduler(_journal, turns, problem => _masters.TellAll(new StateNotPersisted(problem)));
        if (SentinelConfiguration.CreateConsensus(settings, _profile, _journal.State, machine) is { } agreement)
        {
            var slots = new SentinelSlotMapCoordinator(agreement, _journal, _writer, _peers, ownNode, machine.Clock, _log);
            _shards = new SentinelShardCoordinator(
                settings, _profile, _masters, slots, new ActorClusterLinks(Context, ActorRefs.NoSender), turns, machine.Clock, _log);
        }

        _catalog = settings.Cluster.Enabled ? new SentinelCatalog(settings, _profile, _peers, _shards, turns, machine, _log) : null;
        _roster = seat is null ? null : TakeSeat(seat, links, turns, machine);
        _level = new SentinelFeatureLevel(settings, _profile, _masters, _shards, _journal, _writer, _catalog, ownNode, machine.Clock);
        _port = port ?? new SentinelPort(settings, Self.AsMailbox(), tls, traffic, machine, _log);
        _events = _port.Events;
        var scripts = new SentinelScriptRunner(Self, turns, OnEvent, machine.Clock);
        var directory = new SentinelGlobalState(_profile, _masters, _journal, scripts, _shards, _level, machine) { Roster = _roster };
        var statistics = new SentinelStatistics(_profile, directory, scripts, _port, traffic, machine);
        _passwordFiles = new SentinelPasswordFiles(_profile, _masters, _journal, turns, _log);
        _passwordFiles.Start(settings, _port.Users);
        _clients = new SentinelClients(_masters, directory, statistics, shutdown, _port.Users, machine.Clock)
        {
            Status = StatusCollector.Of(Context),
            Router = _port.Router,
            TryPort = (port, then) => _port.Try(port, isOpen => turns.Post(() => then(isOpen))),
        };
        _description = new SentinelViewBuilder(settings, _profile, _shards, _level, _catalog, _journal) { Roster = _roster };
        var reports = new NodeReportRouter(_masters, _peers, _shards, ownNode);

        Receive<ActorWorkScheduler.ScheduledActorWork>(turns.Run);
        ReceiveFromNodes(reports, new SentinelLeases(_profile, _masters, _shards is not null, machine.Clock));
        ReceiveFromMonitors(reports, scripts);
        ReceiveFromClients();
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private IMailbox ReplyTo => _membership.At(Sender).AsMailbox(_face);

    /// <summary>The Akka props that create a <see cref="SentinelActor"/>.</summary>
    /// <param name="machine">The clock, disk and network on which the sentinel runs.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="tls">The TLS certificates of the sentinel's port and of its outgoing connections.</param>
    /// <param name="traffic">Counts the bytes on the sentinel's sockets.</param>
    /// <param name="shutdown">Shuts the process down cleanly, for a client's SHUTDOWN.</param>
    /// <exception cref="NodeStartException">The sentinel's state cannot be read or written. It must not start, because it could vote twice.</exception>
    public static Props Props(MachineServices machine, NodeSettings settings, TlsContext tls, TrafficCounters traffic, Action shutdown)
    {
        var file = new SentinelStateFile(machine.Disk, settings.StateDirectory);
        try
        {
            file.Write(SentinelConfiguration.Identify(settings, file.Read(), machine.Random));
        }
        catch (FormatException problem)
        {
            throw new NodeStartException($"akkakv.data-dir: {problem.Message}", problem);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: the sentinel's state cannot be read or written: {problem.Message}", problem);
        }

        return Akka.Actor.Props.Create(() => new SentinelActor(settings, tls, traffic, shutdown, null, null))
            .WithDispatcher(ActorSystemConfiguration.SentinelDispatcher);
    }

    /// <summary>
    /// A failed monitor is replaced by one built from the sentinel's saved state, because an Akka restart would reuse the state that the monitor was first
    /// created with.
    /// </summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(problem =>
    {
        _log.Error(problem, "The monitor of a master failed and is replaced. Please report this internal error as a bug");
        return Directive.Stop;
    });

    /// <summary>A crash may have left a client's request half done, so the clients are disconnected.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
        _port.Close();
        base.PreRestart(reason, message);
    }

    /// <summary>After a crash restarts the sentinel actor, it reloads its state file and reopens its client port.</summary>
    protected override void PostRestart(Exception reason)
    {
        base.PostRestart(reason);
        Self.Tell(OpenPortsRequest.Instance, ActorRefs.NoSender);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _passwordFiles.Dispose();
        if (_seat is null)
        {
            _port.Close();
        }

        _journal.Close();
        _catalog?.Close();
    }

    /// <summary>Ignores messages from processes that belong to another cluster, so that they get no lease and their votes do not count.</summary>
    protected override bool AroundReceive(Receive receive, object message) =>
        (message is NodeMessage or PeerMessage or LeaseMessage or ConsensusMessage<SlotMap> && _foreign.Has(Sender.GetNode()))
        || base.AroundReceive(receive, message);

    private SentinelRoster TakeSeat(VoterSeat seat, ActorClusterLinks links, ActorWorkScheduler turns, MachineServices machine)
    {
        foreach (var (address, id) in seat.Voters)
        {
            _peers.RecordMailbox(id, links.At(address, ActorNames.Sentinel));
        }

        _catalog?.Generation = seat.Generation;
        _catalog?.RosterChosen += chosen => _face.Tell(chosen);
        var roster = new SentinelRoster(seat, _catalog, _shards, links, turns, machine);
        Receive<MachineHello>(roster.OnHello);
        Receive<Roster>(roster.Learn);
        return roster;
    }

    private void ReceiveFromNodes(NodeReportRouter reports, SentinelLeases leases)
    {
        Receive<LeaseMessage>(message =>
        {
            var master = _seat?.ForGrants(ReplyTo) ?? ReplyTo;
            leases.OnMessage(message, _catalog?.ForGrants(master) ?? master);
        });
        Receive<PeerMessage>(OnPeerMessage);
        Receive<NodeAnnouncement>(announcement =>
        {
            _description.OnAnnouncement(announcement);

            // A node gets the catalog before the master or slot map with which it could serve.
            _catalog?.Handle(announcement, Sender.GetNode(), ReplyTo);
            reports.OnAnnouncement(announcement, Sender.GetNode(), ReplyTo);
            _level.OnAnnouncement(announcement, Sender.GetNode());
        });
        Receive<CatalogMessage>(message => _catalog?.Handle(message.Body, Sender.GetNode(), ReplyTo));
        Receive<DataNodeStatus>(reports.OnStatus);
        Receive<ShardLayoutUpdate>(reports.OnNewerShardLayout);
        Receive<ShardLoadReport>(reports.OnLoad);
        Receive<BusyNodeHeartbeat>(reports.OnBusy);
        Receive<ShutdownPermissionRequest>(OnLeaveAsked);
        Receive<ConsensusMessage<SlotMap>>(message => _shards?.Step(message));
        Receive<SlotMapResponse>(recalled => _shards?.Handle(recalled));
        Receive<SlotChangeRequest>(asked => _shards?.Handle(asked));
        Receive<ClusterRecordUpdate>(OnCluster);
        Receive<OpenPortsRequest>(_ => OnListen());
        Receive<DescribeSentinel>(_ => Sender.Tell(
            new SentinelOverview(_clients.Describe([]), [.. _masters.Monitors.Select(MonitorActors.ActorOf)], _events.Latest, _shards?.Slots.View.Map,
                _description.Describe())));
    }

    private void ReceiveFromMonitors(NodeReportRouter reports, SentinelScriptRunner scripts)
    {
        Receive<PersistMonitorState>(OnPersist);
        Receive<SendToPeerSentinel>(tell => _peers.Tell(tell.PeerId, tell.Message));
        Receive<BroadcastToSentinels>(tell => _peers.TellAll(tell.Message));
        Receive<PublishEvent>(OnEvent);
        Receive<WriteLog>(line => _events.Log(line.Level, line.Line));
        Receive<RecordFailoverTimeline>(record => _events.Log(record.Timeline));
        Receive<AnnounceMaster>(reports.OnMaster);
        Receive<AnnounceHandover>(reports.OnHandover);
        Receive<MasterSummaryChanged>(reports.OnSummary);
        Receive<RunUserScript>(scripts.Run);
        Receive<ScriptEnded>(scripts.OnEnded);
        Receive<CrashProcess>(_ => Context.GetMachine().Process.Exit(SimulatedCrashExitCode));
        Receive<Terminated>(terminated => _clients.OnMonitorGone(MonitorActors.MailboxOf(terminated.ActorRef)));
    }

    private void ReceiveFromClients()
    {
        Receive<ClientAccepted>(accepted => _clients.Add(_port.Connect(accepted)));
        Receive<RequestsArrived>(_clients.OnRequests);
        Receive<ClientDisconnected>(gone => _clients.Remove(gone.Connection));
        Receive<MonitorCommandReply>(_clients.OnAnswer);
        Receive<NamedRouter>(router =>
        {
            if (_port.Router.Take(router) is { } switched)
            {
                OnEvent(switched);
            }
        });
    }

    private long SlotMapVersion(string shard) => _shards?.Slots.Fence.VersionFor(shard) ?? 0;

    private void OnListen()
    {
        IPEndPoint endPoint;
        try
        {
            endPoint = _port.Open();
        }
        catch (PortOpenFailedException problem)
        {
            Sender.Tell(new Status.Failure(problem));
            return;
        }
        _profile.ListeningPort = endPoint.Port;
        _log.Info("Sentinel ID is {0}", _profile.MyId);
        foreach (var master in SentinelConfiguration.WatchedAtStart(_settings, _journal.State))
        {
            _masters.WatchDeclared(master, _seat is { HasTakenOver: true } ? _seat.Leases.RemainingMs : null);
        }

        _port.Serve(_clients);
        _shards?.Step(null);
        Sender.Tell(new PortsOpened(endPoint));
    }

    private void OnCluster(ClusterRecordUpdate cluster)
    {
        _foreign = cluster.Foreign;
        if ((_profile.ClusterId, _profile.FeatureLevel) != (cluster.ClusterId, cluster.FeatureLevel))
        {
            (_profile.ClusterId, _profile.FeatureLevel) = (cluster.ClusterId, cluster.FeatureLevel);
            _masters.TellAll(new SentinelIdentityChanged(_profile.Identity));
        }

        _level.Vote();
    }

    private void OnPeerMessage(PeerMessage message)
    {
        _peers.RecordMailbox(message.SenderId, ReplyTo);
        _masters.Find(message.MasterName)?.Post(message);
    }

    private void OnLeaveAsked(ShutdownPermissionRequest asked)
    {
        if (_shards?.Handle(asked) is { } answer)
        {
            ReplyTo.Post(answer);
        }
    }

    private void OnPersist(PersistMonitorState persist)
    {
        var monitor = Sender;
        if (_masters.Find(persist.State.Name) is null)
        {
            return;
        }

        _journal.Change(_journal.State.With(persist.State), () => monitor.Tell(new StatePersisted(persist.Ticket)));
        _writer.Schedule();
    }

    private void OnEvent(PublishEvent happened)
    {
        if (_events.Record(happened))
        {
            _clients.Publish(happened.Channel, happened.Message);
        }
    }
}
