using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// A consumer group of a stream, viewed without copying; valid until the group is destroyed or the stream's key changes. <c>default</c> stands for none.
/// </summary>
public readonly unsafe struct StreamGroup
{
    /// <summary>The value of <see cref="EntriesRead"/> when the count is unknown.</summary>
    public const long UnknownEntriesRead = -1;

    private readonly KeyValueMemoryBlock _element;
    private readonly KeyHasher? _hasher;

    internal StreamGroup(KeyValueMemoryBlock element, KeyHasher? hasher)
    {
        _element = element;
        _hasher = hasher;
    }

    /// <summary>Whether the consumer group that was looked up exists.</summary>
    public bool Exists => !_element.IsNull;

    /// <summary>The group's name.</summary>
    public ReadOnlySpan<byte> Name => _element.Key;

    /// <summary>The id of the last entry that was delivered to the consumer group.</summary>
    public StreamId LastId => State->LastId;

    /// <summary>How many entries the consumer group has read, or <see cref="UnknownEntriesRead"/>.</summary>
    public long EntriesRead => State->EntriesRead;

    /// <summary>The number of entries delivered to the consumer group and not yet acknowledged.</summary>
    public long PendingCount => State->Pending.Count;

    /// <summary>Number of pending entries that no consumer has.</summary>
    public long NackedCount => State->Nacked.Count;

    /// <summary>Of the group's pending entries that XNACK has released, the one that was released first.</summary>
    public PendingEntry FirstNacked => new(new StreamIdTree(&State->Nacked, null).First);

    /// <summary>The number of consumers in the group.</summary>
    public long ConsumerCount => State->Consumers.Count;

    internal KeyValueMemoryBlock Element => _element;

    internal ConsumerGroupState* State => ConsumerGroupState.Of(_element);

    /// <summary>Finds a consumer of the group by name. If there is none, the result's <see cref="StreamConsumer.Exists"/> is false.</summary>
    public StreamConsumer FindConsumer(ReadOnlySpan<byte> name) =>
        new(new CollectionElementHashTable(&State->Consumers, null, _hasher).Find(name));

    /// <summary>All consumers, ordered by name as Redis orders them.</summary>
    public StreamConsumer[] ConsumersByName()
    {
        var consumers = new List<StreamConsumer>();
        for (var elements = new TableEnumerator(&State->Consumers); elements.MoveNext();)
        {
            consumers.Add(new StreamConsumer(elements.Current));
        }

        consumers.Sort(static (left, right) => left.Name.SequenceCompareTo(right.Name));
        return [.. consumers];
    }

    /// <summary>Finds the consumer group's first pending entry whose id is greater than or equal to the given id.</summary>
    public PendingEntry SeekPending(StreamId id) => new(new StreamIdTree(&State->Pending, null).Seek(id));

    /// <summary>Finds the group's pending entry with this id.</summary>
    public PendingEntry FindPending(StreamId id) => new(new StreamIdTree(&State->Pending, null).Find(id));

    /// <summary>The consumer group's pending entry with the largest id.</summary>
    public PendingEntry LastPending => new(new StreamIdTree(&State->Pending, null).Last);
}

/// <summary>A consumer of a group, viewed without copying; valid until it is deleted or the stream's key changes. <c>default</c> stands for none.</summary>
public readonly unsafe struct StreamConsumer
{
    /// <summary>The value of <see cref="ActiveAtMs"/> for a consumer that has never received a stream entry.</summary>
    public const long NeverActive = -1;

    internal StreamConsumer(KeyValueMemoryBlock element)
    {
        Element = element;
    }

    /// <summary>Whether the consumer that was looked up exists.</summary>
    public bool Exists => !Element.IsNull;

    /// <summary>The consumer's name.</summary>
    public ReadOnlySpan<byte> Name => Element.Key;

    /// <summary>When the consumer was last seen, Unix milliseconds.</summary>
    public long SeenAtMs => State->SeenAtMs;

    /// <summary>When the consumer last received an entry to acknowledge, Unix milliseconds, or <see cref="NeverActive"/>.</summary>
    public long ActiveAtMs => State->ActiveAtMs;

    /// <summary>The number of entries delivered to the consumer and not acknowledged.</summary>
    public long PendingCount => State->Pending.Count;

    internal KeyValueMemoryBlock Element { get; }

    internal ConsumerState* State => ConsumerState.Of(Element);

    /// <summary>Finds the consumer's first pending entry whose id is greater than or equal to the given id.</summary>
    public PendingEntry SeekPending(StreamId id) => new(new StreamIdTree(&State->Pending, null).Seek(id));
}

/// <summary>
/// A view, without copying, of a consumer group's pending entry: a stream entry that was delivered but not acknowledged. It is valid until a pending entry is
/// added or removed. <c>default</c> means no entry.
/// </summary>
public readonly unsafe struct PendingEntry
{
    private readonly IdTreeCursor _position;

    internal PendingEntry(IdTreeCursor position)
    {
        _position = position;
    }

    /// <summary>Whether the pending entry that was looked up exists.</summary>
    public bool Exists => _position.Exists;

    /// <summary>The id of the pending stream entry.</summary>
    public StreamId Id => State->Id;

    /// <summary>When the pending entry was last delivered, Unix milliseconds.</summary>
    public long DeliveredAtMs => State->DeliveredAtMs;

    /// <summary>How often the pending entry was delivered.</summary>
    public long Deliveries => State->Deliveries;

    /// <summary>Whether XNACK has released the pending entry, which then has no consumer and a delivery time of 0.</summary>
    public bool IsNacked => State->Consumer == null;

    /// <summary>The consumer that last received the pending entry, unless XNACK has released the entry.</summary>
    public StreamConsumer Consumer => new(new KeyValueMemoryBlock(State->Consumer));

    /// <summary>
    /// The next pending entry in the list that this entry was read from: the group's pending list, a consumer's pending list, or the list of entries released
    /// by XNACK.
    /// </summary>
    public PendingEntry Next => new(_position.Next);

    internal PendingEntryState* State => (PendingEntryState*)_position.Value;
}
