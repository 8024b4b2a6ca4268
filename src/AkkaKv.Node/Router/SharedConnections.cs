using System.Net;
using AkkaKv.Network;
using AkkaKv.Routing;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Node.Router;

/// <summary>The connections that clients of a router share: some to each master that they have talked to, for each <see cref="SharedIdentity"/> that they have there. Called from any thread.</summary>
internal sealed class SharedConnections
{
    /// <summary>How long a master that did not take one is not asked again, milliseconds.</summary>
    private const long PauseMs = 1_000;

    /// <summary>How long one is not asked again that has refused the identity, milliseconds: each time counts there as an attempt to log in with a wrong password.</summary>
    private const long RefusedPauseMs = 60_000;

    /// <summary>Where every client logs in as somebody else there is nothing to share, and the masters' places for clients are not to be used up by it.</summary>
    private const int EntriesMax = 256;

    /// <summary>One for each thread that serves sockets, and no more than this.</summary>
    private const int PerMasterMax = 8;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<(MasterAddress Master, SharedIdentity Identity, int Number), Entry> _entries = [];
    private readonly RouterContext _context;
    private readonly Ticker _ticker;
    private readonly int _perMaster;

    /// <summary>Creates an empty set, whose ticks this router runs.</summary>
    public SharedConnections(RouterContext context, IMailbox router)
    {
        _context = context;
        _ticker = new Ticker(router, TickInterval, Tick);
        _perMaster = Math.Clamp(context.Machine.Process.Identity.Processors / 2, 1, PerMasterMax);
    }

    private long Now => _context.Machine.Clock.MonotonicMs;

    /// <summary>A place for a client at one of those to this master. If there is none yet, one is made, and the client may ask again.</summary>
    /// <param name="master">The master.</param>
    /// <param name="identity">As what the client is known there.</param>
    /// <param name="endPoint">Where the client's own connection has found it.</param>
    /// <param name="clientId">The client's number.</param>
    /// <param name="user">The client.</param>
    /// <param name="connection">The connection of the place.</param>
    public SharedPlace? TryJoin(MasterAddress master, SharedIdentity identity, IPEndPoint endPoint, long clientId, ISharedUser user, out SharedConnection? connection)
    {
        connection = null;
        lock (_gate)
        {
            var key = (master, identity, (int)(clientId % _perMaster));
            if (!_entries.TryGetValue(key, out var entry))
            {
                if (_entries.Count >= EntriesMax && !RemoveUnused())
                    return null;
                _entries[key] = entry = new Entry();
            }

            if (entry.Connection is { IsClosed: false })
                connection = entry.Connection;
            else if (entry.MayConnect(Now))
                Connect(entry, master, identity, endPoint);
        }

        return connection?.TryJoin(user);
    }

    /// <summary>These are the masters now. Connections to others end when their clients have left.</summary>
    public void Keep(IEnumerable<MasterAddress> masters)
    {
        var retired = new List<SharedConnection>();
        lock (_gate)
        {
            foreach (var (key, entry) in _entries.Where(entry => !entry.Value.IsConnecting && !masters.Contains(entry.Key.Master)).ToArray())
            {
                _entries.Remove(key);
                if (entry.Connection is { } connection)
                    retired.Add(connection);
            }
        }

        retired.ForEach(connection => connection.Retire());
    }

    /// <summary>Closes all.</summary>
    public void Close() => All().ForEach(connection => connection.Close());

    private bool Tick()
    {
        var isNeeded = false;
        foreach (var connection in All())
            isNeeded |= connection.Tick();
        return isNeeded;
    }

    private List<SharedConnection> All()
    {
        lock (_gate)
            return [.. _entries.Values.Select(entry => entry.Connection).OfType<SharedConnection>()];
    }

    private bool RemoveUnused()
    {
        foreach (var (key, _) in _entries.Where(entry => entry.Value.MayConnect(Now) && entry.Value.Connection is not { IsClosed: false }).ToArray())
            _entries.Remove(key);
        return _entries.Count < EntriesMax;
    }

    private void Connect(Entry entry, MasterAddress master, SharedIdentity identity, IPEndPoint endPoint)
    {
        (entry.IsConnecting, entry.BegunAt) = (true, Now);
        // The client's own connection was answered at this address, so this one is too, unless the host is gone. TLS needs the name, to check the certificate.
        var request = _context.UpstreamTls is { } tls
            ? new ConnectRequest(master.Host, master.Port, tls)
            : new ConnectRequest(endPoint.Address.ToString(), endPoint.Port) { SharesAcceptedThreads = true };
        _context.Machine.Network.Connect(request, result =>
        {
            var connection = result.IsConnected ? new SharedConnection(result.Socket, _context, identity, _ticker) : null;
            lock (_gate)
                (entry.IsConnecting, entry.Connection) = (false, connection);
            connection?.StartReceiving();
        });
    }

    private sealed class Entry
    {
        public SharedConnection? Connection { get; set; }

        public bool IsConnecting { get; set; }

        public long? BegunAt { get; set; }

        /// <summary>Whether the master may be asked for a connection, if there is none.</summary>
        public bool MayConnect(long now) => !IsConnecting && !(now - BegunAt < (Connection is { IsRefused: true } ? RefusedPauseMs : PauseMs));
    }
}
