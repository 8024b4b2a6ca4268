using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Handlers.HyperLogLogs;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Persistence.Rdb.Packed;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Computes a digest of each key in a master's snapshot while the snapshot arrives. A value's digest is the sum of its elements' hashes, so it does not depend
/// on the encoding or on hash table order.
/// </summary>
/// <remarks>
/// The digest leaves out data that also differs between a master and its replicas: access times, a HyperLogLog's form and cached estimate, the sign of a zero
/// score, and a stream's counters, delivery times, idle consumers and idempotent ids. A module's value is loaded first, because its saved form differs between
/// servers.
/// <para>Of a top-k list only the parameters count, and of a t-digest the compression, extremes and total weight.</para>
/// </remarks>
/// <param name="digests">Receives the digest of each key.</param>
/// <param name="slots">The slots that the master owns. Keys in other slots belong to slot moves in progress.</param>
/// <param name="expiredAtMs">Keys and fields that expire by this Unix time count as absent, because one side may have removed them.</param>
internal sealed class SnapshotDigestSink(SlotDigests digests, SlotSet slots, long expiredAtMs)
    : IRdbSink, IModuleValueSink, IArrayValueSink, IDisposable
{
    private const long DeletedFlag = 1;
    private const long SameFieldsFlag = 2;

    private readonly byte[] _registers = new byte[HyperLogLogFormat.RegisterCount];
    private KeyValueStore? _scratch;
    private int _database;
    private int _slot;
    private bool _counts;
    private OrderSensitiveHash _key;
    private OrderSensitiveHash _group;
    private OrderSensitiveHash _consumer;
    private ulong _sum;
    private long _parts;

    static SnapshotDigestSink() => ModuleTypes.Register();

    /// <summary>The RDB parser's limits, raised because a server may allow longer strings than the default.</summary>
    public static RdbLimits Limits { get; } = new(Array.MaxLength);

    public HashSet<ulong> Libraries { get; } = [];

    public SavedIndexes Indexes { get; } = new();

    public SnapshotSeriesRules SeriesRules { get; } = new();

    /// <summary>Returns the digests of the snapshot's function libraries, and of those search indexes and aliases that can be copied.</summary>
    public HashSet<ulong> DigestDefinitions() =>
        [.. Libraries, .. IndexDefinitionSet.Of(Indexes).Requests.Select(request => OrderSensitiveHash.Of(IndexDefinitionsPayload.Create([request])).Value)];

    public void OnSelectDatabase(int index) => _database = index;

    public void OnFunctionLibrary(ReadOnlySpan<byte> source) => Libraries.Add(OrderSensitiveHash.Of(source).Value);

    public void OnString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts)
    {
        var isHyperLogLog = HyperLogLogFormat.IsValid(value) && TryReadRegisters(value);
        Begin(isHyperLogLog ? "hyperloglog"u8 : "string"u8, key, facts);
        Add(_key.With(isHyperLogLog ? _registers : value));
        EndValue();
    }

    public void BeginList(ReadOnlySpan<byte> key, in RdbKeyMetadata facts) => Begin("list"u8, key, facts);

    public void OnElement(ReadOnlySpan<byte> element) => Add(_key.With(_parts).With(element));

    public void OnElements(ReadOnlySpan<byte> listpack)
    {
        for (var elements = new ListpackElementReader(listpack); elements.HasMore;)
        {
            Add(_key.With(_parts).With(elements.Next()));
        }
    }

    public void BeginSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin("set"u8, key, facts);

    public void OnMember(ReadOnlySpan<byte> member) => Add(_key.With(member));

    public void OnMembers(ReadOnlySpan<byte> listpack)
    {
        for (var elements = new ListpackElementReader(listpack); elements.HasMore;)
        {
            Add(_key.With(elements.Next()));
        }
    }

    public void OnIntegers(ReadOnlySpan<byte> intset)
    {
        for (var index = 0; index < Intset.Count(intset); index++)
        {
            Add(_key.With(new CollectionElement(Intset.Get(intset, index))));
        }
    }

    public void BeginHash(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin("hash"u8, key, facts);

    public void OnField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value) => Add(_key.With(field).With(value));

    public void OnExpiringField(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long expireAtMs) => AddField(_key.With(field).With(value), expireAtMs);

    public void OnFields(ReadOnlySpan<byte> listpack)
    {
        for (var elements = new ListpackElementReader(listpack); elements.HasMore;)
        {
            Add(_key.With(elements.Next()).With(elements.Next()));
        }
    }

    public void OnExpiringFields(ReadOnlySpan<byte> listpack)
    {
        for (var elements = new ListpackElementReader(listpack); elements.HasMore;)
        {
            AddField(_key.With(elements.Next()).With(elements.Next()), elements.NextInteger());
        }
    }

    public void BeginSortedSet(ReadOnlySpan<byte> key, long count, in RdbKeyMetadata facts) => Begin("zset"u8, key, facts);

    public void OnScored(ReadOnlySpan<byte> member, double score) => AddScored(_key.With(member), score);

    public void OnScoredMembers(ReadOnlySpan<byte> listpack)
    {
        for (var elements = new ListpackElementReader(listpack); elements.HasMore;)
        {
            AddScored(_key.With(elements.Next()), SortedSetScoreParser.TryRead(elements.Next(), out var score) ? score : double.NaN);
        }
    }

    public void BeginStream(ReadOnlySpan<byte> key, in RdbKeyMetadata facts) => Begin("stream"u8, key, facts);

    /// <summary>The layout of a stream node's listpack is described at <see cref="StreamNode"/>.</summary>
    public void OnStreamNode(RdbStreamId master, ReadOnlySpan<byte> listpack, int count)
    {
        var elements = new ListpackElementReader(listpack);
        elements.Skip(2);
        var masterFields = elements.NextInteger();
        var masterNames = elements;
        elements.Skip(masterFields + 1);
        while (elements.HasMore)
        {
            var flags = elements.NextInteger();
            var entry = _key.With(new RdbStreamId(master.Ms + (ulong)elements.NextInteger(), master.Sequence + (ulong)elements.NextInteger()));
            var hasSameFields = (flags & SameFieldsFlag) != 0;
            var names = masterNames;
            for (var left = hasSameFields ? masterFields : elements.NextInteger(); left > 0; left--)
            {
                entry = entry.With(hasSameFields ? names.Next() : elements.Next()).With(elements.Next());
            }

            elements.Skip(1);
            if ((flags & DeletedFlag) == 0)
            {
                Add(entry);
            }
        }
    }

    public void OnStreamState(in RdbStreamMetadata state) => Add(_key.With("last"u8).With(state.LastId));

    public void OnStreamGroup(ReadOnlySpan<byte> name, RdbStreamId lastId, long? entriesRead) => Add(_group = _key.With("group"u8).With(name).With(lastId));

    public void OnStreamPending(RdbStreamId id, long deliveredAtMs, ulong deliveries) => Add(_group.With(id));

    public void OnStreamConsumer(ReadOnlySpan<byte> name, long seenAtMs, long? activeAtMs) => _consumer = _group.With(name);

    public void OnStreamConsumerPending(RdbStreamId id) => Add(_consumer.With(id));

    public ModuleTypeOperations? FindModule(string name) => ValueTypeRegistry.FindModule(name);

    public void OnModuleValue(ModuleTypeOperations type, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields, in RdbKeyMetadata facts)
    {
        Begin(type.Name, key, facts);
        if (!_counts)
        {
            return;
        }

        var database = (_scratch ??= new KeyValueStore(1, hashSeed: 0))[0];
        ((IModuleValueSink)new ValueLoader(database)).OnModuleValue(type, key, fields, RdbKeyMetadata.Plain);
        var digest = default(ValueDigest);
        type.DigestReplicated(database.Find(key), ref digest);
        SeriesRules.Add(_database, database.Find(key));
        database.Remove(key);
        _scratch.ReclaimSome(int.MaxValue);
        Add(_key.With(digest));
        EndValue();
    }

    public void BeginArray(ReadOnlySpan<byte> key, ulong next, in RdbKeyMetadata facts)
    {
        Begin("array"u8, key, facts);
        Add(_key.With("next"u8).With((long)next));
    }

    public void OnArrayElement(ulong index, ReadOnlySpan<byte> value) => Add(_key.With((long)index).With(value));

    public void Dispose() => _scratch?.Dispose();

    public void EndValue()
    {
        if (_counts && _parts > 0)
        {
            digests.AddKey(_slot, _sum);
        }
    }

    public void OnStreamNacked(RdbStreamId id)
    {
    }

    public void OnStreamIdempotencyLimits(ulong durationSeconds, ulong maxSize)
    {
    }

    public void OnStreamIdempotentId(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> name, RdbStreamId entryId)
    {
    }

    public void OnStreamIdempotencyCounters(ulong added, ulong duplicates)
    {
    }

    public void OnAux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
    }

    public void OnResize(long keyCount, long expiringCount)
    {
    }

    public void OnModuleSkipped(string module)
    {
    }

    private void Begin(ReadOnlySpan<byte> type, ReadOnlySpan<byte> key, in RdbKeyMetadata facts)
    {
        _slot = digests.Placement.SlotOf(key);
        _counts = slots.HasKey(key) && !ClusterRestoreTarget.IsMark(key) && (facts.ExpireAtMs == RdbKeyMetadata.None || facts.ExpireAtMs > expiredAtMs);
        _key = OrderSensitiveHash.Of(type).With(_database).With(key).With(facts.ExpireAtMs);
        (_sum, _parts) = (0, 0);
    }

    private void Add(OrderSensitiveHash part) => (_sum, _parts) = (_sum + part.Value, _parts + 1);

    private void AddScored(OrderSensitiveHash member, double score) => Add(member.With(score == 0 ? 0 : BitConverter.DoubleToInt64Bits(score)));

    private void AddField(OrderSensitiveHash field, long expireAtMs)
    {
        if (expireAtMs == 0)
        {
            Add(field);
        }
        else if (expireAtMs > expiredAtMs)
        {
            Add(field.With(expireAtMs));
        }
    }

    private bool TryReadRegisters(ReadOnlySpan<byte> value)
    {
        Array.Clear(_registers);
        if (!HyperLogLogFormat.IsDense(value))
        {
            return SparseRegisters.TryMergeInto(value[HyperLogLogFormat.HeaderSize..], _registers);
        }

        DenseRegisters.MergeInto(value[HyperLogLogFormat.HeaderSize..], _registers);
        return true;
    }
}
