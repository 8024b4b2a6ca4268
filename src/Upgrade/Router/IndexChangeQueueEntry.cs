using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Upgrade;

/// <summary>
/// A client's entry in the router's <see cref="IndexDefinitionChangeQueue"/>. One entry per client is enough, because a client's requests that change search
/// index definitions run one at a time.
/// </summary>
internal sealed class IndexChangeQueueEntry(RoutedClient client)
{
    private static readonly RouterError EarlierChangeRuns = new(
        RouterErrorKind.NoMaster, "TRYAGAIN A shard has not answered an earlier command that changes or drops search indexes; the command was not executed");

    private LinkedListNode<IndexDefinitionChangeQueue.QueuedIndexDefinitionChange>? _node;
    private RoutedRequest? _request;
    private int _generation;
    private long _joinedAtMs;

    /// <summary>Whether the client is in the queue of index definition changes, so that other clients may be waiting for it.</summary>
    public bool IsQueued => _node is not null;

    private RouterLoop Loop => client.Loop;

    private IndexDefinitionChangeQueue ChangeQueue => Loop.Common.Changes;

    /// <summary>
    /// Returns whether the request may run now. Requests that change search index definitions run one at a time: while other clients are queued ahead, the
    /// request is checked again later, and fails if the queue stays stuck for too long.
    /// </summary>
    public bool TryTake(RoutedRequest request)
    {
        var isFlush = request.Command.Name is "flushall" or "flushdb";
        if (Loop.Common.HasCatalog || (!isFlush && request.Command.Rule.To != RoutingTarget.IndexDefinitions))
        {
            return true;
        }

        LeaveIfDone();
        if (_node is null)
        {
            (_node, _request, _generation,
                _joinedAtMs) = (ChangeQueue.Join(new IndexDefinitionChangeQueue.QueuedIndexDefinitionChange(client, isFlush)), request,
                request.Generation, Loop.NowMs);
        }

        if (ChangeQueue.HasTurn(_node))
        {
            return true;
        }

        if (Loop.NowMs - Math.Max(_joinedAtMs, ChangeQueue.MovedAtMs) < Math.Max(Loop.Limits.ParkTimeoutMs, Loop.Limits.HandoverTimeoutMs))
        {
            Loop.ReviewAtTick(client);
        }
        else
        {
            client.Replies.Fail(request, EarlierChangeRuns);
        }

        return false;
    }

    /// <summary>Leaves the queue of index definition changes if the request is answered or dropped, or the client has disconnected.</summary>
    public void LeaveIfDone()
    {
        if (_node is null || (!client.IsRemoved && _request!.Generation == _generation && _request.State != RequestState.Answered))
        {
            return;
        }

        // Wake the next client in the queue only if it belongs to this thread's event loop. A client of another loop must not be touched from here; it checks
        // the queue itself on its next timer tick.
        if (ChangeQueue.Leave(_node, Loop.NowMs) is { } next && next.Loop == Loop)
        {
            next.Review();
        }

        (_node, _request) = (null, null);
    }
}
