using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>How a <see cref="RequestBundle"/> has ended.</summary>
internal enum BundleOutcome
{
    /// <summary>Each request has its reply.</summary>
    Answered,

    /// <summary>A key has changed while it was read without a lock. The requests are repeated as a round.</summary>
    Changed,

    /// <summary>Nothing has had an effect. The requests are repeated singly, so that each gets its own outcome.</summary>
    Refused,
}

/// <summary>
/// Consecutive requests of a pipeline that take effect at one moment, although they are for several shards. Its client has nothing else in flight, so the
/// bundle takes all replies.
/// </summary>
internal abstract class RequestBundle(RoutedClient client, List<RoutedRequest> members)
{
    /// <summary>The size of the replies so far.</summary>
    public long ReplyBytes { get; protected set; }

    protected RoutedClient Client => client;

    protected List<RoutedRequest> Members => members;

    /// <summary>Returns false, and sends nothing, if a connection is not ready.</summary>
    public abstract bool TrySend(RequestSender sender);

    /// <summary>Takes a piece of the reply to a request that <see cref="TrySend"/> has sent.</summary>
    public abstract void OnReply(DedicatedConnection connection, RoutedRequest request, ReadOnlySpan<byte> piece, ErrorKind error);

    /// <summary>Notes that a reply will not come.</summary>
    public abstract void OnLost();

    /// <summary>Called when nothing is in flight any more. Answers the members that are not to be repeated.</summary>
    public abstract BundleOutcome End();

    /// <summary>An empty request of the bundle's own, which is sent and recovered as one with <paramref name="command"/> would be.</summary>
    protected RoutedRequest TakeOwnRequest(RoutedCommand command)
    {
        var request = client.Loop.Requests.TakeEmpty();
        (request.Command, request.ArrivedAtNanoseconds) = (command, members[0].ArrivedAtNanoseconds);
        return request;
    }

    protected void ReleaseOwnRequest(RoutedRequest request)
    {
        client.Queue.ClearReply(request);
        client.Loop.Requests.Return(request);
    }
}
