using AkkaKv.Router.Clients;

namespace AkkaKv.Router.Requests;

/// <summary>
/// The keys that a client watches at one shard. Only the connection that was sent WATCH knows whether they have changed. If it ends, the shard's master
/// watches them on another one, and searches its replication stream for the changes in between.
/// </summary>
/// <param name="connection">The connection on which the first WATCH has just been answered.</param>
internal sealed class ShardWatch(DedicatedConnection connection)
{
    /// <summary>The estimated memory of a key, without its name.</summary>
    private const int KeyOverhead = 64;

    private readonly HashSet<(string Database, string Key)> _keys = [];
    private readonly string? _position = connection.StreamPosition;

    /// <summary>An accepted loss voids the registration. What the client has read since WATCH may then be gone, although the stream shows no change.</summary>
    private readonly long _registration = connection.Shard.Registration.Id;

    /// <summary>The connection's <see cref="DedicatedConnection.EndedTransactions"/> when it began to watch all keys; null if it lacks some.</summary>
    private long? _since = connection.EndedTransactions;
    private bool _isRestoring;
    private bool _wasRefused;
    private long? _waitingSinceMs;

    /// <summary>The last connection that was told to watch keys.</summary>
    public DedicatedConnection Connection { get; private set; } = connection;

    /// <summary>Whether the shard's master watches all keys.</summary>
    public bool IsInForce => Connection.IsUsable && _since == Connection.EndedTransactions;

    public long Bytes { get; private set; }

    /// <summary>The keys' names, with one character for a byte.</summary>
    public IEnumerable<string> Keys => _keys.Select(static watched => watched.Key);

    private ClientEndpoint Client => Connection.ShardRoute.Client;

    public void Add(DedicatedConnection watching, IEnumerable<string> keys)
    {
        (_since, Connection) = (watching == Connection ? _since : null, watching);
        foreach (var key in keys)
        {
            Bytes += _keys.Add((Client.State.Database, key)) ? KeyOverhead + (2L * key.Length) : 0;
        }
    }

    /// <summary>Takes the next step towards <see cref="IsInForce"/>. Returns false if that cannot be reached.</summary>
    public bool TryRestore(RoutedRequest exec)
    {
        var (lane, registration) = (Connection.ShardRoute, Connection.Shard.Registration);
        if (_position is null || _registration == 0 || _wasRefused)
        {
            return false;
        }

        if (Client.Routes.InFlight > 0 || (_isRestoring && Connection.IsUsable))
        {
            return true;
        }

        if (lane.FindConnection() is not { } own || (own.Link is not null && !registration.IsSettled))
        {
            registration.Delays(exec, lane.Own, Client);
            lane.Shard.AddWaiter(Client);
            Client.Loop.ReviewAtTick(Client);
            return !Client.Loop.HasWaitedTooLong(_waitingSinceMs ??= Client.Loop.NowMs);
        }

        if (own.Link is null || !registration.IsConfirmed(_registration, own))
        {
            return false;
        }

        WatchOn(own);
        return true;
    }

    private void WatchOn(DedicatedConnection own)
    {
        var ended = own.EndedTransactions;
        (Connection, _since, _isRestoring, _waitingSinceMs) = (own, null, true, null);
        own.Ask(RouterRequestBuilder.Routed(["REWATCH", _position!, .. _keys.SelectMany(watched => new[] { watched.Database, watched.Key })]).View, reply =>
        {
            if (own == Connection)
            {
                (_since, _isRestoring, _wasRefused) = (reply.IsError ? null : ended, false, reply.IsError);
                Client.Schedule();
            }
        });
    }
}
