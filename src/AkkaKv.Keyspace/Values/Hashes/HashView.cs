using System.Diagnostics;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>
/// A read-only view of a hash: a listpack of alternating fields and values, or a table of fields. Valid until the next change to its database. If a time is
/// given, expired fields are hidden.
/// </summary>
public readonly unsafe ref struct HashView
{
    // A timestamp earlier than any expiry, used as the current time so that no hash field counts as expired.
    private const long BeforeAnyExpiryMs = long.MinValue;

    // How many random picks of a hash field may hit expired fields before the hash is scanned for a live one instead.
    private const int RandomTriesMax = 16;

    private readonly KeyValueMemoryBlock _block;
    private readonly KeyHasher? _hasher;
    private readonly long _nowMs;

    internal HashView(KeyValueMemoryBlock block, KeyHasher? hasher, long nowMs = BeforeAnyExpiryMs)
    {
        Debug.Assert(block.Type == DataType.Hash);
        _block = block;
        _hasher = hasher;
        _nowMs = nowMs;
    }

    /// <summary>The number of fields in the hash.</summary>
    public long Count
    {
        get
        {
            if (_block.HasExpiringFields)
            {
                return (IsPacked ? Listpack.Count(Pack) / ExpiringListpack.EntriesPerField : Root->Fields.Count) - CountExpired(_nowMs);
            }

            return IsPacked ? Listpack.Count(Pack) / 2 : Root->Fields.Count;
        }
    }

    /// <summary>Whether the hash is a listpack.</summary>
    public bool IsPacked => !_block.IsStructured;

    /// <summary>The listpack of a compact hash. Must not be read for a large hash.</summary>
    public ReadOnlySpan<byte> Pack
    {
        get
        {
            Debug.Assert(IsPacked);
            return _block.Value;
        }
    }

    /// <summary>When the next field expires, Unix milliseconds, or <see cref="Database.NoExpiry"/>. It may have passed.</summary>
    public long NextFieldExpiryMs
    {
        get
        {
            if (!_block.HasExpiringFields)
            {
                return Database.NoExpiry;
            }

            return IsPacked ? ExpiringListpack.NextExpiryOf(Pack) : Expiring.NextExpiryMs;
        }
    }

    private LargeHashHeader* Root => (LargeHashHeader*)_block.ValueAddress;

    private CollectionElementHashTable Fields => new(&Root->Fields, null, _hasher);

    private ExpiringHashTable Expiring => new((ExpiringHashHeader*)_block.ValueAddress, null, _hasher);

    /// <summary>Counts the hash fields that have expired at the given time but are not removed yet.</summary>
    public long CountExpired(long nowMs)
    {
        if (!_block.HasExpiringFields || nowMs <= 0)
        {
            return 0;
        }

        if (!IsPacked)
        {
            return Expiring.CountExpired(nowMs);
        }

        ExpiringListpack.FirstUnexpired(Pack, nowMs, out var expired);
        return expired;
    }

    /// <summary>Finds a field's value. False if there is no such field.</summary>
    public bool TryGet(ReadOnlySpan<byte> field, out CollectionElement value)
    {
        if (_block.HasExpiringFields)
        {
            return TryGet(field, out value, out _);
        }

        if (IsPacked)
        {
            var pack = Pack;
            var at = Find(pack, CollectionElement.Canonical(field));
            value = at < 0 ? default : Listpack.Get(pack, Listpack.OffsetAfter(pack, at));
            return at >= 0;
        }

        var element = Fields.Find(field);
        value = element.IsNull ? default : new CollectionElement(element.Value);
        return !element.IsNull;
    }

    /// <summary>Finds a field's value and when it expires, Unix milliseconds, or <see cref="Database.NoExpiry"/>. False if there is no such field.</summary>
    public bool TryGet(ReadOnlySpan<byte> field, out CollectionElement value, out long expireAtMs)
    {
        expireAtMs = Database.NoExpiry;
        if (!_block.HasExpiringFields)
        {
            return TryGet(field, out value);
        }

        value = default;
        if (IsPacked)
        {
            var pack = Pack;
            var at = ExpiringListpack.Find(pack, CollectionElement.Canonical(field));
            if (at < 0)
            {
                return false;
            }

            expireAtMs = ExpiringListpack.ExpiryOf(pack, at);
            value = Listpack.Get(pack, Listpack.OffsetAfter(pack, at));
        }
        else
        {
            var element = Fields.Find(field);
            if (element.IsNull)
            {
                return false;
            }

            expireAtMs = element.ExpireAtMs;
            value = new CollectionElement(element.Value);
        }

        return expireAtMs == Database.NoExpiry || _nowMs <= expireAtMs;
    }

    /// <summary>Whether the hash has a field of this name.</summary>
    public bool Contains(ReadOnlySpan<byte> field)
    {
        if (_block.HasExpiringFields)
        {
            return TryGet(field, out _, out _);
        }

        return IsPacked ? Find(Pack, CollectionElement.Canonical(field)) >= 0 : !Fields.Find(field).IsNull;
    }

    /// <summary>Enumerates all fields of the hash.</summary>
    public HashEnumerator GetEnumerator()
    {
        if (!IsPacked)
        {
            return new HashEnumerator(Fields.GetEnumerator(), _nowMs);
        }

        return _block.HasExpiringFields
            ? new HashEnumerator(Pack, ExpiringListpack.FirstUnexpired(Pack, _nowMs, out _), hasExpiries: true)
            : new HashEnumerator(Pack, Listpack.HeadSize, hasExpiries: false);
    }

    /// <summary>Picks a random field of the hash, each with about the same probability. <see cref="Count"/> must not be 0.</summary>
    /// <param name="random">64 random bits that select the field.</param>
    public HashField Random(ulong random)
    {
        if (_block.HasExpiringFields)
        {
            return RandomUnexpired(random);
        }

        if (!IsPacked)
        {
            return new HashField(TableIteration.Random(Fields.Table, random).Entry);
        }

        var pack = Pack;
        var index = (int)Math.BigMul(random, (ulong)Listpack.Count(pack) / 2, out _);
        var at = Listpack.Seek(pack, index * 2);
        return new HashField(Listpack.Get(pack, at), Listpack.Get(pack, Listpack.OffsetAfter(pack, at)));
    }

    /// <summary>
    /// Visits a few fields of the hash and returns the next cursor. A scan starts at cursor 0 and ends when 0 is returned. Every field that exists throughout
    /// the scan is visited at least once, even if the hash changes between calls. A listpack-encoded hash is visited in one call.
    /// </summary>
    public ulong Scan<TState>(ulong cursor, ref TState state, HashFieldVisitor<TState> visit)
    {
        if (!IsPacked)
        {
            var walker = new HashScanState<TState> { State = ref state, Visit = visit, NowMs = _nowMs };
            return TableIteration.Scan(Fields.Table, cursor, ref walker, static (ref HashScanState<TState> it, KeyValueEntry entry) => it.VisitField(entry));
        }

        foreach (var field in this)
        {
            visit(ref state, field);
        }

        return 0;
    }

    /// <summary>The offset of a field in a listpack of fields and values, or -1.</summary>
    internal static int Find(ReadOnlySpan<byte> pack, CollectionElement field) => Listpack.Find(pack, field, Listpack.First(pack), 1);

    private HashField RandomUnexpired(ulong random)
    {
        // For a hash stored as a hash table, draw random fields until one has not expired. For a listpack, or if all draws hit expired fields, iterate to a
        // random index instead.
        for (var draw = 0; !IsPacked && draw < RandomTriesMax; draw++)
        {
            var drawn = TableIteration.Random(Fields.Table, random).Entry;
            if (!drawn.HasExpiry || _nowMs <= drawn.ExpireAtMs)
            {
                return new HashField(drawn);
            }

            random = (random ^ (random >> 29)) * 0xBF58476D1CE4E5B9;
        }

        var number = (long)Math.BigMul(random, (ulong)Count, out _);
        var fields = GetEnumerator();
        while (fields.MoveNext() && number > 0)
        {
            number--;
        }

        return fields.Current;
    }

    private ref struct HashScanState<TState>
    {
        public ref TState State;
        public HashFieldVisitor<TState> Visit;
        public long NowMs;

        public readonly void VisitField(KeyValueEntry entry)
        {
            if (!entry.IsExpired(NowMs))
            {
                Visit(ref State, new HashField(entry.Block));
            }
        }
    }
}
