using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Feeds;

/// <summary>Turns changes of keys into entries of ordinary streams, once each and in order for each key. Hosts and handlers reach the parts here.</summary>
/// <remarks>
/// <list type="number">
/// <item><c>CommandEffects</c> tells <c>FedChanges</c> of every change, and of every rollback.</item>
/// <item>Before a request's writes are replicated, <see cref="FeedWriter"/> makes the entries. They are part of the same transaction, so a node has an entry
/// exactly if it has its change.</item>
/// <item>If the stream is at this shard, the entry is an XADD (<see cref="FeedStreams"/>). Otherwise it is a record (<see cref="FeedOutboxes"/>), which
/// <see cref="FeedDelivery"/> takes to the stream.</item>
/// <item>A key's entries come from one shard at a time, because its slot moves only when they have arrived (<see cref="FeedHandover"/>).</item>
/// </list>
/// </remarks>
public sealed class ChangeFeeds
{
    private readonly IServerControl _server;
    private readonly FeedStreams _streams;
    private readonly FeedWriter _writer;

    internal ChangeFeeds(IServerControl server, FeedStreams streams, FeedOutboxes outboxes, FeedWriter writer, FeedDelivery delivery, FeedHandover handover) =>
        (_server, _streams, Outboxes, _writer, Delivery, Handover) = (server, streams, outboxes, writer, delivery, handover);

    /// <inheritdoc cref="FeedHandover"/>
    public FeedHandover Handover { get; }

    internal FeedOutboxes Outboxes { get; }

    internal FeedDelivery Delivery { get; }

    /// <inheritdoc cref="FeedStreams.AddedCount"/>
    internal long AddedCount => _streams.AddedCount;

    /// <inheritdoc cref="FeedWriter.DroppedCount"/>
    internal long DroppedCount => _writer.DroppedCount;

    internal long WaitingCount => Outboxes.All.Sum(outbox => (long)outbox.Count);

    /// <summary>The longest time for which an outbox with entries has delivered none.</summary>
    internal long StalledMs =>
        Outboxes.All.Where(outbox => !outbox.IsEmpty).Select(outbox => _server.MonotonicMs - outbox.WaitingSinceMs).DefaultIfEmpty().Max();
}
