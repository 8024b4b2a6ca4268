using AkkaKv.Network.Channels;
using AkkaKv.Platform;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>The clients of one <see cref="RouterLoop"/>, what they share, and which of them have work to do.</summary>
internal sealed class ClientLoopContext(IRouterHost host, RouterSharedState common, IClock clock, bool hasShards) : LoopContext(host, common, clock, hasShards)
{
    private readonly HashSet<ClientEndpoint> _clients = [];
    private readonly HashSet<IWaitingClient> _waiting = [];
    private readonly List<ClientEndpoint> _dueClients = [];
    private readonly Dictionary<RoutedShard, IdleClientPacer> _pacers = [];

    /// <inheritdoc cref="RouterLoop.IsDraining"/>
    public bool IsDraining { get; set; }

    /// <inheritdoc cref="RouterLoop.NeedsFlush"/>
    public bool NeedsFlush => _dueClients.Count > 0 || HasDueConnections;

    public override int ClientCount => _clients.Count;

    public IReadOnlyCollection<ClientEndpoint> Clients => _clients;

    public RequestPool Requests => field ??= new(Shards);

    public ScriptReachTable ScriptReaches => field ??= new(this);

    public IdleClientPacer PacerOf(RoutedShard shard) => _pacers.TryGetValue(shard, out var pacer) ? pacer : _pacers[shard] = new IdleClientPacer(shard);

    public void Add(ClientEndpoint client) => _clients.Add(client);

    public void Remove(ClientEndpoint client) => _clients.Remove(client);

    public void Schedule(ClientEndpoint client) => _dueClients.Add(client);

    public override void ReviewAtTick(IWaitingClient client)
    {
        if (_waiting.Add(client))
        {
            Host.RequestTicks();
        }
    }

    /// <summary>One failover calls this several times, so it leaves out the idle clients, of which there may be thousands.</summary>
    public override void WakeAll()
    {
        var isAnyShardUp = Shards.PickLive(0) is not null;
        foreach (var client in _clients)
        {
            if (IsDraining || !client.MaySleep(isAnyShardUp))
            {
                client.Review();
            }
        }

        foreach (var pacer in _pacers.Values)
        {
            pacer.OnMastersChanged();
        }
    }

    /// <inheritdoc cref="RouterLoop.Tick"/>
    public bool Tick()
    {
        var isNeeded = Shards.Tick() || _waiting.Count > 0;
        foreach (var pacer in _pacers.Values)
        {
            isNeeded |= pacer.Tick();
        }

        foreach (var client in _waiting)
        {
            client.Review();
        }

        _waiting.Clear();
        return isNeeded;
    }

    /// <inheritdoc cref="RouterLoop.Flush"/>
    public void Flush()
    {
        for (var i = 0; i < _dueClients.Count; i++)
        {
            _dueClients[i].Advance();
        }

        // Flush the connections to masters first, so that the masters work while the clients are answered.
        FlushConnections();

        // Handle only the clients queued so far. Flushing may close a client, which can add other clients to the queue.
        var count = _dueClients.Count;
        using (ChannelSendBatch.Begin(keepsOrder: false))
        {
            for (var i = 0; i < count; i++)
            {
                _dueClients[i].Flush();
            }
        }

        _dueClients.RemoveRange(0, count);
        if (Common.HeldBytes > Limits.TotalBytesMax)
        {
            ClientLimits.CloseLargest(this);
        }
    }

    /// <inheritdoc cref="RouterLoop.AbortDueClients"/>
    public void AbortDueClients()
    {
        var due = _dueClients.ToArray();
        _dueClients.Clear();
        Array.ForEach(due, client => client.Abort());
    }
}
