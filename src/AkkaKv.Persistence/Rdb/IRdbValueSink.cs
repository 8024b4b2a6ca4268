namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Receives keys with their values. A string arrives in one call. Any other value arrives as a begin call, any number of element calls and an end call, so that
/// even a large value needs no buffer. Spans are valid during the call only.
/// </summary>
/// <remarks>
/// Counts come from the file and are only hints: memory reserved for them must be bounded. The sink must check that elements are distinct. Listpacks and
/// intsets that are passed whole are fully validated: they are well-formed, have complete pairs, numeric scores and ascending integers.
/// </remarks>
public interface IRdbValueSink
{
    /// <summary>Receives a key with a string value.</summary>
    void OnString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts);

    /// <summary>A key with a list; <see cref="OnElement"/> and <see cref="OnElements"/> follow in the list's order. It may turn out empty.</summary>
    void BeginList(ReadOnlySpan<byte> key, in RdbKeyMetadata facts);

    /// <summary>Receives the next element of the list being read.</summary>
    void OnElement(ReadOnlySpan<byte> element);

    /// <summary>The list's next elements: all entries of a listpack, one or more.</summary>
    void OnElements(ReadOnlySpan<byte> listpack);

    /// <summary>A key with a set; <see cref="OnMember"/>, <see cref="OnMembers"/> or <see cref="OnIntegers"/> follow.</summary>
    void BeginSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts);

    /// <summary>Receives a member of the set being read.</summary>
    void OnMember(ReadOnlySpan<byte> member);

    /// <summary>Receives a whole set as a listpack of members.</summary>
    void OnMembers(ReadOnlySpan<byte> listpack);

    /// <summary>Receives a whole set as an intset.</summary>
    void OnIntegers(ReadOnlySpan<byte> intset);

    /// <summary>
    /// A key with a hash; <see cref="OnField"/> and <see cref="OnExpiringField"/>, <see cref="OnFields"/>, or <see cref="OnExpiringFields"/> follow.
    /// </summary>
    void BeginHash(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts);

    /// <summary>Receives a field of the hash being read.</summary>
    void OnField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value);

    /// <summary>Receives a hash field that expires, with its expiry in Unix milliseconds.</summary>
    void OnExpiringField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long expireAtMs);

    /// <summary>The whole hash as a listpack: field, value, field, value, …</summary>
    void OnFields(ReadOnlySpan<byte> listpack);

    /// <summary>
    /// The whole hash as a listpack: field, value, expiry in Unix milliseconds or 0, field, … The sink must check that it is ordered by expiry.
    /// </summary>
    void OnExpiringFields(ReadOnlySpan<byte> listpack);

    /// <summary>A key with a sorted set; <see cref="OnScored"/> or <see cref="OnScoredMembers"/> follow.</summary>
    void BeginSortedSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts);

    /// <summary>A member of the sorted set; members come in any order. The score is a number.</summary>
    void OnScored(ReadOnlySpan<byte> member, double score);

    /// <summary>The whole sorted set as a listpack: member, score, member, score, … The sink must check the order.</summary>
    void OnScoredMembers(ReadOnlySpan<byte> listpack);

    /// <summary>
    /// Begins a key that holds a stream. The next calls deliver its listpack nodes in id order, its metadata, and its consumer groups. Each group is followed
    /// by its pending entries, and then by each consumer with that consumer's own pending entries.
    /// </summary>
    void BeginStream(ReadOnlySpan<byte> key, in RdbKeyMetadata facts);

    /// <summary>Receives a listpack node of the stream being read.</summary>
    /// <param name="master">The stream node's base id (Redis's "master id"). The node stores each entry's id as a difference from it.</param>
    /// <param name="listpack">The validated listpack with the stream node's master entry and entries.</param>
    /// <param name="count">The number of entries in the stream node that are not deleted, 0 or more.</param>
    void OnStreamNode(RdbStreamId master, ReadOnlySpan<byte> listpack, int count);

    /// <summary>Receives the metadata of the stream being read, after all of its listpack nodes.</summary>
    void OnStreamState(in RdbStreamMetadata state);

    /// <summary>Receives a consumer group of the stream being read.</summary>
    /// <param name="name">The consumer group's name.</param>
    /// <param name="lastId">The id of the last entry delivered to the consumer group.</param>
    /// <param name="entriesRead">The group's count of entries read; -1 if it is not known; null if the file is of a version that did not have it.</param>
    void OnStreamGroup(ReadOnlySpan<byte> name, RdbStreamId lastId, long? entriesRead);

    /// <summary>Receives a pending entry of the most recently read consumer group: one that was delivered but not acknowledged.</summary>
    void OnStreamPending(RdbStreamId id, long deliveredAtMs, ulong deliveries);

    /// <summary>Receives a consumer of the most recently read group; its pending entries follow.</summary>
    /// <param name="name">The consumer's name.</param>
    /// <param name="seenAtMs">When the consumer was last seen, in Unix milliseconds.</param>
    /// <param name="activeAtMs">When the consumer last got an entry; -1 for never; null if the RDB's version does not record it.</param>
    void OnStreamConsumer(ReadOnlySpan<byte> name, long seenAtMs, long? activeAtMs);

    /// <summary>Assigns one of the group's pending entries to the most recently read consumer.</summary>
    void OnStreamConsumerPending(RdbStreamId id);

    /// <summary>
    /// Receives a pending entry of the consumer group that XNACK has released, so that it has no consumer. Such entries follow the consumers, in the order in
    /// which they were released.
    /// </summary>
    void OnStreamNacked(RdbStreamId id);

    /// <summary>
    /// Receives a stream's limits on the ids that it remembers to deduplicate XADD. Called after the consumer groups, and only for RDB types that store these
    /// limits.
    /// </summary>
    void OnStreamIdempotencyLimits(ulong durationSeconds, ulong maxSize);

    /// <summary>
    /// Receives an id that a stream's producer supplied to deduplicate XADD, and the entry that was added with it. A producer's oldest id comes first.
    /// </summary>
    void OnStreamIdempotentId(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> name, RdbStreamId entryId);

    /// <summary>
    /// Receives a stream's counters for idempotent XADD: the total number of deduplication ids recorded, and of duplicates detected. Called after the
    /// deduplication ids themselves.
    /// </summary>
    void OnStreamIdempotencyCounters(ulong added, ulong duplicates);

    /// <summary>Ends the list, set, hash, sorted set or stream being read.</summary>
    void EndValue();
}

/// <summary>The id of an entry of a stream.</summary>
/// <param name="Ms">The first half of the stream id, in Unix milliseconds.</param>
/// <param name="Sequence">The second half of the stream id: the sequence number within the millisecond.</param>
public readonly record struct RdbStreamId(ulong Ms, ulong Sequence) : IComparable<RdbStreamId>
{
    /// <inheritdoc/>
    public int CompareTo(RdbStreamId other) => Ms == other.Ms ? Sequence.CompareTo(other.Sequence) : Ms.CompareTo(other.Ms);
}

/// <summary>A stream's metadata in an RDB. RDB versions before 10 store only the length and the last id, so the other fields are then null.</summary>
/// <param name="Length">The number of entries in the stream.</param>
/// <param name="LastId">The last id that was added to the stream.</param>
/// <param name="FirstId">The id of the stream's first entry; zero if there is none.</param>
/// <param name="MaxDeletedId">The largest id that was deleted from the stream.</param>
/// <param name="EntriesAdded">How many entries were ever added to the stream.</param>
public readonly record struct RdbStreamMetadata(
    ulong Length, RdbStreamId LastId, RdbStreamId? FirstId, RdbStreamId? MaxDeletedId, ulong? EntriesAdded);
