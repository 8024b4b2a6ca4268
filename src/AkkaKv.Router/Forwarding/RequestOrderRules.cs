using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Decides which of a client's requests must not be in flight together.</summary>
/// <remarks>
/// With a quorum, requests take effect in their order because they are in flight at only one shard at a time, whose master halts at one that the router will
/// repeat. Otherwise, and with <c>split-multi-key</c>, those for different shards may overtake each other.
/// </remarks>
internal readonly struct RequestOrderRules(RoutedClient client)
{
    private ClientLoopContext Loop => client.Loop;

    /// <summary>Whether a request for one shard must wait for the replies of the others.</summary>
    public bool MustFollowOtherShards(ClientShardRoute lane) => client.Routes.InFlight > lane.InFlight && Loop.Shards.KeepsOrder;

    /// <summary>Whether a request may be sent together with those behind it; see <see cref="RequestBundler"/>.</summary>
    public bool MayBeginBundle(RoutedRequest request) =>
        request is { Next: not null, Transaction: null, Command.MayJoinBundle: true } && client.Routes.InFlight == 0
        && Loop.Shards is { Only: null, KeepsOrder: true } && Loop.Common.HasRemoteCalls
        && client.State is { MustLogIn: false, IsMonitor: false } and ({ IsSubscribed: false } or { IsResp3: true });

    /// <summary>
    /// Whether earlier requests must be answered before this one is sent, and this one before the next: if it changes the client's state, blocks, or needs
    /// several shards.
    /// </summary>
    public bool RunsAlone(RoutedRequest request)
    {
        // A request that is redirected is repeated after those for other slots, and nobody knows the slots of undeclared keys.
        if (request.Reach > ScriptReach.OwnShardSoFar || (request.Reach == ScriptReach.OwnShardSoFar && Loop.Shards.AreSlotsMoving))
        {
            return true;
        }

        var (action, to) = (request.Command.Action, request.Command.Rule.To);
        if (request.Transaction is { } transaction)
        {
            return action == RouterAction.Discard || (!request.IsQueued && (transaction.StateChanges is not null || transaction.MaySpanShards(Loop.Shards)));
        }

        if (request.Blocks || request.Details is { MaySpanShards: true } || request.Command == RoutedCommand.SplitWatch)
        {
            return true;
        }

        if (to == RoutingTarget.Router)
        {
            return action != RouterAction.Caching;
        }

        return action is RouterAction.Replication or RouterAction.FlushScripts || (Loop.Shards.HasSlots && request.Command.Row is { ChangesCatalog: true })
            || (client.Forwarder.FanOut.Applies(request) && (to != RoutingTarget.SplitKeys || Loop.Shards.KeepsOrder));
    }

    /// <summary>
    /// Whether the client's later requests must wait for this request's reply. A multi-slot request needs this while slots are moving: it is refused as a whole
    /// if one of its slots moves, and later requests for its other slots could then overtake it.
    /// </summary>
    public bool IsBarrier(RoutedRequest request) => request.Transaction is not null
        ? request.TransactionOffset == 0 && !client.Forwarder.Transactions.MayPipeline
        : request.Slot == RoutedRequest.SeveralSlots && Loop.Shards.AreSlotsMoving;

    /// <summary>
    /// Whether a request's hash slot has just moved to another shard, which may not know of the move yet. That shard could refuse this request and then execute
    /// the client's next one, so this request could not be retried in order.
    /// </summary>
    public bool MayRaceSlotMove(RoutedRequest request) => !request.IsQueued && Loop.Shards.HasAnyJustMoved
        && (request.Transaction?.Slot ?? request.Slot) is var slot && (slot == RoutedRequest.SeveralSlots || Loop.Shards.HasJustMoved(slot));
}
