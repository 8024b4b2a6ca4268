using System.Net.Sockets;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Cluster;
using AkkaKv.Node.Gateway;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Router;

/// <summary>Accepts a router's clients and tells them where the masters are. Its public members run on the router's actor.</summary>
internal sealed class RouterCore
{
    private const int Backlog = 511;

    private readonly RouterSettings _settings;
    private readonly TlsContext _tls;
    private readonly IMailbox _self;
    private readonly ILog _log;
    private readonly RouterContext _context;
    private readonly MasterChoice _choice = new();

    /// <summary>Null if there are no shards.</summary>
    private readonly SharedConnections? _shared;
    private IListener? _listener;

    /// <summary>Creates a router whose ports are still closed.</summary>
    /// <param name="settings">Its settings.</param>
    /// <param name="tls">The certificates of its port and its links.</param>
    /// <param name="hasShards">Whether several masters share the keys.</param>
    /// <param name="machine">Its machine.</param>
    /// <param name="self">Its actor, which receives <see cref="TicksWanted"/> and <see cref="HostsCompared"/>.</param>
    /// <param name="log">Its log.</param>
    public RouterCore(RouterSettings settings, TlsContext tls, bool hasShards, Machine machine, IMailbox self, ILog log)
    {
        (_settings, _tls, _self, _log) = (settings, tls, self, log);
        var limits = RouterLimits.Default with { ParkTimeoutMs = (long)settings.ParkTimeout.TotalMilliseconds, ParkBytesMax = settings.ParkBytes };
        _context = new RouterContext(machine, self, limits, settings.TlsLinks ? tls : null);
        _shared = hasShards ? new SharedConnections(_context, self) : null;
    }

    /// <summary>The sentinels that are asked for the master. With shards there are none, because the cluster names the masters.</summary>
    public IEnumerable<HostPort> Sentinels => HasShards ? [] : _settings.Sentinels;

    /// <summary>The certificates for connections to sentinels and masters; null: without TLS.</summary>
    public TlsContext? LinkTls => _context.UpstreamTls;

    private bool HasShards => _shared is not null;

    private KnownMasters Masters => _context.Masters;

    /// <summary>Opens the ports.</summary>
    /// <exception cref="PortException">A port cannot be opened.</exception>
    public Listening Open()
    {
        _listener = _context.Machine.Network.Listen(_settings.Host, _settings.Port, _settings.TlsPort, Backlog, _tls, Accept);
        _listener.Start();
        foreach (var endPoint in _listener.EndPoints)
            _log.Info("Router for {0} listens on {1}", HasShards ? "all shards" : _settings.MasterName, endPoint);
        return new Listening(_listener.EndPoints[0]);
    }

    /// <summary>Closes the ports and all connections.</summary>
    public void Close()
    {
        _listener?.Dispose();
        foreach (var client in _context.Clients.ToArray())
            client.Close();
        _shared?.Close();
    }

    /// <summary>The shards or their masters have changed.</summary>
    public void OnShards(ClusterView view)
    {
        if (_shared is null)
            return;
        foreach (var shard in view.Shards)
        {
            if (Masters.Shards.Find(shard.Name)?.Master.Id != shard.Master.Id)
                _log.Info("Forwarding for {0} to the master {1}, epoch {2}", shard.Name, shard.Master, shard.Epoch);
        }

        Masters.Shards = view;
        TellMastersMoved();
        _shared.Keep([.. view.Shards.Select(shard => new MasterAddress(shard.Master.Host, shard.Master.Port, shard.Epoch))]);
    }

    /// <summary>A sentinel has named a master.</summary>
    public void OnMasterChanged(MasterChanged change)
    {
        if (HasShards || change.MasterName != _settings.MasterName)
            return;
        var named = new MasterAddress(change.Host, change.Port, change.ConfigEpoch);

        // Sentinels may call the same node by its name over Akka.Cluster and by its address over RESP.
        if (Masters.Master is { } known && known != named && known with { Host = named.Host } == named)
            _context.Machine.Network.AreSameHost(known.Host, named.Host, retryFor: TimeSpan.Zero, areSame => _self.Post(new HostsCompared(known, named, areSame)));
        else
            Hear(named);
    }

    /// <summary>The lookup that <see cref="OnMasterChanged"/> began has ended.</summary>
    public void OnHostsCompared(HostsCompared compared) => Hear(compared.AreSame ? compared.Known : compared.Heard);

    /// <summary>A master is about to give up its role.</summary>
    public void OnMasterLeaves(MasterLeaves leaves)
    {
        if (!HasShards && leaves.MasterName != _settings.MasterName)
            return;
        foreach (var client in _context.Clients.ToArray())
            client.MasterLeaves(leaves.MasterName);
    }

    /// <summary>The router's state, for operators.</summary>
    public RouterReport Describe()
    {
        HostPort? address = Masters.Master is { } master ? new HostPort(master.Host, master.Port) : null;
        var traffic = _context.Traffic;
        return new(_settings.MasterName, address, Masters.Master?.ConfigEpoch ?? 0, _context.Clients.Count, _settings.MaxClients, traffic.Received, traffic.Sent)
        {
            Masters = HasShards ? MastersOf(Masters.Shards) : [(_settings.MasterName, address)],
        };
    }

    /// <summary>The map still names shards that have left, whose nodes are no longer known.</summary>
    private static List<(string, HostPort?)> MastersOf(ClusterView view) => view is { IsComplete: true, Map: { } map }
        ? [.. map.Shards.Select(view.Find).OfType<Shard>().Select(shard => (shard.Name, (HostPort?)shard.Master.Address))]
        : [("of all shards", null)];

    /// <summary>Runs on the accepting thread, which any exception but that of a lost connection would end.</summary>
    private void Accept(ConnectedSocket socket)
    {
        try
        {
            Admit(socket);
        }
        catch (Exception defect) when (defect is not (SocketException or ObjectDisposedException))
        {
            _log.Error(defect, "A defect inside the server, at a new client; the router goes on");
            socket.Dispose();
        }
    }

    private void Admit(ConnectedSocket socket)
    {
        if (_context.Clients.Count >= _settings.MaxClients)
        {
            socket.Refuse("-ERR max number of clients reached\r\n"u8);
            return;
        }
        IRoutedClient client = _shared is null ? new RouterClient(socket, _context) : new ShardedClient(socket, _context, _shared);
        _context.Clients.Add(client);
        client.StartReceiving();
    }

    private void Hear(MasterAddress named)
    {
        if (!_choice.Hear(named, _context.Machine.Clock.MonotonicMs))
            return;
        _log.Info("Forwarding to the master {0}, epoch {1}", new HostPort(named.Host, named.Port), named.ConfigEpoch);
        Masters.Master = named;
        TellMastersMoved();
    }

    private void TellMastersMoved()
    {
        foreach (var client in _context.Clients.ToArray())
            client.MastersMoved();
    }
}

/// <summary>To the router: whether a master that was named is the known one under another host name.</summary>
internal sealed record HostsCompared(MasterAddress Known, MasterAddress Heard, bool AreSame);
