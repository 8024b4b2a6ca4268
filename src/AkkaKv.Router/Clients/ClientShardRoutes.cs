using System.Text;
using AkkaKv.Node.Operations;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Clients;

/// <summary>
/// A client's routes, one per shard that it uses. The route to its home shard has a dedicated connection, on which the client logs in, appears in CLIENT
/// LIST, and runs commands without keys. Any shard can be the home shard; another takes over transparently when that shard is down or has no slots.
/// </summary>
internal sealed class ClientShardRoutes(ClientEndpoint client)
{
    private readonly List<ClientShardRoute> _routes = [];
    private readonly Dictionary<int, ClientShardRoute> _byShard = [];
    private bool _isHomePostponed;

    /// <summary>The route to the client's home shard, which runs its commands without keys; null until a shard is known.</summary>
    public ClientShardRoute? Home { get; private set; }

    /// <summary>
    /// Whether a master currently accepts the client's login. It becomes false when the connection on which the client logged in is lost. CLIENT KILL or ACL
    /// DELUSER could be the cause, so no request is sent until a master accepts the client again.
    /// </summary>
    public bool IsAdmitted { get; private set; }

    public bool WasAdmitted { get; private set; }

    /// <summary>The number of the client's requests that masters have not answered yet.</summary>
    public int InFlight { get; set; }

    /// <summary>
    /// Whether the client misses nothing while it has no connection to a master. A RESP3 client that knows its id may be sent other clients' invalidations.
    /// </summary>
    public bool MayWait => WasAdmitted && client.Queue.Head is null && client.State is { Listens: false } and not { KnowsId: true, IsResp3: true };

    /// <summary>Whether one of the client's connections waits for an <see cref="IdleClientPacer"/>. The client's next request ends that wait.</summary>
    public bool IsPostponed { get; private set; }

    /// <summary>Since when no master lists the client; null while its home shard does.</summary>
    public long? UnlistedSinceMs { get; private set; }

    public List<ClientShardRoute> All => _routes;

    private ShardRoutingTable Shards => client.Loop.Shards;

    public ClientShardRoute Of(RoutedShard shard)
    {
        if (Home?.Shard == shard)
        {
            return Home;
        }

        if (!_byShard.TryGetValue(shard.Index, out var lane))
        {
            _routes.Add(_byShard[shard.Index] = lane = new ClientShardRoute(client, shard));
        }

        return lane;
    }

    /// <summary>
    /// Chooses the shard that runs the client's commands without keys, and opens the connections that the client needs whether or not it sends anything.
    /// </summary>
    public void Maintain()
    {
        // A follower of the replication stream would miss the second shard's writes, and take the moved keys for deleted.
        if (Home?.Own is { IsTunnel: true } && Shards is { HasSlots: true, Only: null })
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }

        // A login that has followed the setup to a master that is down must not wait for it. It is sent again, to another shard if one is up.
        if (Home is { InFlight: > 0, Shard.IsUp: false, Own: { WasReady: false } unanswered } && Home.Current == unanswered)
        {
            unanswered.Close();
        }

        if (Home?.Shard is not { HasSlots: true, IsUp: true })
        {
            MoveHome(Shards.PickLive(client.Id) ?? (Home?.Shard is { HasSlots: true } kept ? kept : Shards.All.FirstOrDefault(shard => shard.HasSlots)));
        }

        if (Home is null)
        {
            return;
        }

        IsPostponed = _isHomePostponed = false;
        Home.Connect();
        UnlistedSinceMs = WasAdmitted && Home.Own is not { IsUsable: true } ? UnlistedSinceMs ?? client.Loop.NowMs : null;
        IsAdmitted = (IsAdmitted || Home.Own is { IsUsable: true }) && !client.IsDismissed;
        WasAdmitted |= IsAdmitted;
        if (!client.State.NeedsAllShards)
        {
            return;
        }

        foreach (var shard in Shards.All)
        {
            if (shard.IsInUse)
            {
                Of(shard).Connect();
            }
        }
    }

    /// <summary>Whether <see cref="Maintain"/> has nothing to do for an idle client, or will be called at the client's turn anyway.</summary>
    public bool AreSettled(bool isAnyShardUp)
    {
        if (!MayWait || Home is not { Shard.HasSlots: true } home || (!home.Shard.IsUp && isAnyShardUp))
        {
            return false;
        }

        return _isHomePostponed || (home.Own is { IsUsable: true, IsTunnel: false } && !client.State.NeedsAllShards);
    }

    public void OnPostponed(ClientShardRoute lane)
    {
        IsPostponed = true;
        if (lane.IsHome)
        {
            (_isHomePostponed, IsAdmitted) = (true, false);
        }
    }

    /// <summary>Handles the unexpected close of one of the client's dedicated connections to a master.</summary>
    public void OnEnded(DedicatedConnection connection)
    {
        var state = client.State;
        client.Review();
        if (connection.Refusal is { } refusal && (!WasAdmitted || state.Listens))
        {
            // Pass the master's refusal of the connection on to the client, as a single server would have sent it.
            client.OnPush(connection, Encoding.UTF8.GetBytes($"-{refusal}\r\n"));
            client.Dismiss(RouterErrorKind.NoMaster);
        }

        if (!connection.WasReady)
        {
            return;
        }

        IsAdmitted &= !connection.ShardRoute.IsHome;
        client.Notices.FlushCache();
        if (!connection.Shard.IsInUse)
        {
            return;
        }

        client.Notices.BeginFailover(connection.Shard);

        // Disconnect the client if the router cannot restore its connection state, because client libraries restore that state when they reconnect.
        var losesScripts = state.UsesScripts && connection.Session.LosesScripts(connection);
        var losesTracking = state.IsTracking && (state.RedirectsTracking || !state.IsResp3) && connection.Link is null;
        if (connection.IsTunnel)
        {
            // A master closes the connection once it has sent a snapshot, and the client still needs the end of that.
            client.EndAt(null);
        }
        else if (state.IsMonitor || losesTracking || losesScripts)
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }
        else if (state.Listens && connection.Link is not null)
        {
            connection.Shard.AwaitSubscribers();
        }
    }

    /// <summary>Closes the client's dedicated connections to masters, except the given connection.</summary>
    public void Disconnect(DedicatedConnection? except = null)
    {
        foreach (var lane in _routes)
        {
            if (except is null || lane.Own != except)
            {
                lane.Disconnect();
            }
        }
    }

    private void MoveHome(RoutedShard? shard)
    {
        if (shard is null || shard == Home?.Shard)
        {
            return;
        }

        Home?.Own?.SetHome(false);
        Home = Of(shard);
        Home.Own?.SetHome(true);
    }
}
