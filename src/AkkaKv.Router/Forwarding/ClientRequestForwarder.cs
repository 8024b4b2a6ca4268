using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Forwards one client's requests to the masters, in order, as soon as each can be sent. The router uses it for every request, whether the cluster has one
/// shard or many.
/// </summary>
internal sealed class ClientRequestForwarder
{
    /// <summary>The pause before resending a request that was refused twice.</summary>
    private const long RetryPauseMs = 20;

    private readonly RoutedClient _client;
    private readonly ClientLoopContext _loop;
    private readonly RequestPlanner _planner;
    private readonly RequestSender _sender;
    private readonly ClusterTopologyResponder? _topology;

    private ForwardingGate _gate;

    /// <summary>The route of the scripts in flight that are <see cref="ScriptReach.OwnShardSoFar"/>; null if there are none.</summary>
    private ClientShardRoute? _scriptRoute;
    private DedicatedConnection? _aclCheckConnection;
    private long _sentByVersion;

    /// <summary>The rules by which the client's oldest requests got their slots.</summary>
    private KeyPlacement _placement;

    /// <summary>Whether the client may have a write with keys in flight.</summary>
    private bool _hasSentKeys;
    private long _pausedUntilMs = long.MinValue;
    private long _unblockAtMs = long.MinValue;

    public ClientRequestForwarder(RoutedClient client)
    {
        (_client, _loop, _placement) = (client, client.Loop, client.Loop.Requests.Placement);
        _sentByVersion = _loop.Shards.Version;
        Transactions = new ClientTransactionState(client);
        Scripts = new ClientScriptLoader(client);
        Sync = new ClientStateSync(client);
        FanOut = new ShardRequestFanOut(client);
        _planner = new RequestPlanner(client, Transactions);
        _sender = new RequestSender(client);
        _topology = _loop.Common.AdvertisedAddress is { } router ? new ClusterTopologyResponder(client, router) : null;
        Reads = new UnlockedReads(client, _sender);
    }

    public ClientTransactionState Transactions { get; }

    public ClientScriptLoader Scripts { get; }

    public ClientStateSync Sync { get; }

    public ShardRequestFanOut FanOut { get; }

    public UnlockedReads Reads { get; }

    /// <summary>Null until the client has sent a pipeline to a cluster with several shards.</summary>
    public RequestBundler? Bundler { get; private set; }

    public bool NeedsRecovery => _gate.State == ForwardingState.Recovering;

    public RequestTimeouts Timeouts => new(_client, _planner);

    private RequestOrderRules Order => new(_client);

    private ClientShardRoutes Routes => _client.Routes;

    private RequestQueue Queue => _client.Queue;

    private Action WakeFromAnyThread => field ??= () => _loop.Host.Post(_client.Schedule);

    /// <summary>Called when a request has been refused or lost.</summary>
    public void BeginRecovery() => _gate.BeginRecovery();

    public void ForgetCaching() => _planner.ForgetCaching();

    public void OnRemoved(RoutedRequest request)
    {
        if (request.Command.Action == RouterAction.Subscription)
        {
            _loop.Common.Subscriptions.Remove(request);
        }

        if (_gate.Barrier == request)
        {
            _gate.LiftBarrier();
        }
    }

    /// <summary>Sends the client's latest request again, or its next sub-requests if it needs several round trips.</summary>
    public void SendAgain(RoutedRequest request, long pauseMs)
    {
        request.State = RequestState.Unsent;
        SendFrom(request);
        _pausedUntilMs = _loop.NowMs + pauseMs;
    }

    /// <summary>Goes back to a request, and sends those that are unsent from there on. Nothing may be in flight.</summary>
    public void SendFrom(RoutedRequest request)
    {
        Queue.NextToSend = request;
        _gate.LiftBarrier();
    }

    public void Advance()
    {
        if (NeedsRecovery && !TryRecover())
        {
            return;
        }

        Sync.Advance();
        while (Queue.NextToSend is { } request && _gate.TryPass() && !_client.IsDismissed && !_client.IsRemoved)
        {
            if (request.State == RequestState.Unsent && !TrySend(request))
            {
                break;
            }

            // Advance only if the request is still next in the queue, because sending it may have dropped the client's later requests.
            if (Queue.NextToSend == request)
            {
                Queue.NextToSend = request.Next;
            }
        }

        if (_client.IsLeaving && _gate.Barrier is { Blocks: true, State: RequestState.Sent } blocked)
        {
            EndWait(blocked);
        }

        // A recovery that has begun just now may have no reply to wake it.
        if (NeedsRecovery && Routes.InFlight == 0)
        {
            _loop.ReviewAtTick(_client);
        }
    }

    private bool TryRecover()
    {
        if (Routes.InFlight > 0)
        {
            return false;
        }

        _gate.EndRecovery(Routes.InFlight);
        Queue.AssignMissingSlots();
        Reads.Withdraw();
        if (new RequestRetryHandler(_client).Run())
        {
            _pausedUntilMs = _loop.NowMs + RetryPauseMs;
        }

        if (Sync.Pending is { } pending)
        {
            _gate.WaitFor(pending);
        }

        return true;
    }

    private void EndWait(RoutedRequest blocked)
    {
        // Repeat the command that unblocks the client at intervals, because the blocking request may not yet have reached its master when that command was
        // first sent.
        if (_loop.NowMs >= _unblockAtMs)
        {
            _unblockAtMs = _loop.NowMs + RetryPauseMs;
            BlockingRequests.End(_client, blocked);
        }

        _loop.ReviewAtTick(_client);
    }

    /// <summary>Tries to send a request to its master. Returns false if the request must wait, and all later requests with it.</summary>
    private bool TrySend(RoutedRequest request)
    {
        // After the slot map has changed, wait for the client's in-flight requests. Otherwise this request could reach a slot's new owner ahead of an earlier
        // request that the former owner is about to refuse.
        if (_sentByVersion != _loop.Shards.Version && !TryAdoptRouting())
        {
            return false;
        }

        if (_loop.NowMs < _pausedUntilMs || (!request.Command.IsPlain && AwaitsUnlistedClients(request)) || AwaitsSubscription(request))
        {
            _loop.ReviewAtTick(_client);
            return false;
        }

        if (request.Command.Action == RouterAction.Quit)
        {
            _planner.Plan(request);
            _client.Replies.Answer(request, "+OK\r\n"u8);
            return true;
        }

        if (!request.Command.IsPlain && StatusInfoResponder.Is(_client, request))
        {
            return TryAnswerStatus(request);
        }

        if (!Routes.IsAdmitted)
        {
            return Routes.InFlight == 0 && (TrySendFirstLogin(request) || Timeouts.WaitOrGiveUp(request, Routes.Home));
        }

        // A pipeline that is cut after MULTI has not named the transaction's shard yet, and a wrong guess would stall it for a round trip.
        if (request is { Command.Action: RouterAction.Multi, Next: null } && Routes.InFlight > 0 && _loop.Shards.HasSlots)
        {
            return false;
        }

        if (!request.IsPlanned)
        {
            _planner.Plan(request);
        }

        if (request.State != RequestState.Unsent)
        {
            return true;
        }

        if (!request.Command.IsPlain && _topology?.Takes(request) == true)
        {
            return TryAnswerTopology(request);
        }

        if (_sender.TryTunnel(request) || TrySendBundle(request))
        {
            return true;
        }

        if (request is { Details.Slots: { } slots, Transaction: null })
        {
            request.Details.MaySpanShards = _loop.Shards.MaySpanShards(slots[0], slots);
        }

        if (Reads.MustWait(request))
        {
            return false;
        }

        if (request.Details is { MayReadUnlocked: true } && Reads.TrySend(request) is { } isRead)
        {
            return isRead;
        }

        request.Reach = request.Command.IsPlain ? ScriptReach.OwnShard : _loop.ScriptReaches.Of(request);
        var runsAlone = Order.RunsAlone(request);
        if (Routes.InFlight == 0)
        {
            _scriptRoute = null;
        }
        else if (runsAlone || (_scriptRoute is not null && !MayFollowScript(request)))
        {
            return false;
        }

        if (runsAlone && _loop.Common.AwaitsCatalog && FanOut.PrefersCatalog(request))
        {
            return CatalogWait.WaitOrGiveUp(_client, request);
        }

        if (CatalogWait.HoldsExec(_client, request))
        {
            return false;
        }

        _hasSentKeys &= Routes.InFlight > 0;
        var isSent = request.Transaction is null && FanOut.Applies(request) ? TrySendParts(request) : TrySendWhole(request);
        if (isSent && request.State == RequestState.Sent && (runsAlone || Order.IsBarrier(request) || Order.MayRaceSlotMove(request)))
        {
            _gate.WaitFor(request);
        }

        if (isSent)
        {
            Reads.OnSent(request);
            if (request is { Reach: ScriptReach.OwnShardSoFar, State: RequestState.Sent })
            {
                _scriptRoute = request.ShardRoute;
            }
        }

        _hasSentKeys |= isSent && request is { Slot: not RoutedRequest.NoSlot, Command: { MayWrite: true, Action: not RouterAction.Publish } };
        return isSent;
    }

    private bool TrySendBundle(RoutedRequest first)
    {
        if (!Order.MayBeginBundle(first) || (Bundler ??= new RequestBundler(_client, _planner, _sender)).TrySend(first) is not { } last)
        {
            return false;
        }

        Queue.NextToSend = last.Next;
        _gate.WaitFor(last);
        return true;
    }

    /// <summary>Sends a new client's login right behind the setup of its connection. Returns false for any other request, which must wait.</summary>
    private bool TrySendFirstLogin(RoutedRequest request)
    {
        if (request.Command.Action != RouterAction.Login || Routes.Home?.Own is not { TakesFirstLogin: true } own)
        {
            return false;
        }

        if (!request.IsPlanned)
        {
            _planner.Plan(request);
        }

        if (request.State != RequestState.Unsent)
        {
            return true;
        }

        _gate.WaitFor(request);
        return _sender.TrySend(request, own.ShardRoute, own);
    }

    /// <summary>Whether a request can be repeated after a script in flight that turns out to need other shards: it only reads, or is refused with it.</summary>
    private bool MayFollowScript(RoutedRequest request)
    {
        if (request.Transaction is not null)
        {
            return ChooseRoute(request) == _scriptRoute;
        }

        var command = request.Command;
        return command is { IsPlain: true, MayWrite: false }
            || ((command.IsPlain || command.Row?.Has(CommandFlags.RunsScript) == true) && !FanOut.Applies(request) && ChooseRoute(request) == _scriptRoute);
    }

    private bool TryAdoptRouting()
    {
        if (Routes.InFlight > 0)
        {
            return false;
        }

        Queue.AssignMissingSlots();
        if (_placement != _loop.Requests.Placement)
        {
            PlacementRefresh.Run(_client);
        }

        (_sentByVersion, _placement) = (_loop.Shards.Version, _loop.Requests.Placement);
        return true;
    }

    private bool AwaitsUnlistedClients(RoutedRequest request) =>
        _loop.Common.HasUnlistedClients && request.Command.Name is "client|list" or "client|kill"
            && !_loop.HasWaitedTooLong(request.ArrivedAtMs);

    private bool AwaitsSubscription(RoutedRequest request) => _loop.Common.Subscriptions.HasAny && request.Command.Row is { Publishes: true }
        && _loop.Common.Subscriptions.Delays(_loop.Requests.Parse(request)[1], request.ArrivedAtNanoseconds, _loop.NowNanoseconds, WakeFromAnyThread);

    private bool TryAnswerStatus(RoutedRequest request)
    {
        if (!Routes.IsAdmitted && !StatusInfoResponder.HasWaitedForMaster(_client))
        {
            _loop.ReviewAtTick(_client);
            return false;
        }

        if (!request.IsPlanned)
        {
            _planner.Plan(request);
        }

        if (Routes.IsAdmitted && !TryCheckAcl(request))
        {
            return false;
        }

        StatusInfoResponder.Answer(_client, request, isChecked: request.Details is { IsChecked: true });
        return true;
    }

    private bool TryAnswerTopology(RoutedRequest request)
    {
        if (!TryCheckAcl(request))
        {
            return false;
        }

        if (request.State != RequestState.Unsent)
        {
            return true;
        }

        // A master that does not trust the router checks no login for it.
        if (request.Details is not { IsChecked: true })
        {
            return TrySendWhole(request);
        }

        _topology!.Answer(request);
        return true;
    }

    private bool TrySendWhole(RoutedRequest request)
    {
        if (request is { Command.Action: RouterAction.ReplyMode, Transaction: null })
        {
            if (!TryCheckAcl(request))
            {
                return false;
            }

            if (request.State == RequestState.Unsent)
            {
                _planner.ApplyReplyMode(request);
            }

            return true;
        }

        var lane = ChooseRoute(request);
        if (Order.MustFollowOtherShards(lane) || MustFollowForMessages(request, lane) || _sender.MustDrain(request, lane))
        {
            return false;
        }

        if (_sender.FindConnection(request, lane) is not { } connection)
        {
            return Timeouts.WaitOrGiveUp(request, lane);
        }

        // A master ends the connection of a transaction that its quorum has not confirmed in time, and would hold a second attempt just as long.
        if (request.Details?.LostAtRunId is { } runId && runId == connection.RunId && Routes.InFlight == 0
            && _loop.NowMs - request.ArrivedAtMs >= _loop.Limits.RetryTimeoutMs)
        {
            Timeouts.GiveUp(request, RouterErrors.ReadUnanswered);
            return true;
        }

        return _sender.TrySend(request, lane, connection);
    }

    /// <summary>
    /// Tries to send a request's sub-requests to several shards. None is sent until all can be, so a shard that is down leaves the others unchanged.
    /// </summary>
    private bool TrySendParts(RoutedRequest request)
    {
        var parts = FanOut.MakeParts(request);
        var mayBeDeniedInPart = request.Command is { MayWrite: true, Rule.To: RoutingTarget.SplitKeys } && parts.Count > 1 && !_client.State.MustLogIn
            && (_loop.Settings.HasKeyRules || _loop.NowMs < _loop.Common.UsersChangeUntilMs);
        if (mayBeDeniedInPart && !TryCheckAcl(request))
        {
            return false;
        }

        if (request.State != RequestState.Unsent)
        {
            return true;
        }

        var unsent = parts.FindAll(part => part.State == RequestState.Unsent);
        if (unsent.Exists(part => _sender.MustDrain(part, part.ShardRoute!)))
        {
            return false;
        }

        var connections = unsent.ConvertAll(part => _sender.FindConnection(part, part.ShardRoute!));
        if (connections.Contains(null))
        {
            return unsent.Where((_, i) => connections[i] is null).Select(part => part.ShardRoute).ToList().Exists(lane => Timeouts.WaitOrGiveUp(request, lane));
        }

        request.State = RequestState.Sent;
        for (var i = 0; i < unsent.Count; i++)
        {
            _sender.TrySend(unsent[i], unsent[i].ShardRoute!, connections[i]!);
        }

        if (unsent.Count == 0)
        {
            FanOut.OnPartAnswered(request);
        }

        return true;
    }

    private ClientShardRoute ChooseRoute(RoutedRequest request)
    {
        if (request.Transaction is { } transaction)
        {
            return Transactions.RouteOf(transaction);
        }

        var slot = request is { Command.Action: RouterAction.Caching, Next: { } next } ? Transactions.FindNextSlot(next) : request.FirstSlot;
        if (slot >= 0)
        {
            return Routes.Of(_loop.Shards.OwnerOf(slot));
        }

        if (request.Command.Action == RouterAction.Unwatch && Transactions.Watch?.Connection is { IsUsable: true } watching)
        {
            return watching.ShardRoute;
        }

        // Send a script without keys to the first live shard, so that it runs on the same shard for every client.
        return request.Command.Rule.To == RoutingTarget.Keys && _loop.Shards.HasSlots && _loop.Shards.PickLive(0) is { } first
            ? Routes.Of(first)
            : Routes.Home!;
    }

    private bool MustFollowForMessages(RoutedRequest request, ClientShardRoute lane) => request.Command.Action switch
    {
        // While slots are moving, PUBLISH waits for the client's earlier writes even on the same shard, because the shard may refuse such a write, which is
        // then resent to another shard.
        RouterAction.Publish => Routes.InFlight > lane.InFlight || (_hasSentKeys && _loop.Shards.AreSlotsMoving),
        RouterAction.DefineScript or RouterAction.NameScript => Scripts.MustWait(request, lane),
        _ => false,
    };

    /// <summary>
    /// Asks a master to check the ACL permissions for a request that the router will not forward unchanged to one master. Returns false until the master has
    /// answered. If permission is denied, the master's error becomes the request's reply.
    /// </summary>
    private bool TryCheckAcl(RoutedRequest request)
    {
        if (request.Details is { IsChecked: true })
        {
            return true;
        }

        if (_aclCheckConnection is { State: ConnectionState.Ready })
        {
            return false;
        }

        if (Routes.Home!.Own is not { IsUsable: true } home)
        {
            return Timeouts.WaitOrGiveUp(request, Routes.Home);
        }

        if (!home.IsTrusted)
        {
            return true;
        }

        var (details, generation) = (request.EnsureDetails(), request.Generation);
        (_aclCheckConnection = home).Ask(RouterRequestBuilder.Routed("CHECK", _loop.Requests.Parse(request)).View, reply =>
        {
            (_aclCheckConnection, details.IsChecked) = (null, true);
            if (reply.IsError && request.Generation == generation)
            {
                _client.Replies.Answer(request, [(byte)'-', .. reply.Bytes, .. "\r\n"u8]);
            }

            _client.Schedule();
        });
        return false;
    }
}
