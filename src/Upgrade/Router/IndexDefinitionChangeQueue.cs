using AkkaKv.Router.Clients;

namespace AkkaKv.Router.Upgrade;

/// <summary>
/// Queues the requests that change search index definitions, across all of the router's event loops, so that every shard receives the changes in the same
/// order. Thread-safe.
/// </summary>
/// <remarks>
/// FLUSHALL and FLUSHDB drop the indexes, so they are queued with the index definition changes. Their order among themselves does not matter, so they never
/// wait for each other.
/// </remarks>
internal sealed class IndexDefinitionChangeQueue
{
    private readonly Lock _gate = new();
    private readonly LinkedList<QueuedIndexDefinitionChange> _changes = [];
    private long _movedAtMs = long.MinValue;

    /// <summary>When a request was last removed from the head of the queue of index definition changes, in milliseconds.</summary>
    public long MovedAtMs => Volatile.Read(ref _movedAtMs);

    public LinkedListNode<QueuedIndexDefinitionChange> Join(QueuedIndexDefinitionChange entry)
    {
        lock (_gate)
        {
            return _changes.AddLast(entry);
        }
    }

    /// <summary>
    /// Whether a queued request may now change the search index definitions. Once true, this stays true until the request calls <see cref="Leave"/>.
    /// </summary>
    public bool HasTurn(LinkedListNode<QueuedIndexDefinitionChange> node)
    {
        lock (_gate)
        {
            return node.Previous is null || (node.Value.IsFlush && _changes.TakeWhile(entry => entry != node.Value).All(entry => entry.IsFlush));
        }
    }

    /// <summary>
    /// Removes a request from the queue of index definition changes. If it was at the head, returns the client that is next in line; otherwise null.
    /// </summary>
    public RoutedClient? Leave(LinkedListNode<QueuedIndexDefinitionChange> node, long nowMs)
    {
        lock (_gate)
        {
            var wasFirst = node.Previous is null;
            _changes.Remove(node);
            if (!wasFirst)
            {
                return null;
            }

            Volatile.Write(ref _movedAtMs, nowMs);
            return _changes.First?.Value.Client;
        }
    }

    /// <summary>One request in the queue of index definition changes.</summary>
    internal sealed class QueuedIndexDefinitionChange(RoutedClient client, bool isFlush)
    {
        public RoutedClient Client => client;

        public bool IsFlush => isFlush;
    }
}
