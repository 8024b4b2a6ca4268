using System.Diagnostics;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A read-only view of a stream. Valid until the next change to its database; changes to consumer groups do not invalidate it.</summary>
public readonly unsafe ref struct StreamView
{
    private readonly KeyValueMemoryBlock _block;
    private readonly KeyHasher? _hasher;

    internal StreamView(KeyValueMemoryBlock block, KeyHasher? hasher)
    {
        Debug.Assert(block.Type == DataType.Stream);
        _block = block;
        _hasher = hasher;
    }

    /// <summary>The number of entries in the stream.</summary>
    public long Length => Root->Length;

    /// <summary>How many entries were ever added to the stream.</summary>
    public long EntriesAdded => Root->EntriesAdded;

    /// <summary>The stream's last id, from XADD or XSETID.</summary>
    public StreamId LastId => Root->LastId;

    /// <summary>The id of the first entry; zero if there is none.</summary>
    public StreamId FirstId => Root->FirstId;

    /// <summary>The largest id that was deleted from the stream.</summary>
    public StreamId MaxDeletedId => Root->MaxDeletedId;

    /// <summary>The number of the stream's consumer groups.</summary>
    public long GroupCount => Root->Groups.Count;

    /// <summary>The number of listpack nodes that hold the stream's entries.</summary>
    public long NodeCount => Root->Nodes.Count;

    /// <summary>The number of entries in the oldest listpack node; 0 if there is none.</summary>
    public int FirstNodeLength => new StreamIdTree(&Root->Nodes, null).First is { Exists: true } first ? StreamNode.Of(first).Count : 0;

    /// <summary>The memory of the stream's entries, consumer groups and producers.</summary>
    public long Bytes => Root->Bytes;

    /// <summary>The stream's limits and counters for idempotent XADD.</summary>
    public IdempotencyState Idempotency => Root->Producers == null ? default : Root->Producers->State;

    /// <summary>Enumerates the stream's consumer groups, in unspecified order. No group may be added or destroyed during the enumeration.</summary>
    public StreamGroupEnumerator Groups => new(&Root->Groups, _hasher);

    /// <summary>The oldest RDB type that holds the stream's state, so that as many servers as possible can read it.</summary>
    internal byte RdbType => Root->NackedCount > 0 ? RdbValueType.StreamListpacks5
        : Idempotency.MustBeSaved ? RdbValueType.StreamListpacks4
        : RdbValueType.StreamListpacks2;

    private StreamValueHeader* Root => (StreamValueHeader*)_block.ValueAddress;

    /// <summary>Enumerates the entries between two ids, both included.</summary>
    public StreamRange Range(StreamId first, StreamId last, bool backwards = false) => new(new StreamIdTree(&Root->Nodes, null), first, last, backwards);

    /// <summary>Whether the stream has an entry with this id.</summary>
    public bool Contains(StreamId id)
    {
        var range = Range(id, id);
        return range.MoveNext();
    }

    /// <summary>The id of the stream's last entry that is not deleted; zero if there is none.</summary>
    public StreamId LastPresentId
    {
        get
        {
            var range = Range(StreamId.Min, StreamId.Max, backwards: true);
            return range.MoveNext() ? range.Current.Id : StreamId.Min;
        }
    }

    /// <summary>
    /// The id of the first entry stored in the stream, even if that entry is marked as deleted; <see cref="StreamId.Max"/> if the stream has no listpack nodes.
    /// </summary>
    public StreamId FirstStoredId
    {
        get
        {
            var first = new StreamIdTree(&Root->Nodes, null).First;
            if (!first.Exists)
            {
                return StreamId.Max;
            }

            var node = StreamNode.Of(first);
            var at = node.EntriesAt;
            return at < node.Pack.Length - 1 ? node.EntryAt(at).Id : node.MasterId;
        }
    }

    /// <summary>Finds one of the stream's consumer groups by name. If there is none, the result's <see cref="StreamGroup.Exists"/> is false.</summary>
    public StreamGroup FindGroup(ReadOnlySpan<byte> name) => new(new CollectionElementHashTable(&Root->Groups, null, _hasher).Find(name), _hasher);

    /// <summary>All consumer groups of the stream, sorted by name as in Redis.</summary>
    public StreamGroup[] GroupsByName()
    {
        var groups = new List<StreamGroup>();
        for (var elements = new TableEnumerator(&Root->Groups); elements.MoveNext();)
        {
            groups.Add(new StreamGroup(elements.Current, _hasher));
        }

        groups.Sort(static (left, right) => left.Name.SequenceCompareTo(right.Name));
        return [.. groups];
    }

    /// <summary>
    /// Looks up an id that a producer has used with idempotent XADD. If it is unknown, the result's <see cref="IdempotentId.Exists"/> is false.
    /// </summary>
    public IdempotentId FindIdempotentId(ReadOnlySpan<byte> producerName, ReadOnlySpan<byte> name)
    {
        var producer = Root->Producers == null ? default : new CollectionElementHashTable(&Root->Producers->Producers, null, _hasher).Find(producerName);
        return producer.IsNull
            ? default
            : new IdempotentId(new CollectionElementHashTable(&IdempotentProducerState.Of(producer)->Ids, null, _hasher).Find(name));
    }

    /// <summary>All producers that have used idempotent XADD on the stream, sorted by name as in Redis.</summary>
    public IdempotentProducerView[] ProducersByName()
    {
        if (Root->Producers == null)
        {
            return [];
        }

        var producers = new List<IdempotentProducerView>();
        for (var elements = new TableEnumerator(&Root->Producers->Producers); elements.MoveNext();)
        {
            producers.Add(new IdempotentProducerView(elements.Current));
        }

        producers.Sort(static (left, right) => left.Name.SequenceCompareTo(right.Name));
        return [.. producers];
    }

    /// <summary>Enumerates the stream's nodes, each a listpack of entries.</summary>
    public StreamNodeEnumerator Nodes => new(new StreamIdTree(&Root->Nodes, null).First);

    /// <summary>
    /// Whether a stream entry at or after this id was deleted. If so, the entries remaining from that id on are fewer than those that were added.
    /// </summary>
    public bool HasDeletedFrom(StreamId id) => Length > 0 && MaxDeletedId != StreamId.Min && FirstId <= MaxDeletedId && id <= MaxDeletedId;

    /// <summary>
    /// How many entries were ever added to the stream up to the given id; <see cref="StreamGroup.UnknownEntriesRead"/> if that cannot be derived from the
    /// stream's metadata.
    /// </summary>
    public long AddedUpTo(StreamId id)
    {
        if (EntriesAdded == 0)
        {
            return 0;
        }

        if ((Length == 0 && id <= LastId) || id == LastId)
        {
            return EntriesAdded;
        }

        if (id < LastId && (MaxDeletedId == StreamId.Min || MaxDeletedId < FirstId))
        {
            if (id < FirstId)
            {
                return EntriesAdded - Length;
            }

            if (id == FirstId)
            {
                return EntriesAdded - Length + 1;
            }
        }

        return StreamGroup.UnknownEntriesRead;
    }

    /// <summary>How many stream entries a consumer group has not read yet; false if that is not known.</summary>
    public bool TryGetLag(StreamGroup group, out long lag)
    {
        lag = 0;
        if (EntriesAdded == 0)
        {
            return true;
        }

        var read = group.EntriesRead != StreamGroup.UnknownEntriesRead && !HasDeletedFrom(group.LastId) ? group.EntriesRead : AddedUpTo(group.LastId);
        lag = EntriesAdded - read;
        return read != StreamGroup.UnknownEntriesRead;
    }
}

/// <summary>Enumerates a stream's consumer groups.</summary>
public ref struct StreamGroupEnumerator
{
    private readonly KeyHasher? _hasher;
    private TableEnumerator _elements;

    internal unsafe StreamGroupEnumerator(HashTableHeader* groups, KeyHasher? hasher)
    {
        _elements = new TableEnumerator(groups);
        _hasher = hasher;
    }

    /// <summary>The group at the enumerator's position.</summary>
    public readonly StreamGroup Current => new(_elements.Current, _hasher);

    /// <summary>The enumerator itself, for foreach.</summary>
    public readonly StreamGroupEnumerator GetEnumerator() => this;

    /// <summary>Advances to the next consumer group; false at the end.</summary>
    public bool MoveNext() => _elements.MoveNext();
}

/// <summary>Enumerates a stream's nodes.</summary>
public ref struct StreamNodeEnumerator
{
    private IdTreeCursor _next;
    private IdTreeCursor _current;

    internal StreamNodeEnumerator(IdTreeCursor first)
    {
        _next = first;
    }

    /// <summary>The base id of the stream's current listpack node. The node stores its entries' ids as differences from this id.</summary>
    public readonly StreamId MasterId => _current.Id;

    /// <summary>The stream's current node, which is a listpack of entries in Redis's format.</summary>
    public readonly unsafe ReadOnlySpan<byte> Pack => new StreamBlock(_current.Value).Pack;

    /// <summary>Advances to the next stream node; false at the end.</summary>
    public bool MoveNext()
    {
        _current = _next;
        if (_next.Exists)
        {
            _next = _next.Next;
        }

        return _current.Exists;
    }
}
