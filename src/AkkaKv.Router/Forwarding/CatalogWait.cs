using AkkaKv.Definitions;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Delays requests that need the catalog's feature level while the cluster is about to reach it.</summary>
internal static class CatalogWait
{
    /// <summary>Twice the time for a majority to answer, because a new cluster must first find all its voters.</summary>
    private const long WaitMaxMs = 10_000;

    private static readonly RouterError NotAgreed = RouterErrors.Refused(CommonErrorReplies.CatalogNotAgreed);

    /// <summary>Has a change of users, settings, functions or indexes checked again later, or fails it. Returns true if it is answered.</summary>
    public static bool WaitOrGiveUp(RoutedClient client, RoutedRequest request)
    {
        if (TryWait(client, request))
        {
            return false;
        }

        client.Replies.Fail(request, NotAgreed);
        return true;
    }

    /// <summary>
    /// Below the level, a master refuses an EXEC with keys of other shards. That ends its WATCH, so a second attempt would be aborted. A master that has
    /// registered this router has the level.
    /// </summary>
    public static bool HoldsExec(RoutedClient client, RoutedRequest request) =>
        request is { Transaction: { OtherSlots: not null, Watch.Connection: { Link: not null, Shard.Registration.Id: 0 } }, IsQueued: false }
        && client.Loop.Shards.HasTransactions && TryWait(client, request);

    private static bool TryWait(RoutedClient client, RoutedRequest request)
    {
        if (client.Loop.NowMs - request.ArrivedAtMs >= WaitMaxMs)
        {
            return false;
        }

        client.Loop.ReviewAtTick(client);
        return true;
    }
}
