using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>
/// A request sent to a master that has not replied yet. It is either a client's request, or the router's own request with a callback for the reply.
/// </summary>
internal readonly record struct AwaitedReply(AwaitedRequest? Request, Action<RespValue>? OnReply, int Frames);

/// <summary>The requests on a connection that the master has not answered, in order.</summary>
internal sealed class AwaitedReplies
{
    private readonly Queue<AwaitedReply> _sent = new();

    /// <summary>
    /// The individual requests of a pipelined group that was split while it was the oldest unanswered request. The master's replies to them arrive before all
    /// other replies.
    /// </summary>
    private readonly Queue<AwaitedReply> _members = new();

    public int Count => _members.Count + _sent.Count;

    /// <summary>How many requests were ever sent on the connection. Each member of a group counts.</summary>
    public long SentCount { get; private set; }

    /// <summary>How many of those have left this queue.</summary>
    public long AnsweredCount { get; private set; }

    /// <summary>The client request that the master's next reply answers; null if that reply is for the router itself, or no reply is due.</summary>
    public AwaitedRequest? NextRequest => TryPeek(out var next) ? next.Request : null;

    private Queue<AwaitedReply> Front => _members.Count > 0 ? _members : _sent;

    public void Enqueue(AwaitedReply awaited)
    {
        _sent.Enqueue(awaited);
        SentCount += awaited.Request?.Count ?? 1;
    }

    public bool TryPeek(out AwaitedReply next) => Front.TryPeek(out next);

    public AwaitedReply Dequeue()
    {
        var first = Front.Dequeue();
        AnsweredCount += first.Request?.Count ?? 1;
        return first;
    }

    /// <summary>
    /// If the oldest unanswered request is a group, splits it into its individual requests, so that their replies are handled one
    /// by one.
    /// </summary>
    public void SplitFirst()
    {
        if (!TryPeek(out var first) || first.Request is not { Count: > 1 } group)
        {
            return;
        }

        _sent.Dequeue();
        foreach (var member in group.Receiver.Split(group))
        {
            _members.Enqueue(new AwaitedReply(member, null, 0));
        }
    }
}
