using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Makes the router's decisions about a request that depend on the client's earlier requests: which transaction it belongs to, whether its reply is suppressed,
/// and whether the router refuses it. Each request is planned once, in the order sent.
/// </summary>
/// <remarks>
/// A request that is wrong in two ways may get the other of its two errors than in Redis. CLIENT REPLY, and a subscription command with other than one channel,
/// are refused in a transaction, because Redis's reply to that EXEC is not valid RESP.
/// </remarks>
internal sealed class RequestPlanner(RoutedClient client, ClientTransactionState transactions)
{
    /// <summary>Masters refuse a larger request with keys on several shards.</summary>
    private const int AtomicBytesMax = 128 * 1024 * 1024;

    private readonly ClientReplyModeFilter _filter = new();
    private bool _hasCaching;
    private bool _isReplica;

    public void ForgetCaching() => _hasCaching = false;

    /// <summary>Decides how the router handles a client's request, and replies with an error if the router refuses it.</summary>
    public void Plan(RoutedRequest request)
    {
        if (!_filter.PassesAll || _hasCaching || transactions.Open is not null || client.State.IsSubscribed)
        {
            client.Queue.Split(request);
        }

        var command = request.Command;
        if (command.Action == RouterAction.Reset)
        {
            _filter.Reset();
        }

        (request.IsPlanned, request.IsMuted, request.HasCaching) = (true, _filter.TakeNext(), _hasCaching);
        if (_hasCaching && command.Row?.Parent?.Name != "client")
        {
            _hasCaching = false;
        }

        if (command.IsPlain && request.Slot != RoutedRequest.SeveralSlots && transactions.Open is null && !client.State.IsSubscribed)
        {
            return;
        }

        // A command that is not allowed while subscribed is forwarded like an unknown command: a master refuses it with Redis's error, and it has no effect in
        // the router.
        if (IsBarredBySubscription(command) && request.Slot != RoutedRequest.SeveralSlots && command.Action != RouterAction.Internal)
        {
            request.Command = RoutedCommand.Unknown;
            return;
        }

        var refusal = FindRefusal(request);
        if (refusal is null)
        {
            refusal = transactions.Plan(request);
        }
        else if (transactions.Open is { } open)
        {
            open.IsBroken = open.IsBrokenElsewhere = true;
        }

        if (refusal is not null)
        {
            client.Replies.Fail(request, client.State.MustLogIn ? RouterErrors.NoAuth : refusal);
            return;
        }

        if (request.Transaction is { } transaction)
        {
            if (client.Loop.ScriptReaches.NameOf(request) is { } script)
            {
                (transaction.Scripts ??= []).Add(script);
            }

            return;
        }

        request.Blocks = BlockingRequests.Blocks(client, request);
        if (command.Action == RouterAction.Caching && client.State.CachingArgument is { } word)
        {
            _hasCaching |= client.Loop.Requests.Parse(request).Is(2, Encoding.ASCII.GetBytes(word));
        }
    }

    /// <summary>
    /// Applies a CLIENT REPLY that has passed the ACL check. Masters keep answering, because the replies tell the router which requests were executed.
    /// </summary>
    public void ApplyReplyMode(RoutedRequest request)
    {
        var reply = _filter.Apply(client.Loop.Requests.Parse(request));
        request.IsMuted &= RouterErrors.IsError(reply);
        client.Replies.Answer(request, reply);
    }

    private bool IsBarredBySubscription(RoutedCommand command) => client.State is { IsSubscribed: true, IsResp3: false } && !command.IsAllowedWhenSubscribed;

    private RouterError? FindRefusal(RoutedRequest request)
    {
        var (command, hasSlots) = (request.Command, client.Loop.Shards.HasSlots);
        if (command.Action == RouterAction.Internal)
        {
            return RouterErrors.Internal;
        }

        if (IsBarredBySubscription(command))
        {
            return RouterErrors.Refused(
                $"ERR Can't execute '{command.Name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }

        // The snapshot of a cluster's only shard has all keys.
        if (!hasSlots || (command.Action == RouterAction.Replication && client.Loop.Shards.Only is not null))
        {
            return command.Action == RouterAction.Replication ? FindReplicationRefusal(request) : null;
        }

        if (command.Rule.To == RoutingTarget.Refused)
        {
            return RouterErrors.Refused($"ERR {command.Rule.Reason}");
        }

        if (command.Action == RouterAction.Debug)
        {
            return FindDebugRefusal(request);
        }

        // Only a master can tell whether keys must share a slot. If the client has never reached one, its request gets TRYAGAIN, not CROSSSLOT.
        if (request.Slot != RoutedRequest.SeveralSlots || !client.Routes.WasAdmitted || TryPlanSeveralSlots(request))
        {
            return null;
        }

        return command.Name == "ts.createrule" ? RouterErrors.CrossSlotRule : RouterErrors.CrossSlot;
    }

    /// <summary>Chooses between one atomic request and a part for each shard. Returns false if neither is possible.</summary>
    private bool TryPlanSeveralSlots(RoutedRequest request)
    {
        if (!client.Loop.Shards.HasTransactions)
        {
            return MaySplit(request);
        }

        if (request.Command.Action == RouterAction.Watch)
        {
            request.Command = RoutedCommand.SplitWatch;
        }
        else if (transactions.Open is not null || !PrefersParts(request) || !MaySplit(request))
        {
            var slots = request.EnsureDetails().Slots = client.Loop.Requests.SlotsOf(request);
            request.Details!.MayReadUnlocked = request.Command is { Rule.To: RoutingTarget.SplitKeys, MayWrite: false } && transactions.Open is null;

            // The client has a connection to its home shard already, and any of its shards can coordinate such a command.
            if (request is { Command.Rule.To: RoutingTarget.SplitKeys } && transactions.Open is null
                && slots.FindIndex(slot => client.Loop.Shards.OwnerOf(slot) == client.Routes.Home?.Shard) is > 0 and var home)
            {
                (slots[0], slots[home]) = (slots[home], slots[0]);
            }
        }
        else if (request.Bytes.Length > AtomicBytesMax && client.Loop.Requests.SlotsOf(request) is var all
            && client.Loop.Shards.MaySpanShards(all[0], all))
        {
            client.Loop.Statistics.OversizedSplits++;
        }

        return true;
    }

    /// <summary>A request that can be split does not wait for the feature level.</summary>
    private bool PrefersParts(RoutedRequest request) => client.Loop.Limits.SplitsMultiKey || !client.Loop.Common.HasCatalog
        || request.Bytes.Length > AtomicBytesMax;

    private bool MaySplit(RoutedRequest request) =>
        request.Command.Rule.To == RoutingTarget.SplitKeys
            && (!MsetexArguments.Has(request.Command.Row!) || MsetexArguments.MaySplit(client.Loop.Requests.Parse(request)));

    /// <summary>
    /// Returns an error if a replica tries to sync through the router; a replica is recognised by its earlier REPLCONF listening-port. A client that only wants
    /// a snapshot, such as <c>redis-cli --rdb</c>, is allowed.
    /// </summary>
    private RouterError? FindReplicationRefusal(RoutedRequest request)
    {
        if (request.Command.Name != "replconf")
        {
            return _isReplica ? RouterErrors.Replica : null;
        }

        var arguments = client.Loop.Requests.Parse(request);
        for (var i = 1; i < arguments.Count; i += 2)
        {
            _isReplica |= arguments.Is(i, "listening-port"u8);
        }

        return null;
    }

    /// <summary>DEBUG subcommands for one key go to its shard, and toggles go to all shards. Those that describe or populate one node are refused.</summary>
    private RouterError? FindDebugRefusal(RoutedRequest request)
    {
        var arguments = client.Loop.Requests.Parse(request);
        switch (arguments.Text(1).ToUpperInvariant())
        {
            case "OBJECT" or "SDSLEN" or "LISTPACK" or "QUICKLIST" or "HTSTATS-KEY" or "DIGEST-VALUE" when arguments.Count > 2:
                request.Slot = client.Loop.Requests.Placement.SlotOf(arguments[2]);
                return arguments.Is(1, "DIGEST-VALUE"u8) && arguments.Count > 3 && client.Loop.Shards.Only is null ? RouterErrors.CrossSlot : null;
            case "DIGEST" or "POPULATE" or "HTSTATS" when client.Loop.Shards.Only is not null:
                return null;
            case "DIGEST" or "POPULATE" or "HTSTATS" or "SEGFAULT" or "PANIC" or "RESTART" or "CRASH-AND-RECOVER":
                return RouterErrors.OneServerOnly;
            case "PROTOCOL" or "ERROR" or "STRINGMATCH-LEN" or "HELP":
                request.Command = RoutedCommand.Unknown;
                return null;
            default:
                return null;
        }
    }
}
