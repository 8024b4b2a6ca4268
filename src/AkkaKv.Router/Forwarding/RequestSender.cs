using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Chooses the connection for a request whose shard is known, and writes the request with any setup commands that it needs.</summary>
internal sealed class RequestSender(RoutedClient client)
{
    private static readonly OwnedRequestArguments Alone = RouterRequestBuilder.Routed("ALONE");

    private DedicatedConnection? _tunnel;

    private ClientTransactionState Transactions => client.Forwarder.Transactions;

    /// <summary>
    /// A write also waits for reads whose replies the master does not keep, because they could be neither recovered nor repeated after it. It waits for the
    /// router's registration too, and so do WAIT and WATCH. Without it, a watch could not be restored after a refused EXEC.
    /// </summary>
    public bool MustDrain(RoutedRequest request, ClientShardRoute lane) =>
        lane.MustDrain || (lane is { InFlight: > 0, Current.Link.IsResting: true } && request.IsRecoverable)
        || (!lane.Shard.Registration.IsSettled && NeedsRegistration(request) && lane.Shard.Registration.Delays(request, lane.Own, client));

    public DedicatedConnection? FindConnection(RoutedRequest request, ClientShardRoute lane)
    {
        if (lane.Shard.Registration.IsAwaited && NeedsRegistration(request))
        {
            return null;
        }

        return lane.FindConnection()
            ?? (request is { Command: { IsPlain: true, MayWrite: false }, Transaction: null } && lane.Own is { TakesFirstRead: true } ? lane.Own : null);
    }

    /// <summary>If the client has sent PSYNC, forwards its request to the master without expecting a reply. Otherwise does nothing and returns false.</summary>
    public bool TryTunnel(RoutedRequest request)
    {
        if (_tunnel is null)
        {
            return false;
        }

        SendWithoutReply(request, _tunnel);
        return true;
    }

    /// <summary>Sends a request on a connection to its master. Returns false if the client's in-flight requests must be answered first.</summary>
    public bool TrySend(RoutedRequest request, ClientShardRoute lane, DedicatedConnection own)
    {
        request.FramesLeft = 1;
        if (client.State.Listens || client.State.IsTracking)
        {
            client.Queue.Split(request);
        }

        var command = request.Command;

        // Before resending a transaction's queued commands to a master, wait for the outstanding replies, because they show whether the transaction has already
        // failed.
        if (request.Transaction is not null && client.Routes.InFlight > 0
            && (!ClientTransactionState.Continues(request, own) || request is { IsQueued: false, Transaction.IsBrokenElsewhere: true }))
        {
            return false;
        }

        if (request is { Transaction: not null, IsQueued: false })
        {
            if (ClientTransactionState.AwaitsWatch(request, own))
            {
                return false;
            }

            if (Transactions.TryFailExec(request, own))
            {
                return true;
            }
        }

        if (request.Blocks && command.Rule.To == RoutingTarget.WrittenShards && !lane.ConfirmHasAllWrites(own))
        {
            client.Replies.Fail(request, RouterErrors.WaitAfterMasterChange);
            return true;
        }

        if (request is { Blocks: true, Details.WaitsUntilMs: not null } && !own.IsTrusted && !BlockingRequests.CanRepeat(client, request))
        {
            client.Replies.Fail(request, RouterErrors.Overtaken);
            return true;
        }

        if (command.Action == RouterAction.Replication && ExpectsNoReply(request))
        {
            if (command.Name != "replconf")
            {
                (_tunnel = own).IsTunnel = true;
            }

            SendWithoutReply(request, own);
            return true;
        }

        own.Link?.Prepare(request, expectsWrites: client.HasWritesInInput && lane.InFlight == 0);
        ClientTransactionState.DiscardOther(request, own);
        SetCaching(request, own);
        Transactions.Prepare(request, own);
        if (request is { IsQueued: false, Transaction.Watch: { } watch })
        {
            watch.NameOthers();
        }

        if (request is { Command.Action: RouterAction.Watch, Transaction: null })
        {
            own.AskForStreamPosition();
        }

        if (command.Action == RouterAction.NameScript)
        {
            client.Forwarder.Scripts.Prepare(own, command, client.Loop.Requests.Parse(request));
        }

        if (command.Action == RouterAction.Subscription && request.Transaction is null)
        {
            request.FramesLeft = client.State.CountConfirmations(command, client.Loop.Requests.Parse(request));
        }

        client.Loop.ScriptReaches.AskIfNew(request, own);
        own.KeepOrder(isNeeded: request.Reach == ScriptReach.OwnShardSoFar);
        if (request.Reach == ScriptReach.AnyShard && own.Link is not null)
        {
            own.Ask(Alone.View);
        }

        if (request.Blocks)
        {
            BlockingRequests.Write(client, request, own);
        }
        else
        {
            own.Output.Write(request.Bytes.Span);
        }

        ClientTransactionState.OnSent(request, own);
        lane.OnSent(own, request);
        if (request is { Command.Action: RouterAction.Login, Transaction: null })
        {
            own.FollowLogin();
        }

        return true;
    }

    private static bool NeedsRegistration(RoutedRequest request) => request.IsRecoverable || request.Command.Rule.To == RoutingTarget.WrittenShards
        || request is { Command.Action: RouterAction.Watch, Transaction: null };

    private bool ExpectsNoReply(RoutedRequest request) =>
        request.Command.Name != "replconf"
            || (client.Loop.Requests.Parse(request) is var arguments && (arguments.Is(1, "ack"u8) || arguments.Is(1, "getack"u8)));

    private void SendWithoutReply(RoutedRequest request, DedicatedConnection own)
    {
        // The master would count a request that the router does not.
        own.Link?.Rest();
        own.Output.Write(request.Bytes.Span);
        own.Schedule();
        client.Replies.Answer(request, default);
    }

    /// <summary>
    /// Sets or clears CLIENT CACHING on a master connection before a request is sent. The flag must apply to the client's next command, whichever shard gets
    /// it, and must not stay set for a later command.
    /// </summary>
    private void SetCaching(RoutedRequest request, DedicatedConnection own)
    {
        if (client.State.CachingArgument is not { } word)
        {
            return;
        }

        if (request.Command.Action == RouterAction.Caching)
        {
            own.HasCaching |= client.Loop.Requests.Parse(request).Text(2).Equals(word, StringComparison.OrdinalIgnoreCase);
            return;
        }

        var opensTransaction = request.Transaction is not null && !ClientTransactionState.Continues(request, own);
        if (request.Transaction is { } transaction)
        {
            transaction.HasCaching |= request.HasCaching;
            if (request.TransactionOffset > 0 && !opensTransaction)
            {
                own.HasCaching &= request.IsQueued && request.Command.Action != RouterAction.Discard;
                return;
            }
        }

        // To clear the connection's CLIENT CACHING flag, send HELLO: any command except CLIENT clears the flag, and ACLs allow HELLO for every user.
        var wanted = request.Transaction?.HasCaching ?? request.HasCaching;
        if (wanted != own.HasCaching)
        {
            own.Ask((wanted ? RouterRequestBuilder.Of("CLIENT", "CACHING", word) : RouterRequestBuilder.Of("HELLO")).View);
        }

        own.HasCaching = wanted && (request.IsQueued || request.Command.Row?.Parent?.Name == "client");
    }
}
