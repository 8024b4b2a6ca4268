using AkkaKv.Definitions.Table;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Decides which of a client's requests must not be in flight together. All others may overtake each other if they are for different shards.</summary>
internal readonly struct RequestOrderRules(RoutedClient client)
{
    private ClientLoopContext Loop => client.Loop;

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
            || (to != RoutingTarget.SplitKeys && client.Forwarder.FanOut.Applies(request));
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
