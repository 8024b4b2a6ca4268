using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Decides how long a client's request waits for a master, and what the client gets afterwards.</summary>
internal readonly struct RequestTimeouts(RoutedClient client, RequestPlanner planner)
{
    private ClientLoopContext Loop => client.Loop;

    /// <summary>Handles a request for which no connection to a master is available. Returns true if the request has timed out and been answered.</summary>
    public bool WaitOrGiveUp(RoutedRequest request, ClientShardRoute? lane)
    {
        var sinceMs = Math.Max(
            request.ArrivedAtMs, lane is null ? long.MinValue : lane.Shard.SilentSinceMs ?? (lane.WaitingSinceMs ??= Loop.NowMs));

        // If this shard is down while another is up, count the request's timeout from when the shard went down. Otherwise a shard that stays down would keep
        // delaying the client's requests to the other shards.
        if (lane is { Shard.IsUp: false } && Loop.Shards.PickLive(0) is not null)
        {
            sinceMs = Math.Min(sinceMs, lane.Shard.DownSinceMs);
        }

        // Do not time the request out if the master has accepted the connection but not finished the handshake: that master is busy or paused, not down.
        var isBusy = lane is { Shard.IsUp: true, Own.State: ConnectionState.Greeting or ConnectionState.Introducing, HasFailed: false };
        if (lane?.Refusal is null && (isBusy || !Loop.HasWaitedTooLong(sinceMs)))
        {
            Loop.ReviewAtTick(client);
            return false;
        }

        // Wait for the in-flight requests before failing a request that the router handles itself, because failing it may also drop the client's later
        // requests.
        if (client.Routes.InFlight > 0 && request.Command.Rule.To == RoutingTarget.Router)
        {
            return false;
        }

        GiveUp(request, lane?.Refusal is { } refusal ? RouterErrors.ConnectionRefused(refusal) : RouterErrors.NoMaster);
        return true;
    }

    public void GiveUp(RoutedRequest request, RouterError error)
    {
        client.Queue.Split(request);
        if (!request.IsPlanned)
        {
            planner.Plan(request);
        }

        if (request.State != RequestState.Unsent)
        {
            return;
        }

        if (request.Details?.Rounds is { IsRoundOver: true })
        {
            client.Forwarder.FanOut.MakeParts(request);
        }

        if (request.Details?.Parts is { Count: > 0 } parts)
        {
            foreach (var part in parts.FindAll(part => part.State == RequestState.Unsent))
            {
                client.Replies.Fail(part, error);
            }

            // A transaction that follows must not run unwatched.
            if (request.Command.Action == RouterAction.Watch)
            {
                client.EndAt(request.Next);
            }

            return;
        }

        // Reply OK to DISCARD even though no master is available. After an error reply, the client would assume that it had left the transaction, while its
        // next commands were only being queued.
        if (request is { Transaction: not null, Command.Action: RouterAction.Discard })
        {
            client.Replies.Answer(request, "+OK\r\n"u8);
            return;
        }

        // Reply to a blocking command as if it had timed out, because job queue clients treat an error from a blocking command as fatal.
        if (request is { Blocks: true, Details.WaitsUntilMs: not null, Command.Rule.To: not RoutingTarget.WrittenShards })
        {
            client.Replies.Answer(request, client.Replies.NullArray);
            return;
        }

        client.Replies.Fail(request, error);

        // Close the connection after a failed request that would have changed the client's state. Otherwise the client's later requests would run as the wrong
        // user, in the wrong database or outside their transaction.
        var isMulti = request is { Transaction: not null, TransactionOffset: 0 };
        if (isMulti || (request.Transaction is null && (request.Command.Action is RouterAction.Login or RouterAction.Reset or RouterAction.Watch
            || request.Command.Name is "select" or "client|tracking")))
        {
            client.EndAt(request.Next);
        }
    }
}
