using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Gives a client's waiting requests their slots by new placement rules. None of them may be in flight.</summary>
internal static class PlacementRefresh
{
    public static void Run(RoutedClient client)
    {
        var (pool, transactions) = (client.Loop.Requests, client.Forwarder.Transactions);
        HashSet<RoutedTransaction> concerned = transactions.Open is { } open ? [open] : [];
        for (var request = client.Queue.Head; request is not null; request = request.Next)
        {
            if (request.Transaction is { } transaction)
            {
                concerned.Add(transaction);
            }

            // A request that has been split is split again, like after a slot move.
            if (request is not { Slot: not RoutedRequest.NoSlot, Command.Row.Keys.Count: > 0, Details: null or { Parts: null } })
            {
                continue;
            }

            pool.AssignSlots(request);
        }

        transactions.Review();
        foreach (var transaction in concerned)
        {
            transaction.Watch?.Review(client.Loop.Shards);
            transaction.Slot = transaction.Watch?.Slot ?? RoutedRequest.NoSlot;
            transaction.Watch?.Slots.Keys.ToList().ForEach(transaction.AddSlot);
            pool.SlotsOf(transaction.Log).ForEach(transaction.AddSlot);
        }
    }
}
