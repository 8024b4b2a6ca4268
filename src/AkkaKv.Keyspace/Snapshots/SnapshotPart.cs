using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>What a snapshot that goes through large values in parts says of one.</summary>
public enum SnapshotPartKind
{
    /// <summary>A large value begins: <see cref="SnapshotPart.Key"/> and <see cref="SnapshotPart.Count"/> are known, all its elements follow before anything else.</summary>
    Start,

    /// <summary>The next element, in no order that means anything; or of a list or stream the next piece, from front to end.</summary>
    Element,

    /// <summary>Of a stream, behind its nodes: what it remembers beside them (<see cref="SnapshotPart.Stream"/>).</summary>
    Stream,

    /// <summary>Of a stream, then: the next part of its consumer groups (<see cref="SnapshotPart.Group"/>).</summary>
    Group,

    /// <summary>Of a stream of RDB type 26 or later, behind its groups: <see cref="SnapshotPart.Idempotency"/>.</summary>
    Idempotency,

    /// <summary>Of such a stream, then: the next producer (<see cref="SnapshotPart.Producer"/>).</summary>
    Producer,

    /// <summary>All was visited.</summary>
    End,
}

/// <summary>A part of a large value as it was when the snapshot began; valid during the call.</summary>
public readonly ref struct SnapshotPart
{
    internal SnapshotPart(SnapshotPartKind kind, Entry key, long count)
    {
        Kind = kind;
        Key = key;
        Count = count;
    }

    /// <summary>Where in the value this is.</summary>
    public SnapshotPartKind Kind { get; }

    /// <summary>The key, its type and expiry; it has no value.</summary>
    public Entry Key { get; }

    /// <summary>Number of elements of the whole value; of a list or stream, number of its pieces.</summary>
    public long Count { get; }

    /// <summary>Of a hash of which fields expire, when the first one does; else <see cref="Database.NoExpiry"/>.</summary>
    public long NextFieldExpiryMs { get; init; }

    /// <summary>Of a stream: the memory that it takes.</summary>
    public long StreamBytes { get; init; }

    /// <summary>Of a stream: the RDB type that it needs.</summary>
    public byte StreamRdbType { get; init; }

    /// <summary>
    /// With <see cref="SnapshotPartKind.Element"/>, but for lists and streams: its key is the field or member, its string value the field's value, nothing, or the score as a double of 8 bytes, little-endian.
    /// </summary>
    public Entry Element { get; internal init; }

    /// <summary>
    /// With <see cref="SnapshotPartKind.Element"/> of a list: consecutive elements as the entries of a listpack, without its head and end. Of a stream: a node, a whole listpack in
    /// Redis's format.
    /// </summary>
    public ReadOnlySpan<byte> Entries { get; internal init; }

    /// <summary>Of a list: number of <see cref="Entries"/>.</summary>
    public int EntryCount { get; internal init; }

    /// <summary>Of a stream: the id that the ids in the node are relative to.</summary>
    public StreamId StreamNodeId { get; internal init; }

    /// <summary>With <see cref="SnapshotPartKind.Stream"/>: the stream without its nodes, and of its groups only the number.</summary>
    public StreamView Stream { get; internal init; }

    /// <summary>With <see cref="SnapshotPartKind.Group"/>: a part of a consumer group.</summary>
    public StreamGroupPart Group { get; internal init; }

    /// <summary>With <see cref="SnapshotPartKind.Idempotency"/>, and at the end of a stream: its limits and counters of idempotent XADD.</summary>
    public IdempotencyState Idempotency { get; internal init; }

    /// <summary>With <see cref="SnapshotPartKind.Producer"/>: a producer with all its ids.</summary>
    public StreamProducer Producer { get; internal init; }
}

/// <summary>Is called with each part of a large value. It must not change the store.</summary>
/// <param name="state">What the caller handed to the snapshot.</param>
/// <param name="database">The number that the key's database had when the snapshot began.</param>
/// <param name="part">The part.</param>
public delegate void SnapshotPartVisitor<TState>(ref TState state, int database, in SnapshotPart part);
