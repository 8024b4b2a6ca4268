using System.Net.Sockets;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Machines;
using AkkaKv.Definitions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Routes;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Router.Host;

/// <summary>
/// Accepts a router's client connections, and passes the masters' addresses to the router's per-thread event loops. Its public members run on the router's
/// actor.
/// </summary>
/// <remarks>
/// A router that shares its process with a data node becomes unready at SIGTERM, but keeps its clients until that node has handed over and saved its data. It
/// then waits for them for a second at most.
/// </remarks>
internal sealed class RouterCore
{
    private readonly RouterSettings _settings;
    private readonly RouterPorts _ports;
    private readonly IMailbox _self;
    private readonly ILog _log;
    private readonly RouterContext _context;
    private readonly RouterLoopHost[] _loops;
    private readonly RouterSharedState _common;
    private readonly MasterTracker _masterTracker = new();
    private readonly RouterAvailability? _availability;
    private IMailbox? _machine;
    private ClusterView _shards = ClusterView.Unknown;
    private int _featureLevel = FeatureLevels.Initial;
    private int _clientCount;
    private uint _accepted;

    /// <summary>Creates a router whose ports are still closed.</summary>
    /// <param name="settings">The router's settings.</param>
    /// <param name="tls">The TLS certificates for the router's client port.</param>
    /// <param name="linkTls">The TLS certificates for its outgoing connections.</param>
    /// <param name="hasShards">Whether several masters share the keys.</param>
    /// <param name="secret">The cluster's secret; empty if it has none.</param>
    /// <param name="machine">The router's clock and network.</param>
    /// <param name="self">The router's actor, which receives <see cref="StartOnDemandTimer"/> and <see cref="MasterAddressComparisonResult"/>.</param>
    /// <param name="log">The router's log.</param>
    /// <param name="status">Provides the cluster's status for operators.</param>
    public RouterCore(
        RouterSettings settings, TlsContext tls, TlsContext linkTls, bool hasShards, RotatingSecret secret, MachineServices machine, IMailbox self, ILog log,
        IClusterStatusSource? status)
    {
        (_settings, HasShards, _self, _log) = (settings, hasShards, self, log);
        _ports = new RouterPorts(settings, tls, machine.Network, Accept, log);
        _availability = settings.AdvertisedAddress is { } address ? new RouterAvailability(address, _ports, machine.Clock) : null;
        var routes = new MasterRoutes(machine, log, () => LinkTls, () => secret.Value);
        routes.Changed += OnRouteChanged;
        _context = new RouterContext(machine, self, settings.TlsLinks ? linkTls : null, log, routes);
        var limits = new RouterLimits
        {
            ParkTimeoutMs = (long)settings.ParkTimeout.TotalMilliseconds,
            SplitsMultiKey = settings.SplitsMultiKey,
            ParkBytesMax = settings.ParkBytes,
            ClientBytesMax = settings.ClientBytes,
            TotalBytesMax = settings.MaxBytes,
            MemoryBudget = settings.MemoryBudget,
        };
        var common = _common = new RouterSharedState(limits, secret) { Status = status, AdvertisedAddress = settings.AdvertisedAddress };
        _loops = [.. Enumerable.Range(0, machine.Network.SocketThreads).Select(thread => new RouterLoopHost(_context, common, hasShards, thread))];
    }

    /// <summary>
    /// The sentinels that the router asks for the master's address. Empty in a sharded cluster, where the router learns the masters from the cluster instead.
    /// </summary>
    public IEnumerable<HostPort> Sentinels => HasShards ? [] : _settings.Sentinels;

    /// <summary>The certificates for connections to sentinels and masters; null: without TLS.</summary>
    public TlsContext? LinkTls => _context.LinkTls;

    private bool HasShards { get; }

    /// <summary>Opens the router's client ports.</summary>
    /// <exception cref="PortOpenFailedException">A port cannot be opened.</exception>
    public PortsOpened Open()
    {
        var endPoints = _ports.Open();
        foreach (var endPoint in endPoints)
        {
            _log.Info("Router for {0} listens on {1}", HasShards ? "all shards" : _settings.MasterName, endPoint);
        }

        return new PortsOpened(endPoints[0]);
    }

    /// <summary>
    /// Closes the ports, and each client's connection when its requests are answered. Calls back on the actor when no client is left, or after
    /// <c>drain-timeout</c>.
    /// </summary>
    public void Drain(Action done)
    {
        _ports.Close();
        _machine?.Post(_availability!.State);
        OnEachLoop(loop => loop.Drain());
        CloseOperators();
        var (clock, isDone) = (_context.Machine.Clock, false);
        var deadlineMs = clock.MonotonicMs + (long)_settings.DrainTimeout.TotalMilliseconds;
        new OnDemandTimer(_self, RouterLimits.TickInterval, IsWaiting).Request();

        bool IsWaiting()
        {
            foreach (var host in _loops)
            {
                host.Run(host.Lingering.CloseDelivered);
            }

            if (!isDone && (clock.MonotonicMs >= deadlineMs
                || (Volatile.Read(ref _clientCount) == 0 && _loops.All(host => host.Ask(() => host.Loop.ClientCount) == 0))))
            {
                isDone = true;
                done();
            }

            return !isDone;
        }
    }

    /// <summary>Closes the router's ports and all its connections.</summary>
    public void Close()
    {
        _ports.Close();
        _context.Routes.Close();
        OnEachLoop(loop => loop.Close());
        CloseOperators();
        foreach (var host in _loops)
        {
            host.Run(host.Lingering.Close);
        }
    }

    /// <summary>Answers the periodic check by the router's machine.</summary>
    public void OnCheck(RouterCheck check, IMailbox machine)
    {
        if (_availability is null)
        {
            return;
        }

        (_machine, _common.Machines) = (machine, check.Machines);
        _availability.Record(_loops[0].Ask(_loops[0].Loop.CheckMasters), check.MayOthersServe);
        machine.Post(_availability.State);

        // By now requests fail instead of waiting, and most libraries look for another router only when their connection ends.
        if (_availability.CutOffForMs > _settings.ParkTimeout.TotalMilliseconds)
        {
            OnEachLoop(loop => loop.SendClientsAway());
        }
    }

    /// <summary>Handles a rise of the cluster's feature level.</summary>
    public void OnFeatureLevel(FeatureLevelReached reached)
    {
        _common.HasRemoteCalls = reached.Level >= FeatureLevels.RemoteCalls;
        _common.HasPendingCatalogWrites = reached.Level >= FeatureLevels.PendingCatalogWrites;

        // In this order, no thread finds that the cluster neither has the catalog nor awaits it.
        _common.HasCatalog = reached.Level >= FeatureLevels.Catalog;
        _common.AwaitsCatalog = reached.IsDue && !_common.HasCatalog;
        _featureLevel = reached.Level;
        _context.Routes.Learn(_shards, _featureLevel);
    }

    /// <summary>Handles a change of the shards or their masters.</summary>
    public void OnShards(ClusterView view)
    {
        if (!HasShards)
        {
            return;
        }

        foreach (var shard in view.Shards)
        {
            if (_shards.Find(shard.Name)?.Master.Id != shard.Master.Id)
            {
                _log.Info("Forwarding for {0} to the master {1}, epoch {2}", shard.Name, shard.Master, shard.Epoch);
            }
        }

        _shards = view;
        _context.Routes.Learn(view, _featureLevel);
        OnEachLoop(loop => loop.SetShards(view));
    }

    /// <summary>Handles a sentinel's notice that names a master.</summary>
    public void OnMasterChanged(MasterChanged change)
    {
        if (HasShards || change.MasterName != _settings.MasterName)
        {
            return;
        }

        var named = new MasterAddress(change.Host, change.Port, change.ConfigEpoch);

        // The same master may be reported by host name (over Akka.Cluster) and by IP address (over RESP). If only the host differs from the known master's
        // address, check whether both refer to the same host.
        if (_masterTracker.Current is { } known && known != named && known with { Host = named.Host } == named)
        {
            _context.Machine.Network.AreSameHost(
                known.Host, named.Host, retryFor: TimeSpan.Zero, areSame => _self.Post(new MasterAddressComparisonResult(known, named, areSame)));
        }
        else
        {
            OnMasterReport(named);
        }
    }

    /// <summary>Handles the result of the host name lookup that <see cref="OnMasterChanged"/> began.</summary>
    public void OnHostsCompared(MasterAddressComparisonResult compared) => OnMasterReport(compared.AreSame ? compared.Known : compared.Heard);

    /// <summary>Handles a sentinel's notice that a master is about to give up its role.</summary>
    public void OnMasterLeaves(UpcomingHandoverAnnouncement leaves)
    {
        if (HasShards || leaves.MasterName == _settings.MasterName)
        {
            OnEachLoop(loop => loop.OnHandoverAnnounced(leaves.MasterName));
        }
    }

    /// <summary>Handles a master's notice of a request that blocks it, which may be another router's.</summary>
    public void OnStuckRequest(StuckRequestNotice notice) => OnEachLoop(loop =>
    {
        var links = loop.Shards.All.SelectMany(shard => shard.Connections).Select(connection => connection.Link);
        links.FirstOrDefault(link => link?.Id == notice.Link)?.NoteStuckRequest(notice.Number);
    });

    /// <summary>The router's state, for operators.</summary>
    public RouterReport Describe()
    {
        HostPort? address = _masterTracker.Current is { } master ? new HostPort(master.Host, master.Port) : null;
        var (traffic, statistics) = (_context.Traffic, new RouterStatistics());
        OnEachLoop(loop => loop.AddStatisticsTo(statistics));
        return new(_settings.MasterName, address, _masterTracker.Current?.ConfigEpoch ?? 0, Volatile.Read(ref _clientCount), _settings.MaxClients,
            traffic.Received, traffic.Sent)
        {
            Masters = HasShards ? MastersOf(_shards) : [(_settings.MasterName, address)],
            IsReady = _loops.All(host => host.Ask(() => host.Loop.IsReady)),
            Statistics = statistics,
            Survey = _loops[0].Ask(_loops[0].Loop.SurveyMasters),
        };
    }

    /// <summary>
    /// Lists each shard's master. Shards that have left the cluster are skipped: the slot map still names them, but their nodes are no longer known.
    /// </summary>
    private static List<(string, HostPort?)> MastersOf(ClusterView view) => view is { IsComplete: true, Map: { } map }
        ? [.. map.Shards.Select(view.Find).OfType<Shard>().Select(shard => (shard.Name, (HostPort?)shard.Master.Address))]
        : [("of all shards", null)];

    /// <summary>Accepts a router's client. Runs on the accepting thread, which any exception other than a lost connection would end.</summary>
    private void Accept(ConnectedSocket socket)
    {
        try
        {
            Admit(socket);
        }
        catch (Exception defect) when (defect is not (SocketException or ObjectDisposedException))
        {
            _log.Error(defect, "An internal error occurred while handling a new client. The router continues. Please report this as a bug");
            socket.Dispose();
        }
    }

    private void Admit(ConnectedSocket socket)
    {
        if (Volatile.Read(ref _clientCount) >= _settings.MaxClients)
        {
            socket.Refuse("-ERR max number of clients reached\r\n"u8);
            return;
        }

        _loops[Interlocked.Increment(ref _accepted) % _loops.Length].Accept(socket, ended: () => Interlocked.Decrement(ref _clientCount));
        Interlocked.Increment(ref _clientCount);
    }

    private void OnMasterReport(MasterAddress named)
    {
        if (!_masterTracker.OnReport(named, _context.Machine.Clock.MonotonicMs))
        {
            return;
        }

        _log.Info("Forwarding to the master {0}, epoch {1}", new HostPort(named.Host, named.Port), named.ConfigEpoch);
        OnEachLoop(loop => loop.SetMaster(named));
    }

    private void OnRouteChanged(HostPort master, HostPort? relay) => OnEachLoop(loop =>
    {
        foreach (var shard in loop.Shards.All.Where(shard => shard.Master is { } address && new HostPort(address.Host, address.Port) == master))
        {
            shard.LeaveRoute(isBroken: relay is not null);
        }
    });

    /// <summary>A tool goes on through another machine, and its connection might never end by itself.</summary>
    private void CloseOperators()
    {
        foreach (var host in _loops)
        {
            host.Run(() => Array.ForEach([.. host.Operators], connection => connection.Close()));
        }
    }

    private void OnEachLoop(Action<RouterLoop> work)
    {
        foreach (var host in _loops)
        {
            host.Run(() => work(host.Loop));
        }
    }
}

/// <summary>Notifies the router whether a newly reported master is the known master under another host name.</summary>
internal sealed record MasterAddressComparisonResult(MasterAddress Known, MasterAddress Heard, bool AreSame);
