using AkkaKv.Router.Results;

namespace AkkaKv.Router.Masters;

/// <summary>A shard as one of the router's event loops sees it: its master, whether the master can be reached, and the connections to it.</summary>
internal sealed class RoutedShard(LoopContext loop, int index)
{
    /// <summary>The pause between attempts to connect to a shard's master, in milliseconds.</summary>
    public const long ReconnectMs = 40;

    /// <summary>The maximum time for which the router delays requests to a new master while pub/sub clients resubscribe there.</summary>
    private const long ResubscribeMaxMs = 1_000;

    /// <summary>How long connections to a shard stay open after it has lost its last slot, for push messages still in transit.</summary>
    private const long LingerMs = 2_000;

    /// <summary>The pause between connection attempts while no client is waiting.</summary>
    private const long ReconnectMaxMs = 500;

    /// <summary>The interval between authentication retries at a master with a different secret.</summary>
    private const long ProofRetryMs = 5_000;

    private readonly HashSet<MasterConnection> _connections = [];
    private readonly HashSet<IWaitingClient> _waiters = [];
    private ShardLink? _link;
    private bool _isReportedDown;
    private bool _isDown;
    private bool _isUnreachable;
    private bool _hasRetired;
    private long _reconnectAtMs;
    private long _proofRetryAtMs;
    private long _handoverUntilMs = long.MinValue;
    private long _resubscribeUntilMs = long.MinValue;
    private long? _unusedSinceMs;

    public LoopContext Loop => loop;

    /// <summary>The shard's index in the slot map.</summary>
    public int Index => index;

    public ShardRegistration Registration => field ??= new ShardRegistration(this);

    public LostLinkResolver LostLinks => field ??= new LostLinkResolver(this);

    public IReadOnlyCollection<MasterConnection> Connections => _connections;

    public string Name { get; set; } = "";

    public MasterAddress? Master { get; private set; }

    /// <summary>Whether the shard has a quorum; null until one of its masters has trusted this router.</summary>
    public bool? HasQuorum { get; set; }

    public bool HasSlots { get; private set; }

    /// <summary>The placement rules that the shard's master last reported; null rules if the cluster has never had any.</summary>
    public (long Generation, string? Rules) Placement { get; set; }

    /// <summary>Whether the shard owns slots or is the target of a slot move.</summary>
    public bool IsInUse { get; private set; }

    public ControlConnection? Control { get; private set; }

    /// <summary>
    /// What the shard's master last reported about serving clients, such as whether it accepts writes. After a failover, the report may still be the former
    /// master's.
    /// </summary>
    public MasterServingState ServingState { get; set; }

    /// <summary>Whether the master has rejected the router's cluster secret. If so, the router treats it like a plain Redis server.</summary>
    public bool RejectsProof { get; private set; }

    /// <summary>Whether the shard has a known master that no failed connection attempt has marked as unreachable.</summary>
    public bool MayConnect => Master is not null && !_isUnreachable;

    /// <summary>Whether the master is reachable, and not down according to both the sentinels and the router's own connection.</summary>
    public bool IsUp => MayConnect && !_isDown;

    /// <summary>When the master went down.</summary>
    public long DownSinceMs { get; private set; } = loop.NowMs;

    /// <summary>When a master whose link has timed out was last heard; null once a master is reached.</summary>
    public long? SilentSinceMs { get; private set; }

    public bool IsHandingOver => loop.NowMs < _handoverUntilMs;

    /// <summary>
    /// Whether the shard's master changed so recently that the router may still delay requests until pub/sub clients have resubscribed at the new master.
    /// </summary>
    public bool AwaitsSubscribers => loop.NowMs < _resubscribeUntilMs;

    /// <summary>
    /// Whether requests may be sent to the shard. False while the router delays requests during a planned failover, or until pub/sub clients have resubscribed
    /// at the new master so that they miss no messages.
    /// </summary>
    public bool TakesRequests => !IsHandingOver && (!AwaitsSubscribers || !loop.Common.IsResubscribing);

    /// <summary>Delays requests for a short time, until the subscribers have subscribed again.</summary>
    public void AwaitSubscribers() => _resubscribeUntilMs = loop.NowMs + ResubscribeMaxMs;

    public void Update(MasterAddress? master, bool isReportedDown, bool hasSlots, bool isInUse)
    {
        var wasUp = IsUp;
        (HasSlots, IsInUse, _isReportedDown) = (hasSlots, isInUse, isReportedDown);
        _unusedSinceMs = isInUse ? null : _unusedSinceMs ?? loop.NowMs;
        if (master != Master && (isInUse || master is not null))
        {
            var untilMs = loop.NowMs + (IsHandingOver ? loop.Limits.HandoverTimeoutMs : loop.Limits.DrainTimeoutMs);
            (Master, Control, _isUnreachable, RejectsProof, SilentSinceMs) = (master, null, false, false, null);
            (_reconnectAtMs, _handoverUntilMs) = (loop.NowMs, long.MinValue);
            AwaitSubscribers();
            RetireAll(untilMs);
        }

        JudgeDownReport();
        if (isReportedDown)
        {
            loop.Host.RequestCron();
        }

        if (wasUp)
        {
            DownSinceMs = loop.NowMs;
        }

        if (Tick())
        {
            loop.Host.RequestTicks();
        }
    }

    /// <summary>Believes the sentinels that the master is down only if it does not serve this router either: their own links may be broken.</summary>
    public void JudgeDownReport()
    {
        var isDown = _isReportedDown && (Control is not { IsAnswering: true } || ServingState.RefusesAll);
        if (isDown == _isDown)
        {
            return;
        }

        DownSinceMs = IsUp ? loop.NowMs : DownSinceMs;
        _isDown = isDown;
        loop.WakeAll();
    }

    /// <summary>Replaces the connections, because new ones take another route to the master. A route that works may first deliver its replies.</summary>
    public void LeaveRoute(bool isBroken)
    {
        var broken = _connections.Where(connection => isBroken && connection.IsUsable).ToArray();
        (Control, _reconnectAtMs) = (null, loop.NowMs);
        AwaitSubscribers();
        Array.ForEach(broken, connection => connection.Abandon());
        RetireAll(loop.NowMs + loop.Limits.DrainTimeoutMs);
        Tick();
        loop.Host.RequestTicks();
        loop.WakeAll();
    }

    public void ExpectHandover() => _handoverUntilMs = loop.NowMs + loop.Limits.HandoverTimeoutMs;

    /// <summary>Returns the link to the master, which may still be connecting; null if each connection needs a socket of its own.</summary>
    public ShardLink? FindLink()
    {
        if (!loop.Common.Secret.IsSet || RejectsProof || _link is { IsUnsupported: true })
        {
            return null;
        }

        if (_link is null or { State: ConnectionState.Closed })
        {
            _link = new ShardLink(this, Master!);
            _link.Open();
        }

        return _link;
    }

    /// <summary>Registers a client to be woken when the <see cref="Registration"/> is settled.</summary>
    public void AddWaiter(IWaitingClient client) => _waiters.Add(client);

    public void WakeWaiters()
    {
        foreach (var client in _waiters)
        {
            client.Schedule();
        }

        _waiters.Clear();
    }

    public void Add(MasterConnection connection) => _connections.Add(connection);

    public void Remove(MasterConnection connection) => _connections.Remove(connection);

    public void OnProofRejected()
    {
        if (!RejectsProof)
        {
            loop.Host.Warn($"The master {Master?.Host}:{Master?.Port} has another akkakv.cluster.secret. "
                + $"Until the secrets match, each client needs its own connection to it");
        }

        (RejectsProof, _proofRetryAtMs) = (true, loop.NowMs + ProofRetryMs);
    }

    /// <summary>
    /// Called when a master that had rejected the router's cluster secret accepts it on a new connection. Clients keep their existing connections.
    /// </summary>
    public void OnProofAccepted()
    {
        RejectsProof = false;
        if (Control is { IsUsable: true, IsTrusted: false } control)
        {
            control.Close();
        }
    }

    public void OnReached()
    {
        SilentSinceMs = null;
        if (!_isUnreachable)
        {
            return;
        }

        _isUnreachable = false;
        AwaitSubscribers();
        loop.WakeAll();
    }

    public void OnControlEnded(ControlConnection control)
    {
        if (control != Control)
        {
            return;
        }

        // The master may come back as a newer release.
        Control = null;
        _link = _link is { IsUnsupported: true } ? null : _link;

        // A master that rejects the connection with an error reply still counts as reachable, so that clients get that error.
        var isUnreachable = control is { Socket: null } or { WasReady: false, Refusal: null, IsTrusted: false }
            || (SilentSinceMs is not null && control.Refusal is null);
        if (IsUp && isUnreachable)
        {
            DownSinceMs = loop.NowMs;
        }

        var pauseMs = control.WasReady ? 0 : loop.ClientCount > 0 && control.Refusal is null ? ReconnectMs : ReconnectMaxMs;
        _reconnectAtMs = loop.NowMs + pauseMs;
        if (isUnreachable != _isUnreachable)
        {
            _isUnreachable = isUnreachable;
            loop.WakeAll();
        }

        if (Tick())
        {
            loop.Host.RequestTicks();
        }
    }

    /// <summary>
    /// Closes any of the router's connections to this shard that are due to be closed, and reopens the control connection when a retry is due. Returns whether
    /// it must be called again at the next timer tick.
    /// </summary>
    public bool Tick()
    {
        if (Master is not null && loop.NowMs - _unusedSinceMs >= LingerMs)
        {
            (Master, Control) = (null, null);
            RetireAll(loop.NowMs + loop.Limits.HandoverTimeoutMs);
        }

        if (_hasRetired)
        {
            foreach (var connection in _connections.Where(connection => connection.RetiredUntilMs <= loop.NowMs).ToArray())
            {
                connection.Close();
            }

            _hasRetired = _connections.Any(connection => connection.RetiredUntilMs is not null);
        }

        if (Control is null && IsInUse && Master is { } master && loop.NowMs >= _reconnectAtMs)
        {
            Control = new ControlConnection(this, master);
            Control.Open();
            loop.Host.RequestCron();
        }

        return LostLinks.Tick() || _hasRetired || (Master is not null && (Control is null || !IsInUse));
    }

    /// <summary>Does the periodic maintenance of the shard's connections. Returns whether it must run again, even without clients.</summary>
    public bool Cron(bool hasClients)
    {
        AbandonBrokenConnections();
        JudgeDownReport();
        var isWatched = Control is not null && (_isReportedDown || Control is not { IsUsable: true, IsIdle: true });
        if (hasClients || isWatched || Registration.HasEndedLinks)
        {
            Registration.HasEndedLinks = false;
            Control?.SendHeartbeat();
        }

        if (RejectsProof && loop.NowMs >= _proofRetryAtMs && Control is { IsUsable: true }
            && !_connections.Any(connection => connection is AuthenticationRetryConnection))
        {
            _proofRetryAtMs = loop.NowMs + ProofRetryMs;
            new AuthenticationRetryConnection(this, Control.Address).Open();
        }

        return isWatched;
    }

    public void Close()
    {
        (Master, Control) = (null, null);
        foreach (var connection in _connections.ToArray())
        {
            connection.Close();
        }
    }

    private void AbandonBrokenConnections()
    {
        foreach (var connection in _connections)
        {
            connection.Watch();
        }

        if (Control is { HasTimedOut: true } control)
        {
            loop.Host.Warn($"The master {Master?.Host}:{Master?.Port} does not respond, so its requests fail. Check the master and the network to it");
            SilentSinceMs ??= loop.NowMs - control.SilentMs;
            control.Abandon();
        }

        // A blocked client sends nothing, so only the control connection can show that its link is broken.
        foreach (var connection in _connections.Where(IsBroken).ToArray())
        {
            connection.Abandon();
        }

        bool IsBroken(MasterConnection connection) =>
            connection.HasTimedOut || (_isUnreachable && connection != Control && connection.SilentMs >= loop.Limits.LinkTimeoutMs);
    }

    private void RetireAll(long untilMs)
    {
        _link = null;
        _hasRetired = true;
        foreach (var connection in _connections.ToArray())
        {
            connection.Retire(untilMs);
        }
    }
}
