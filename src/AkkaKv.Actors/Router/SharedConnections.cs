using System.Net;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Routing;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Actors.Router;

/// <summary>The connections that clients of a router share: some to each master that they have talked to, for each <see cref="SharedIdentity"/> that they have there. Called from any thread.</summary>
/// <param name="network">Connects to the masters.</param>
/// <param name="tls">The certificates for links to the masters; null: without TLS.</param>
/// <param name="traffic">Counts the bytes.</param>
/// <param name="needsTicks">Called when <see cref="Tick"/> has to be called from now on.</param>
internal sealed class SharedConnections(INetwork network, TlsContext? tls, TrafficCounters traffic, Action needsTicks)
{
    /// <summary>How long a master that did not take one is not asked again, milliseconds.</summary>
    private const long PauseMs = 1_000;

    /// <summary>How long one is not asked again that has refused the identity, milliseconds: each time counts there as an attempt to log in with a wrong password.</summary>
    private const long RefusedPauseMs = 60_000;

    /// <summary>Where every client logs in as somebody else there is nothing to share, and the masters' places for clients are not to be used up by it.</summary>
    private const int EntriesMax = 256;

    /// <summary>One for each thread that serves sockets, and no more than this.</summary>
    private const int PerMasterMax = 8;

    private static readonly int PerMaster = Math.Clamp(Environment.ProcessorCount / 2, 1, PerMasterMax);

    private readonly Lock _gate = new();
    private readonly Dictionary<(MasterAddress Master, SharedIdentity Identity, int Number), Entry> _entries = [];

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
            var key = (master, identity, (int)(clientId % PerMaster));
            if (!_entries.TryGetValue(key, out var entry))
            {
                if (_entries.Count >= EntriesMax && !RemoveUnused())
                    return null;
                _entries[key] = entry = new Entry();
            }

            if (entry.Connection is { IsClosed: false })
                connection = entry.Connection;
            else if (entry.MayConnect)
                Connect(entry, master, identity, endPoint);
        }

        return connection?.TryJoin(user);
    }

    /// <summary>Time passes. Returns whether it has to be called again.</summary>
    public bool Tick()
    {
        var isNeeded = false;
        foreach (var connection in All())
            isNeeded |= connection.Tick();
        return isNeeded;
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

    private List<SharedConnection> All()
    {
        lock (_gate)
            return [.. _entries.Values.Select(entry => entry.Connection).OfType<SharedConnection>()];
    }

    private bool RemoveUnused()
    {
        foreach (var (key, _) in _entries.Where(entry => entry.Value.MayConnect && entry.Value.Connection is not { IsClosed: false }).ToArray())
            _entries.Remove(key);
        return _entries.Count < EntriesMax;
    }

    private void Connect(Entry entry, MasterAddress master, SharedIdentity identity, IPEndPoint endPoint)
    {
        (entry.IsConnecting, entry.BegunAt) = (true, Environment.TickCount64);
        // The client's own connection was answered at this address, so this one is too, unless the host is gone. TLS needs the name, to check the certificate.
        var request = tls is null ? new ConnectRequest(endPoint.Address.ToString(), endPoint.Port) { SharesAcceptedThreads = true } : new ConnectRequest(master.Host, master.Port, tls);
        network.Connect(request, result =>
        {
            var connection = result.IsConnected ? new SharedConnection(result.Socket, traffic, RouterClient.NewId(), identity, needsTicks) : null;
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
        public bool MayConnect => !IsConnecting && !(Environment.TickCount64 - BegunAt < (Connection is { IsRefused: true } ? RefusedPauseMs : PauseMs));
    }
}
