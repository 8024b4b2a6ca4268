using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Loads the values of an RDB into a database. A listpack or intset within the store's limits is copied whole. Other values are added element by element, to a
/// structure that is sized for the declared count. Duplicate keys and elements are refused.
/// </summary>
/// <param name="database">The database to load into at first.</param>
public class ValueLoader(Database database) : IRdbValueSink, IModuleValueSink, IArrayValueSink
{
    /// <summary>
    /// The maximum number of elements to preallocate for a collection, because the count declared in an RDB cannot be trusted. A larger collection grows as its
    /// elements are loaded.
    /// </summary>
    private const long LargestReserve = 1 << 20;

    private readonly ListpackDuplicateCheck _duplicates = new();
    private readonly RdbStreamValueLoader _stream = new();
    private byte[] _key = [];
    private int _keyLength;
    private RdbKeyMetadata _keyMetadata;
    private DataType _type;
    private long _count;
    private bool _isCreated;
    private bool _isSkipped;
    private StoredValueHandle _location;

    /// <summary>The database that keys are loaded into.</summary>
    protected Database Database { get; set; } = database;

    private EncodingLimits Limits => Database.Contents.Limits;

    private ReadOnlySpan<byte> Key => _key.AsSpan(0, _keyLength);

    /// <inheritdoc/>
    public void OnString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts)
    {
        if (Skips(facts))
        {
            return;
        }

        var before = Database.Count;
        var entry = Database.SetString(key, value, facts.ExpireAtMs);
        if (Database.Count == before)
        {
            throw DuplicateError("key");
        }

        OnLoaded(entry, facts);
    }

    /// <inheritdoc/>
    public void BeginList(ReadOnlySpan<byte> key, in RdbKeyMetadata facts) => Begin(DataType.List, key, 0, facts);

    /// <inheritdoc/>
    public void OnElement(ReadOnlySpan<byte> element)
    {
        if (_isSkipped)
        {
            return;
        }

        Create();
        new ListEditor(_location).PushLast(element);
    }

    /// <inheritdoc/>
    public void OnElements(ReadOnlySpan<byte> listpack)
    {
        if (_isSkipped)
        {
            return;
        }

        Create();
        new ListEditor(_location).Append(listpack);
    }

    /// <inheritdoc/>
    public void BeginSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin(DataType.Set, key, count, facts);

    /// <inheritdoc/>
    public void OnMember(ReadOnlySpan<byte> member)
    {
        if (_isSkipped)
        {
            return;
        }

        Create();
        if (!new SetEditor(_location).Add(member))
        {
            throw DuplicateError("member of a set");
        }
    }

    /// <inheritdoc/>
    public void OnMembers(ReadOnlySpan<byte> listpack)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            OnMember(Listpack.Get(listpack, at).AsBytes(scratch));
        }
    }

    /// <inheritdoc/>
    public void OnIntegers(ReadOnlySpan<byte> intset)
    {
        if (_isSkipped)
        {
            return;
        }

        if (_count <= Limits.SetMaxIntsetEntries)
        {
            Create(ValueLayout.Integers, intset);
            return;
        }

        Create();
        for (var index = 0; index < _count; index++)
        {
            new SetEditor(_location).Add(new CollectionElement(Intset.Get(intset, index)));
        }
    }

    /// <inheritdoc/>
    public void BeginHash(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin(DataType.Hash, key, count, facts);

    /// <inheritdoc/>
    public void OnField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        if (_isSkipped)
        {
            return;
        }

        Create();
        if (!new HashEditor(_location).Set(field, value))
        {
            throw DuplicateError("field of a hash");
        }
    }

    /// <inheritdoc/>
    public void OnFields(ReadOnlySpan<byte> listpack)
    {
        if (_isSkipped)
        {
            return;
        }

        if (_count <= Limits.HashMaxListpackEntries && _duplicates.AreValidFields(listpack, Limits.HashMaxListpackValue))
        {
            Create(ValueLayout.Packed, listpack);
            return;
        }

        Span<byte> fieldScratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> valueScratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            var field = Listpack.Get(listpack, at).AsBytes(fieldScratch);
            at = Listpack.Next(listpack, at);
            OnField(field, Listpack.Get(listpack, at).AsBytes(valueScratch));
        }
    }

    /// <inheritdoc/>
    public void OnExpiringField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long expireAtMs)
    {
        if (_isSkipped)
        {
            return;
        }

        OnField(field, value);
        new HashEditor(_location).SetExpiry(field, expireAtMs);
    }

    /// <inheritdoc/>
    public void OnExpiringFields(ReadOnlySpan<byte> listpack)
    {
        if (_isSkipped)
        {
            return;
        }

        if (_count <= Limits.HashMaxListpackEntries && ExpiringListpack.IsInOrder(listpack)
            && _duplicates.AreValidExpiringFields(listpack, Limits.HashMaxListpackValue))
        {
            Create(ValueLayout.ExpiringPacked, listpack);
            return;
        }

        Span<byte> fieldScratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> valueScratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.First(listpack); at >= 0;)
        {
            var field = Listpack.Get(listpack, at).AsBytes(fieldScratch);
            var valueAt = Listpack.OffsetAfter(listpack, at);
            OnField(field, Listpack.Get(listpack, valueAt).AsBytes(valueScratch));
            var expireAtMs = ExpiringListpack.ExpiryOf(listpack, at);
            if (expireAtMs != Database.NoExpiry)
            {
                new HashEditor(_location).SetExpiry(field, expireAtMs);
            }

            at = Listpack.Next(listpack, Listpack.OffsetAfter(listpack, valueAt));
        }
    }

    /// <inheritdoc/>
    public void BeginSortedSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin(DataType.ZSet, key, count, facts);

    /// <inheritdoc/>
    public void OnScored(ReadOnlySpan<byte> member, double score)
    {
        if (_isSkipped)
        {
            return;
        }

        Create();
        var editor = new SortedSetEditor(_location);
        if (editor.Find(member).Exists)
        {
            throw DuplicateError("member of a sorted set");
        }

        editor.Add(member, score);
        if (editor.View.Count == _count)
        {
            editor.PackIfSmall();
        }
    }

    /// <inheritdoc/>
    public void OnScoredMembers(ReadOnlySpan<byte> listpack)
    {
        if (_isSkipped)
        {
            return;
        }

        if (_count <= Limits.ZsetMaxListpackEntries && ScoreOrderCheck.IsSorted(listpack)
            && _duplicates.AreValidMembers(listpack, Limits.ZsetMaxListpackValue))
        {
            Create(ValueLayout.Packed, listpack);
            return;
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            var member = Listpack.Get(listpack, at).AsBytes(scratch);
            at = Listpack.Next(listpack, at);
            SortedSetScoreParser.TryRead(Listpack.Get(listpack, at), out var score);
            OnScored(member, score);
        }
    }

    /// <inheritdoc/>
    public void BeginStream(ReadOnlySpan<byte> key, in RdbKeyMetadata facts)
    {
        Begin(DataType.Stream, key, 0, facts);
        if (_isSkipped)
        {
            return;
        }

        Create();
        _stream.Begin(_location);
    }

    /// <inheritdoc/>
    public void OnStreamNode(RdbStreamId master, ReadOnlySpan<byte> listpack, int count)
    {
        if (!_isSkipped)
        {
            _stream.AddNode(master, listpack, count);
        }
    }

    /// <inheritdoc/>
    public void OnStreamState(in RdbStreamMetadata state)
    {
        if (!_isSkipped)
        {
            _stream.SetState(state);
        }
    }

    /// <inheritdoc/>
    public void OnStreamGroup(ReadOnlySpan<byte> name, RdbStreamId lastId, long? entriesRead)
    {
        if (!_isSkipped)
        {
            _stream.AddGroup(name, lastId, entriesRead);
        }
    }

    /// <inheritdoc/>
    public void OnStreamPending(RdbStreamId id, long deliveredAtMs, ulong deliveries)
    {
        if (!_isSkipped)
        {
            _stream.AddPending(id, deliveredAtMs, deliveries);
        }
    }

    /// <inheritdoc/>
    public void OnStreamConsumer(ReadOnlySpan<byte> name, long seenAtMs, long? activeAtMs)
    {
        if (!_isSkipped)
        {
            _stream.AddConsumer(name, seenAtMs, activeAtMs);
        }
    }

    /// <inheritdoc/>
    public void OnStreamConsumerPending(RdbStreamId id)
    {
        if (!_isSkipped)
        {
            _stream.AssignPending(id);
        }
    }

    /// <inheritdoc/>
    public void OnStreamNacked(RdbStreamId id)
    {
        if (!_isSkipped)
        {
            _stream.AddNacked(id);
        }
    }

    /// <inheritdoc/>
    public void OnStreamIdempotencyLimits(ulong durationSeconds, ulong maxSize)
    {
        if (!_isSkipped)
        {
            _stream.SetIdempotencyLimits(durationSeconds, maxSize);
        }
    }

    /// <inheritdoc/>
    public void OnStreamIdempotentId(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> name, RdbStreamId entryId)
    {
        if (!_isSkipped)
        {
            _stream.AddIdempotentId(producer, name, entryId);
        }
    }

    /// <inheritdoc/>
    public void OnStreamIdempotencyCounters(ulong added, ulong duplicates)
    {
        if (!_isSkipped)
        {
            _stream.SetIdempotencyCounters(added, duplicates);
        }
    }

    /// <inheritdoc/>
    public void EndValue()
    {
        if (_isCreated && _type == DataType.Stream)
        {
            _stream.End();
        }

        if (_isCreated)
        {
            OnLoaded(_location.Entry, _keyMetadata);
        }

        _location = default;
        _isCreated = false;
        if (_key.Length > LargestReserve)
        {
            _key = [];
        }
    }

    void IArrayValueSink.BeginArray(ReadOnlySpan<byte> key, ulong next, in RdbKeyMetadata facts)
    {
        Begin(DataType.Array, key, 0, facts);
        if (!_isSkipped)
        {
            Create(ValueLayout.Structured, ArrayEditor.EmptyHeader);
            new ArrayEditor(_location).Seek(next);
        }
    }

    void IArrayValueSink.OnArrayElement(ulong index, ReadOnlySpan<byte> value)
    {
        if (!_isSkipped && !new ArrayEditor(_location).Set(index, value))
        {
            throw DuplicateError("position in an array");
        }
    }

    ModuleTypeOperations? IModuleValueSink.FindModule(string name) => ValueTypeRegistry.FindModule(name);

    void IModuleValueSink.OnModuleValue(ModuleTypeOperations type, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields, in RdbKeyMetadata facts)
    {
        Begin(type.Type, key, 0, facts);
        if (_isSkipped)
        {
            return;
        }

        CheckIsNew();
        try
        {
            type.Load(Database, key, fields);
            if (!fields.IsEmpty)
            {
                throw new InvalidDataException("it has too many fields");
            }
        }
        catch (InvalidDataException problem)
        {
            throw new RdbRefusedException($"a damaged value of the module type \"{type.ModuleName}\": {problem.Message}");
        }

        _location = Database.LocationOf(Database.Find(key));
        OnCreated();
        EndValue();
    }

    /// <summary>Whether a key with this metadata is skipped instead of loaded.</summary>
    protected virtual bool Skips(in RdbKeyMetadata facts) => false;

    /// <summary>Called when a key and its value have been fully loaded.</summary>
    protected virtual void OnLoaded(KeyValueEntry entry, in RdbKeyMetadata facts)
    {
    }

    private static RdbRefusedException DuplicateError(string what) => new($"a {what} that occurs twice");

    /// <summary>Begins loading a value from the RDB. Its key is not created until the value's first data arrive and its encoding is known.</summary>
    private void Begin(DataType type, ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts)
    {
        _isSkipped = Skips(facts);
        if (_isSkipped)
        {
            return;
        }

        if (_key.Length < key.Length)
        {
            _key = new byte[Math.Max(key.Length, 256)];
        }

        key.CopyTo(_key);
        (_keyLength, _type, _count, _keyMetadata) = (key.Length, type, count, facts);
    }

    private void Create(ValueLayout layout, ReadOnlySpan<byte> content)
    {
        CheckIsNew();
        _location = Database.Create(Key, _type, layout, content);
        OnCreated();
    }

    private void CheckIsNew()
    {
        if (Database.Find(Key).Exists)
        {
            throw DuplicateError("key");
        }
    }

    private void OnCreated()
    {
        _isCreated = true;
        if (_keyMetadata.ExpireAtMs == RdbKeyMetadata.None)
        {
            return;
        }

        Database.SetExpiry(Key, _keyMetadata.ExpireAtMs);
        _location = Database.LocationOf(Database.Find(Key));
    }

    /// <summary>Creates the key with an empty collection, sized for the declared element count, when the first element is read from the RDB.</summary>
    private void Create()
    {
        if (_isCreated)
        {
            return;
        }

        CheckIsNew();
        var collection = (ICollectionOperations)ValueTypeRegistry.Of(_type);
        _location = collection.CreateEmpty(Database, Key);
        OnCreated();
        collection.Reserve(_location, _count, Math.Min(_count, LargestReserve), Limits);
    }
}
