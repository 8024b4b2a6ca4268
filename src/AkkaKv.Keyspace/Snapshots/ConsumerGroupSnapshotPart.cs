using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>A snapshot delivers each consumer group of a large stream in several parts. This enum lists the kinds of parts in the order of delivery.</summary>
public enum StreamGroupPartKind
{
    /// <summary>The snapshot iterator produced no data about the stream's consumer group in this call.</summary>
    None,

    /// <summary>
    /// The start of a consumer group: its name, its read position, and its number of pending entries in <see cref="ConsumerGroupSnapshotPart.Count"/>.
    /// </summary>
    Group,

    /// <summary>The next batch of the consumer group's pending entries.</summary>
    Pending,

    /// <summary>
    /// Marks the end of a consumer group's pending entries in the snapshot. <see cref="ConsumerGroupSnapshotPart.Count"/> is the number of consumers that
    /// follow.
    /// </summary>
    Consumers,

    /// <summary>
    /// The start of a stream consumer in the snapshot: its name, its last-seen time, and its number of pending entries in
    /// <see cref="ConsumerGroupSnapshotPart.Count"/>.
    /// </summary>
    Consumer,

    /// <summary>The next batch of the consumer's pending entries.</summary>
    ConsumerPending,

    /// <summary>
    /// Marks the end of a consumer group's consumers in the snapshot. <see cref="ConsumerGroupSnapshotPart.Count"/> is the number of pending entries released
    /// by XNACK, which follow.
    /// </summary>
    NackedCount,

    /// <summary>The next batch of a consumer group's pending entries that XNACK released, in the order of their release.</summary>
    Nacked,
}

/// <summary>A piece of a stream consumer group's state as of the start of a snapshot. Valid only during the callback that receives it.</summary>
public readonly ref struct ConsumerGroupSnapshotPart
{
    internal ConsumerGroupSnapshotPart(StreamGroupPartKind kind)
    {
        Kind = kind;
    }

    /// <summary>What this piece of a consumer group's snapshot contains, such as the group's header, a consumer or a batch of pending entries.</summary>
    public StreamGroupPartKind Kind { get; }

    /// <summary>The name of the group or consumer.</summary>
    public ReadOnlySpan<byte> Name { get; internal init; }

    /// <summary>The number of pending entries or consumers that the snapshot reports next for this consumer group.</summary>
    public long Count { get; internal init; }

    /// <summary>The id of the last stream entry that was delivered to the consumer group.</summary>
    public StreamId LastId { get; internal init; }

    /// <summary>The number of stream entries that the consumer group has read, or <see cref="StreamGroup.UnknownEntriesRead"/> if unknown.</summary>
    public long EntriesRead { get; internal init; }

    /// <summary>When the consumer was last seen, Unix milliseconds.</summary>
    public long SeenAtMs { get; internal init; }

    /// <summary>When the consumer last received an entry to acknowledge, in Unix milliseconds; see <see cref="StreamConsumer.ActiveAtMs"/>.</summary>
    public long ActiveAtMs { get; internal init; }

    /// <summary>A batch of pending entries, in id order unless they were released by XNACK.</summary>
    public ReadOnlySpan<PendingStreamEntrySnapshot> Deliveries { get; internal init; }
}

/// <summary>A stream entry that was delivered to a consumer and not acknowledged.</summary>
/// <param name="Id">The id of the pending stream entry.</param>
/// <param name="DeliveredAtMs">When the stream entry was last delivered, Unix milliseconds.</param>
/// <param name="Deliveries">How often the stream entry was delivered.</param>
public readonly record struct PendingStreamEntrySnapshot(StreamId Id, long DeliveredAtMs, long Deliveries);
