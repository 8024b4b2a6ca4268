using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>The kinds of parts in which a snapshot reports a consumer group of a large stream, in order.</summary>
public enum StreamGroupPartKind
{
    /// <summary>This step of the snapshot found no part of the consumer group.</summary>
    None,

    /// <summary>The start of a consumer group: its name, its read position, and its number of pending entries in <see cref="StreamGroupPart.Count"/>.</summary>
    Group,

    /// <summary>The next batch of the consumer group's pending entries.</summary>
    Pending,

    /// <summary>The end of the group's pending entries; <see cref="StreamGroupPart.Count"/> consumers follow.</summary>
    Consumers,

    /// <summary>A consumer begins: its name, its last-seen time, and its number of pending deliveries as <see cref="StreamGroupPart.Count"/>.</summary>
    Consumer,

    /// <summary>The next batch of the consumer's pending entries.</summary>
    ConsumerPending,

    /// <summary>
    /// This snapshot part marks the end of a group's consumers. It is followed by <see cref="StreamGroupPart.Count"/> pending entries that XNACK released.
    /// </summary>
    NackedCount,

    /// <summary>The next entries that XNACK released, in the order of their release.</summary>
    Nacked,
}

/// <summary>A part of a consumer group as it was when the snapshot began; valid during the call.</summary>
public readonly ref struct StreamGroupPart
{
    internal StreamGroupPart(StreamGroupPartKind kind)
    {
        Kind = kind;
    }

    /// <summary>Which part of the consumer group this snapshot part is.</summary>
    public StreamGroupPartKind Kind { get; }

    /// <summary>The name of the group or consumer.</summary>
    public ReadOnlySpan<byte> Name { get; internal init; }

    /// <summary>How many pending entries or consumers follow this part of the consumer group.</summary>
    public long Count { get; internal init; }

    /// <summary>The last entry that was delivered to the group.</summary>
    public StreamId LastId { get; internal init; }

    /// <summary>How many entries the group has read, or <see cref="StreamGroup.UnknownRead"/>.</summary>
    public long EntriesRead { get; internal init; }

    /// <summary>When the consumer was last seen, Unix milliseconds.</summary>
    public long SeenAtMs { get; internal init; }

    /// <summary>See <see cref="StreamConsumer.ActiveAtMs"/>.</summary>
    public long ActiveAtMs { get; internal init; }

    /// <summary>A batch of pending entries, in id order unless they were released by XNACK.</summary>
    public ReadOnlySpan<StreamDelivery> Deliveries { get; internal init; }
}

/// <summary>A stream entry that was delivered to a consumer and not acknowledged.</summary>
/// <param name="Id">The id of the pending stream entry.</param>
/// <param name="DeliveredAtMs">When the stream entry was last delivered, Unix milliseconds.</param>
/// <param name="Deliveries">How often the stream entry was delivered.</param>
public readonly record struct StreamDelivery(StreamId Id, long DeliveredAtMs, long Deliveries);
