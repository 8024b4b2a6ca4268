using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Masters;
using AkkaKv.Slots;

namespace AkkaKv.Router;

/// <summary>
/// One event loop of the router. It serves some of the clients, with its own connections to all masters. A router has one loop per socket thread. A loop is
/// used by one thread at a time, and every use starts with <see cref="Begin"/>. Event handlers only record work; <see cref="Flush"/> then forwards and answers,
/// so one system call serves many clients.
/// </summary>
/// <remarks>
/// <para>The loops share only cached scripts and the count of memory in use. A cluster without shards counts as one shard that owns every key.</para>
/// <list type="number">
/// <item><c>ClientEndpoint</c> copies each request into the client's <c>RequestQueue</c>, from whose head the replies are sent. While one shard has all keys,
/// plain requests travel as a <c>PipelinedRequestGroup</c>.</item>
/// <item><c>ClientRequestForwarder</c> sends them in order, by the <c>RoutingRule</c> in the command's row. <c>ShardRequestFanOut</c> splits a request among
/// shards. Requests that change the client's state, block, or concern all shards run alone.</item>
/// <item>A <c>ClientShardRoute</c> keeps a client's requests to a shard on one <c>DedicatedConnection</c> at a time.</item>
/// <item><c>ClientStateSync</c> replays each change of a client's state on its other connections. A client's subscriptions, including shard channels, exist at
/// every shard, so a slot move loses no message.</item>
/// <item>Each client has a <c>DedicatedConnection</c> to a home shard. <c>CLIENT LIST</c>, <c>CLIENT KILL</c> and <c>ACL DELUSER</c> find the client there,
/// whichever router they come through. <c>IdleClientPacer</c> moves idle clients after a failover.</item>
/// <item>All connections to a master are channels of one <c>ShardLink</c>, if the master trusts the router.</item>
/// <item>When a request is refused or lost, the router forwards nothing more for that client until all its outstanding replies have arrived.
/// <c>RequestRetryHandler</c> then decides what becomes of each request.</item>
/// </list>
/// <para>Connections to masters have a TCP keepalive of 10 s, because a machine that loses power does not close its connections. <c>ConnectionWatchdog</c>
/// ends those whose packets are not acknowledged. <c>ClientLimits</c> bounds memory.</para>
/// <para>Each connection begins with a <c>MasterHandshake</c>, after which a replica refuses the client's requests. A router that has proved the cluster's
/// secret, on the connection or on its link, may also use <c>TrustedRouterCommands</c>: it logs a client in by name, replays state regardless of the user's
/// permissions, and fetches the master's settings that the router must apply too. The master remembers which clients it has disconnected on purpose
/// (<c>RouterReconnectHistory</c>), so the router can distinguish <c>CLIENT KILL</c> from a broken connection.</para>
/// </remarks>
public sealed class RouterLoop
{
    private readonly ClientLoopContext _context;

    /// <summary>Creates a router event loop, which initially knows no masters.</summary>
    /// <param name="host">Provides the network and timers for the router's event loop.</param>
    /// <param name="common">The state shared with the router's other loops.</param>
    /// <param name="clock">The clock for the router loop's timeouts.</param>
    /// <param name="hasShards">Whether the cluster is sharded by hash slots. If not, it has a single master.</param>
    public RouterLoop(IRouterHost host, RouterSharedState common, IClock clock, bool hasShards) =>
        _context = new ClientLoopContext(host, common, clock, hasShards);

    /// <summary>Whether this router loop accepts clients and is connected to at least one master that owns slots.</summary>
    public bool IsReady => !IsDraining && Shards.IsAnyReachable;

    /// <summary>Whether the router is stopping.</summary>
    public bool IsDraining => _context.IsDraining;

    /// <summary>Whether the router loop has requests to forward or replies to write, so that <see cref="Flush"/> must be called.</summary>
    public bool NeedsFlush => _context.NeedsFlush;

    /// <summary>The number of this router loop's clients that are connected, or that have disconnected but still have requests to be executed.</summary>
    public int ClientCount => Clients.Count;

    internal RouterSharedState Common => _context.Common;

    internal ShardRoutingTable Shards => _context.Shards;

    internal IReadOnlyCollection<ClientEndpoint> Clients => _context.Clients;

    /// <summary>Reads the clock before the router loop handles an event.</summary>
    public void Begin() => _context.Begin();

    /// <summary>
    /// Registers a newly connected client and returns its endpoint. The caller must call the endpoint's <see cref="RouterEndpoint.OnConnected"/> next.
    /// </summary>
    /// <param name="address">The client's address.</param>
    /// <param name="localAddress">The router's address that the client connected to.</param>
    public RouterEndpoint Accept(string address, string localAddress)
    {
        var client = new RoutedClient(_context, _context.Host.NextClientId(), address, localAddress);

        // The masters' settings are not polled while there are no clients.
        if (Clients.Count == 0)
        {
            Shards.AskForSettings();
        }

        _context.Add(client);
        _context.Host.RequestCron();
        return client;
    }

    /// <summary>Like <see cref="Accept"/>, for a client that has proved the cluster's secret.</summary>
    internal RouterEndpoint AcceptDefaultUser(string address, string localAddress)
    {
        var client = (ClientEndpoint)Accept(address, localAddress);
        client.State.SetUser("default", hasPassword: true, _context.NowMs);
        return client;
    }

    /// <summary>Sets the master of a cluster without shards.</summary>
    public void SetMaster(MasterAddress master)
    {
        Shards.SetMaster(master);
        _context.WakeAll();
    }

    /// <summary>Sets the slot map and the shards' masters.</summary>
    public void SetShards(ClusterView view)
    {
        Shards.SetView(view);
        _context.WakeAll();
    }

    /// <summary>Records that a master has announced that it will hand over its role to a replica.</summary>
    public void OnHandoverAnnounced(string shardName)
    {
        Shards.Find(shardName)?.ExpectHandover();
        _context.WakeAll();
    }

    /// <summary>Stops taking new requests, and closes each client's connection when its earlier requests are answered.</summary>
    public void Drain()
    {
        _context.IsDraining = true;
        _context.WakeAll();
    }

    /// <summary>Closes the clients' connections. It does not wait for their requests, each of which would take another <c>park-timeout</c>.</summary>
    public void SendClientsAway()
    {
        foreach (var client in Clients.ToArray())
        {
            client.Dismiss(reason: null);
        }
    }

    /// <summary>Closes all of the router loop's connections without waiting for replies.</summary>
    public void Close()
    {
        _context.IsDraining = true;
        foreach (var client in Clients.ToArray())
        {
            client.Abort();
        }

        Shards.Close();
    }

    /// <summary>Rechecks the waiting clients and the shards' timers. Returns whether more ticks are needed.</summary>
    public bool Tick() => _context.Tick();

    /// <summary>
    /// The router loop's periodic work: enforces client timeouts and reports client activity to the masters. Returns whether it needs to run again.
    /// </summary>
    public bool Cron()
    {
        foreach (var client in Clients.ToArray())
        {
            client.Cron();
        }

        return Shards.Cron(hasClients: Clients.Count > 0) || Clients.Count > 0;
    }

    /// <summary>Forwards the requests and writes the replies that have become ready since the last call.</summary>
    public void Flush() => _context.Flush();

    /// <summary>After an exception in <see cref="Flush"/>: closes the clients that it was processing, so that the others can continue.</summary>
    public void AbortDueClients() => _context.AbortDueClients();

    /// <summary>Summarises the health that the shards' masters last reported, and requests new reports where the last ones are stale.</summary>
    public MasterHealthSummary SurveyMasters()
    {
        List<RoutedShard> shards = [.. Shards.All.Where(shard => shard.HasSlots)];
        var reached = shards.FindAll(shard => shard is { IsUp: true, Control.IsUsable: true });
        var asked = reached.FindAll(shard => shard.Control!.Refresh());
        var conditions = reached.ConvertAll(shard => shard.Control!.IsTrusted ? shard.ServingState : default);
        return new MasterHealthSummary(
            shards.Count(shard => !shard.MayConnect),
            RefuseAll: reached.Count > 0 && conditions.TrueForAll(master => master.RefusesAll),
            TakeWrites: reached.Count == shards.Count && conditions.TrueForAll(master => master.TakesWrites),
            IsPending: asked.Count > 0);
    }

    /// <summary>Returns whether any master has lately reported that it serves, and asks all for new reports.</summary>
    public bool CheckMasters()
    {
        List<ControlConnection> controls = [.. Shards.All.Where(shard => shard.HasSlots).Select(shard => shard.Control).OfType<ControlConnection>()];
        controls.ForEach(control => control.Refresh());
        return controls.Exists(control => control.HasSeenService);
    }

    /// <summary>Adds this router event loop's statistics to <paramref name="sum"/>.</summary>
    public void AddStatisticsTo(RouterStatistics sum)
    {
        _context.Statistics.AddCountersTo(sum);
        foreach (var client in Clients)
        {
            sum.WaitingRequests += client.Queue.CountUnsent();
            sum.RequestsInFlight += client.Routes.InFlight;
            sum.BufferedBytes += client.HeldBytes;
            sum.StatusClients += client.HasAskedForStatus ? 1 : 0;
        }
    }
}
