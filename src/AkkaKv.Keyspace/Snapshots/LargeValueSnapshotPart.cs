using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>The kinds of parts in which a snapshot reports a large value.</summary>
public enum SnapshotPartKind
{
    /// <summary>
    /// The start of a large value in a snapshot, with <see cref="LargeValueSnapshotPart.Key"/> and <see cref="LargeValueSnapshotPart.Count"/> set. All its
    /// elements follow before any other key.
    /// </summary>
    Start,

    /// <summary>
    /// The next element of a large value, in unspecified order. For a list or stream, it is the next listpack node instead, from front to back.
    /// </summary>
    Element,

    /// <summary>A stream's metadata (<see cref="LargeValueSnapshotPart.Stream"/>), which a snapshot reports after the stream's nodes.</summary>
    Stream,

    /// <summary>
    /// The next part of a stream's consumer group data (<see cref="LargeValueSnapshotPart.Group"/>). A snapshot reports the groups after the stream's metadata.
    /// </summary>
    Group,

    /// <summary>A stream's <see cref="LargeValueSnapshotPart.Idempotency"/> state, which follows its consumer groups from RDB type 26 on.</summary>
    Idempotency,

    /// <summary>
    /// A stream's next producer (<see cref="LargeValueSnapshotPart.Producer"/>), which a snapshot reports after the stream's idempotency state.
    /// </summary>
    Producer,

    /// <summary>Signals that the snapshot has reported all parts of a large value.</summary>
    End,
}

/// <summary>One part of a large value, as it was when the snapshot began. It is valid only during the visitor call that receives it.</summary>
public readonly ref struct LargeValueSnapshotPart
{
    internal LargeValueSnapshotPart(SnapshotPartKind kind, KeyValueEntry key, long count)
    {
        Kind = kind;
        Key = key;
        Count = count;
    }

    /// <summary>Which part of the large value this snapshot part is.</summary>
    public SnapshotPartKind Kind { get; }

    /// <summary>The large value's key, with its type and expiry but without the value.</summary>
    public KeyValueEntry Key { get; }

    /// <summary>The number of elements in the whole value. For a list or stream, it is the number of listpack nodes instead.</summary>
    public long Count { get; }

    /// <summary>For a hash with expiring fields, the earliest expiry; otherwise <see cref="Database.NoExpiry"/>.</summary>
    public long NextFieldExpiryMs { get; init; }

    /// <summary>The memory that a stream takes, in bytes.</summary>
    public long StreamBytes { get; init; }

    /// <summary>The RDB value type with which the stream must be saved.</summary>
    public byte StreamRdbType { get; init; }

    /// <summary>
    /// One hash field or set member, if the part is a <see cref="SnapshotPartKind.Element"/> of a hash, set or sorted set. The entry's key is the field or
    /// member. Its string value is the field's value, empty for a set, or the score as an 8-byte little-endian double.
    /// </summary>
    public KeyValueEntry Element { get; internal init; }

    /// <summary>
    /// The data in a snapshot's <see cref="SnapshotPartKind.Element"/> part of a list or stream. For a list, it is consecutive listpack entries, without the
    /// listpack's header and terminator. For a stream, it is one whole listpack in Redis's format.
    /// </summary>
    public ReadOnlySpan<byte> Entries { get; internal init; }

    /// <summary>The number of list elements in <see cref="Entries"/>.</summary>
    public int EntryCount { get; internal init; }

    /// <summary>The base id of a stream node (one listpack of entries). The node stores its entry ids as differences from the base id.</summary>
    public StreamId StreamNodeId { get; internal init; }

    /// <summary>The stream's metadata and its number of consumer groups, if the part's kind is <see cref="SnapshotPartKind.Stream"/>.</summary>
    public StreamView Stream { get; internal init; }

    /// <summary>A part of a consumer group, if the part's kind is <see cref="SnapshotPartKind.Group"/>.</summary>
    public ConsumerGroupSnapshotPart Group { get; internal init; }

    /// <summary>The stream's limits and counters of idempotent XADD. Set for <see cref="SnapshotPartKind.Idempotency"/> and at the end of a stream.</summary>
    public IdempotencyState Idempotency { get; internal init; }

    /// <summary>A stream producer with all its idempotent ids, if the part's kind is <see cref="SnapshotPartKind.Producer"/>.</summary>
    public IdempotentProducerView Producer { get; internal init; }
}

/// <summary>A callback to which a snapshot passes each part of a large value. The callback must not modify the store.</summary>
/// <param name="state">The caller's state object, which is passed through to the snapshot visitor.</param>
/// <param name="database">The number that the key's database had when the snapshot began.</param>
/// <param name="part">The next part of the large value.</param>
public delegate void SnapshotPartVisitor<TState>(ref TState state, int database, in LargeValueSnapshotPart part);
