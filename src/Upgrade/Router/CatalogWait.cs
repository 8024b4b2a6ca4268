using AkkaKv.Definitions;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Upgrade;

/// <summary>Holds a change of users, settings, functions or indexes back while the cluster's feature level is about to rise to that of the catalog.</summary>
internal static class CatalogWait
{
    /// <summary>Twice the time for a majority to answer, because a new cluster must first find all its voters.</summary>
    private const long WaitMaxMs = 10_000;

    private static readonly RouterError NotAgreed = RouterErrors.Refused(CommonErrorReplies.CatalogNotAgreed);

    /// <summary>Has the request checked again later, or fails it. Returns true if it is answered.</summary>
    public static bool WaitOrGiveUp(RoutedClient client, RoutedRequest request)
    {
        if (client.Loop.NowMs - (request.ArrivedAtNanoseconds / 1_000_000) < WaitMaxMs)
        {
            client.Loop.ReviewAtTick(client);
            return false;
        }

        client.Replies.Fail(request, NotAgreed);
        return true;
    }
}
