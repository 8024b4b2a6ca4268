using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>
/// A client request that the router executes in several round trips to the shards, each depending on the replies to the previous one. The client has no other
/// request in flight between these round trips.
/// </summary>
internal abstract class MultiRoundRequest(RoutedClient client, RoutedRequest request)
{
    /// <summary>
    /// How long to retry while shards disagree on an index definition: another client's FT.CREATE or FT.ALTER may still be on its way to some shards.
    /// </summary>
    protected const long DisagreementMs = 1_000;

    /// <summary>
    /// A multi-shard request is attempted at least this many times, because one slow round trip could otherwise use up the whole retry timeout.
    /// </summary>
    private const int AttemptsMin = 3;

    /// <summary>
    /// The pause before a multi-shard request is retried grows by this much with each attempt, because each attempt puts load on all shards again.
    /// </summary>
    private const long PauseStepMs = 20;

    private int _failedAttempts;
    private long _firstFailedAtMs;

    /// <summary>Whether all shards have answered the current round of sub-requests, so that the next round can be sent.</summary>
    public bool IsRoundOver { get; private set; } = true;

    /// <summary>
    /// A shard that must be available before the next sub-requests are sent, although none of them is addressed to that shard; null if there is none.
    /// </summary>
    public virtual RoutedShard? AwaitedShard => null;

    protected RoutedClient Client => client;

    protected RoutedRequest Request => request;

    protected ShardRoutingTable Shards => client.Loop.Shards;

    /// <summary>
    /// How long the router keeps retrying a request that takes several round trips to the shards. It is the same limit as for any other request that a shard
    /// refuses.
    /// </summary>
    protected long RetryTimeoutMs => Math.Max(client.Loop.Limits.ParkTimeoutMs, client.Loop.Limits.HandoverTimeoutMs);

    /// <summary>
    /// The shard to which each sub-request was addressed. The shards are listed separately because a sub-request loses its shard reference if the router
    /// answers it without the shard.
    /// </summary>
    protected List<RoutedShard> Asked { get; } = [];

    /// <summary>
    /// Replaces the per-shard sub-requests with those of the next round trip, or rebuilds the current ones after a slot map change. No sub-request may be in
    /// flight.
    /// </summary>
    public void ReplaceParts()
    {
        var parts = request.Details!.Parts ??= [];
        List<RoutedRequest> former = [.. parts];
        if (!IsRoundOver)
        {
            OnInterrupted(former);
        }

        parts.Clear();
        Asked.Clear();
        AddParts();
        former.ForEach(client.Queue.ReleasePart);
        parts.ForEach(client.Queue.CountPart);
        IsRoundOver = false;
    }

    /// <summary>Called when all shards have answered their sub-requests. Either answers the client's request or sends further sub-requests.</summary>
    public abstract void OnAnswered(List<RoutedRequest> parts);

    /// <summary>Called when the slot map has changed while some per-shard sub-requests were waiting to be sent.</summary>
    protected virtual void OnInterrupted(List<RoutedRequest> parts)
    {
    }

    /// <summary>Adds the per-shard sub-requests of the next round trip, at least one. The replies of the previous round trip are still valid.</summary>
    protected abstract void AddParts();

    /// <summary>Adds a sub-request for a shard to the current round trip, and returns the buffer to write it into.</summary>
    protected ByteBuffer AddPart(RoutedShard shard)
    {
        Asked.Add(shard);
        return client.Forwarder.FanOut.AddPart(request, client.Routes.Of(shard)).Bytes;
    }

    /// <summary>
    /// Returns the shards that own hash slots. If there are none, returns the shard that handles the client's keyless commands, so that this shard produces the
    /// error reply.
    /// </summary>
    protected List<RoutedShard> ListOwners() => [.. Shards.All.Where(shard => shard.HasSlots).DefaultIfEmpty(client.Routes.Home!.Shard)];

    protected void Continue(long pauseMs = 0)
    {
        IsRoundOver = true;
        client.Forwarder.SendAgain(request, pauseMs);
    }

    /// <summary>Schedules another attempt of the request after a pause. Returns false instead if attempts have failed for too long.</summary>
    protected bool TryAgain(long patienceMs)
    {
        if (_failedAttempts++ == 0)
        {
            _firstFailedAtMs = client.Loop.NowMs;
        }

        if (_failedAttempts >= AttemptsMin && client.Loop.NowMs - _firstFailedAtMs >= patienceMs)
        {
            return false;
        }

        Continue(_failedAttempts * PauseStepMs);
        return true;
    }
}
