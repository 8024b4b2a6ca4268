using AkkaKv.Node.Operations;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>One client's route to one shard. Its requests to that shard are on one connection at a time, which keeps their order.</summary>
internal sealed class ClientShardRoute(ClientEndpoint client, RoutedShard shard)
{
    /// <summary>After a master has refused a client's connection, the router answers that client's requests with the master's error for this long.</summary>
    private const long RefusalMs = 100;

    private long _reconnectAtMs = long.MinValue;
    private MasterAddress? _failedMaster;
    private string? _refusal;
    private bool _isResubscribing;
    private bool _isAtReplica;

    /// <summary>The socket of an idle client's last connection, until the <see cref="IdleClientPacer"/> has time to close it.</summary>
    private IRouterSocket? _formerSocket;

    /// <summary>
    /// The run id of the master that the client was connected to when it last lost an established connection; empty if that master reported no run id.
    /// </summary>
    private string? _lostRunId;

    /// <summary>The connection of the client's last write to this shard.</summary>
    private MasterConnection? _writtenOn;

    /// <summary>The router's registration when that write was answered; 0 if it had none.</summary>
    private long _writtenUnder;

    /// <summary>The same for the first master that has answered writes and was then replaced; null if there is none.</summary>
    private long? _writtenElsewhereUnder;

    /// <summary>Whether a request that another shard has coordinated may have written here.</summary>
    private bool _hasIndirectWrites;

    public ClientEndpoint Client => client;

    public RoutedShard Shard => shard;

    public bool IsHome => client.Routes.Home == this;

    public DedicatedConnection? Own { get; private set; }

    /// <summary>The connection that carries the client's in-flight requests to this shard.</summary>
    public DedicatedConnection? Current { get; private set; }

    public int InFlight { get; private set; }

    /// <summary>When the client's next request started waiting for a connection to this shard.</summary>
    public long? WaitingSinceMs { get; set; }

    /// <summary>Whether the last attempt to connect to this master failed.</summary>
    public bool HasFailed { get; private set; }

    public bool HasWrites => _writtenOn is not null || _hasIndirectWrites;

    /// <summary>The error with which the master has just refused the client's connection.</summary>
    public string? Refusal => IsBackingOff ? _refusal : null;

    private ClientLoopContext Loop => client.Loop;

    private IdleClientPacer Pacer => field ??= Loop.PacerOf(shard);

    /// <summary>Whether the back-off after a failed connection attempt is still running. It does not apply to a new master.</summary>
    private bool IsBackingOff => Loop.NowMs < _reconnectAtMs && shard.Master == _failedMaster;

    /// <summary>
    /// Whether the client's next request to this shard must wait for replies: to its requests on a former connection, or to a change of its state.
    /// </summary>
    public bool MustDrain => Own is { HasPendingStateChange: true } || (InFlight > 0 && !Current!.IsUsable);

    /// <summary>
    /// Returns the connection for the client's next request to this shard; null if no connection is ready yet. Call it only when <see cref="MustDrain"/> is
    /// false.
    /// </summary>
    public DedicatedConnection? FindConnection()
    {
        if (!shard.TakesRequests)
        {
            return null;
        }

        if (InFlight > 0)
        {
            return Current;
        }

        Connect();
        return Own is { IsUsable: true } ? Own : null;
    }

    /// <summary>Opens the client's dedicated connection to the shard's master, unless one exists or the reconnect back-off is running.</summary>
    public void Connect()
    {
        if (Own is { RetiredUntilMs: null })
        {
            return;
        }

        if (client.Routes.MayWait && !Pacer.TryStart(this))
        {
            client.Routes.OnPostponed(this);
            return;
        }

        if (!shard.MayConnect)
        {
            return;
        }

        if (IsBackingOff)
        {
            Loop.ReviewAtTick(client);
            return;
        }

        LeavePacer();
        if (Own is { } retired)
        {
            OnEnded(retired);
        }

        SetResubscribing(client.State.Listens);
        Own = new DedicatedConnection(this, shard.Master!);
        Own.Open();
    }

    /// <summary>Takes over the socket of a connection that is ending, if the client is idle.</summary>
    public bool TryCloseLater(DedicatedConnection connection)
    {
        if (connection != Own || connection is not { WasReady: true, IsIdle: true } || !client.Routes.MayWait)
        {
            return false;
        }

        _formerSocket = connection.Socket;
        Pacer.Add(this);
        return true;
    }

    public void OnTurn()
    {
        LeavePacer();
        client.Review();
    }

    public void OnSent(DedicatedConnection connection, RoutedRequest request)
    {
        RouterInvariant.Check(request.State == RequestState.Unsent, "A request is in flight only once");
        RouterInvariant.Check(InFlight == 0 || connection == Current, "A client's requests to a shard are on one connection at a time");
        (Current, WaitingSinceMs, request.ShardRoute, request.State) = (connection, null, this, RequestState.Sent);
        request.HadNoEffect = false;
        InFlight += request.Count;
        client.Routes.InFlight += request.Count;

        connection.Await(request);
    }

    /// <summary>Records that an in-flight request to this shard was answered or lost.</summary>
    public void OnSettled(RoutedRequest request)
    {
        RouterInvariant.Check(InFlight >= request.Count, "Only a request in flight is answered or lost");
        InFlight -= request.Count;
        client.Routes.InFlight -= request.Count;
    }

    /// <summary>Records that a master has executed a write, which a later WAIT must cover.</summary>
    public void OnWritten(MasterConnection connection)
    {
        if (connection != _writtenOn)
        {
            NoteMaster(connection);
            _writtenOn = connection;
        }

        _writtenUnder = connection.Link is not { } link ? 0 : connection.IsUsable ? shard.Registration.Id : link.Registration;
    }

    /// <summary>Records that a request across shards may have written here, at a master that the router does not know. A later WAIT must cover it.</summary>
    public void OnWrittenIndirectly()
    {
        _hasIndirectWrites = true;
        _writtenElsewhereUnder ??= shard.Registration.Id == 0 ? null : shard.Registration.Id;
    }

    /// <summary>
    /// Whether the master on this connection has all of the client's writes to the shard. It has those of previous masters if it knows the registration of
    /// that time, because a majority had them and no loss was accepted since. Otherwise this returns false once, and stops tracking those writes.
    /// </summary>
    public bool ConfirmHasAllWrites(MasterConnection connection)
    {
        NoteMaster(connection);
        var vouches = _writtenElsewhereUnder is not { } registration || shard.Registration.IsConfirmed(registration, connection);
        if (!vouches)
        {
            (_writtenElsewhereUnder, _writtenOn, _hasIndirectWrites) = (null, null, false);
        }

        return vouches;
    }

    public void OnTrusted(DedicatedConnection connection, bool wasDismissed, bool isReplica)
    {
        _isAtReplica = isReplica;

        // If the router's lost connection went to a node that is still the master, a client that listens for pushed messages has missed some, and disconnecting
        // it is the only way to tell it. If the node is now a replica, it closed the connection during a planned failover, so the client stays connected.
        // So it does at a shard with a quorum, which hides a lost connection.
        if (wasDismissed)
        {
            client.Dismiss(null);
        }
        else if (connection.RunId == _lostRunId && !isReplica && client.State.Listens && connection.Link is null)
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }
    }

    public void OnReady(DedicatedConnection connection)
    {
        // Disconnect a subscriber that reconnected to the master too late, when the router had already stopped delaying requests to wait for subscribers. It
        // may have missed published messages.
        if (_lostRunId is not null && client.State.IsSubscribed && connection is { IsTrusted: true, Link: null } && !shard.AwaitsSubscribers && !_isAtReplica)
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }

        SetResubscribing(false);
        if (_lostRunId is not null)
        {
            client.Notices.FlushCache();
            client.Notices.FlushRedirectedCache(connection);
        }

        _lostRunId = null;
        if (client.State.KnowsId && !connection.HasItsId && client.Routes.WasAdmitted)
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }

        client.Review();
    }

    public void OnEnded(DedicatedConnection connection)
    {
        if (connection != Own)
        {
            return;
        }

        Own = null;
        SetResubscribing(false);
        _refusal = connection.Refusal;
        HasFailed = !connection.WasReady && connection.RetiredUntilMs is null;
        if (HasFailed)
        {
            (_failedMaster, _reconnectAtMs) = (connection.Address, Loop.NowMs + (_refusal is null ? RoutedShard.ReconnectMs : RefusalMs));
        }

        if (connection.WasReady)
        {
            _lostRunId = connection.RetiredUntilMs is null ? connection.RunId ?? "" : "";
        }

        client.Routes.OnEnded(connection);
    }

    /// <summary>Closes the client's dedicated connection to this shard, whose state is not needed any more.</summary>
    public void Disconnect()
    {
        var own = Own;
        (Own, _lostRunId) = (null, null);
        SetResubscribing(false);
        LeavePacer();
        own?.Close();
    }

    private static bool IsSameMaster(MasterConnection a, MasterConnection b) => a == b || (a.IsTrusted && a.RunId == b.RunId && a.Address == b.Address);

    private void NoteMaster(MasterConnection connection) =>
        _writtenElsewhereUnder ??= _writtenOn is null || IsSameMaster(_writtenOn, connection) ? null : _writtenUnder;

    private void LeavePacer()
    {
        Pacer.Remove(this);
        _formerSocket?.Close();
        _formerSocket = null;
    }

    private void SetResubscribing(bool isResubscribing)
    {
        if (isResubscribing != _isResubscribing)
        {
            Loop.Common.CountResubscribing(isResubscribing ? 1 : -1);
        }

        _isResubscribing = isResubscribing;
    }
}
