using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>
/// Edits a hash. It is compact up to <see cref="EncodingLimits.HashMaxListpackEntries"/> fields with no field or value longer than
/// <see cref="EncodingLimits.HashMaxListpackValue"/>, and then permanently a table. Arguments must not point into the hash itself. The caller must remove a
/// hash that has become empty.
/// </summary>
public readonly unsafe ref struct HashEditor
{
    private readonly StoredValueHandle _location;

    internal HashEditor(StoredValueHandle location)
    {
        _location = location;
    }

    /// <summary>A read-only view of the hash, valid until the hash next changes.</summary>
    public HashView View => new(_location.Block, _location.Hasher);

    /// <summary>The database entry (key, value and expiry) that currently holds the hash being edited.</summary>
    public KeyValueEntry Entry => _location.Entry;

    private LargeHashHeader* Root => (LargeHashHeader*)_location.Address;

    private CollectionElementHashTable Fields => new(&Root->Fields, _location.Heap, _location.Hasher);

    private ListpackValueEditor Packed => new(_location);

    private ExpiringHashTable ExpiringTable => new((ExpiringHashHeader*)_location.Address, _location.Heap, _location.Hasher);

    /// <summary>Sets a hash field's value and removes the field's expiry. Returns whether the field is new.</summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value) => Set(field, value, keepsExpiry: false);

    /// <summary>Sets a hash field's value. Returns whether the field is new.</summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsExpiry)
    {
        _location.BeginPartialChange()?.SaveField(View, field);
        if (_location.Block.HasExpiringFields)
        {
            return SetAmongExpiring(field, value, keepsExpiry);
        }

        if (_location.Layout == ValueLayout.Packed)
        {
            if (FitsPacked(field, value))
            {
                return SetPacked(field, value);
            }

            ConvertToTable();
        }

        var before = _location.Heap.UsedBytes;
        var added = Fields.Set(field, value);
        Root->Bytes += _location.Heap.UsedBytes - before;
        return added;
    }

    /// <summary>Removes a hash field. False if the field does not exist.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        _location.BeginPartialChange()?.SaveField(View, field);
        if (_location.Block.HasExpiringFields)
        {
            return RemoveAmongExpiring(field);
        }

        if (_location.Layout == ValueLayout.Packed)
        {
            var at = HashView.Find(Packed.Pack, CollectionElement.Canonical(field));
            if (at >= 0)
            {
                Packed.Delete(at, 2);
            }

            return at >= 0;
        }

        var before = _location.Heap.UsedBytes;
        var removed = Fields.Remove(field);
        Root->Bytes += _location.Heap.UsedBytes - before;
        return removed;
    }

    /// <summary>
    /// Sets when a field expires, Unix milliseconds, or takes its expiry away with <see cref="Database.NoExpiry"/>. False if there is no such field.
    /// </summary>
    public bool SetExpiry(ReadOnlySpan<byte> field, long expireAtMs)
    {
        if (!View.Contains(field))
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveField(View, field);
        var next = View.NextFieldExpiryMs;
        if (!_location.Block.HasExpiringFields)
        {
            if (expireAtMs == Database.NoExpiry)
            {
                return true;
            }

            if (_location.Layout == ValueLayout.Packed)
            {
                ExpiringListpack.Begin(_location);
            }
            else
            {
                ExpiringHashTable.Begin(_location);
            }
        }

        if (View.IsPacked)
        {
            new ExpiringListpack(_location).SetExpiry(ExpiringListpack.Find(_location.Bytes, CollectionElement.Canonical(field)), expireAtMs);
        }
        else
        {
            ExpiringTable.SetExpiry(field, expireAtMs);
        }

        EndExpiringChange(next);
        return true;
    }

    /// <summary>
    /// Removes up to <paramref name="max"/> fields that have expired, the earliest ones first, and returns how many.
    /// </summary>
    /// <param name="nowMs">The current time, Unix milliseconds.</param>
    /// <param name="max">The most expired fields to remove.</param>
    /// <param name="state">The caller's state, passed to the <paramref name="expired"/> callback.</param>
    /// <param name="expired">Called with each field before it is removed.</param>
    public int RemoveExpired<TState>(long nowMs, int max, ref TState state, HashFieldVisitor<TState> expired)
    {
        var count = (int)Math.Min(View.CountExpired(nowMs), max);
        if (count == 0)
        {
            return 0;
        }

        var undo = _location.BeginPartialChange();
        var next = View.NextFieldExpiryMs;
        if (View.IsPacked)
        {
            var fields = View.GetEnumerator();
            for (var i = 0; i < count && fields.MoveNext(); i++)
            {
                expired(ref state, fields.Current);
            }

            new ExpiringListpack(_location).Remove(Listpack.HeadSize, count);
        }
        else
        {
            for (var i = 0; i < count; i++)
            {
                var field = ExpiringTable.NextExpiring;
                undo?.SaveField(View, field.Key);
                expired(ref state, new HashField(field));
                ExpiringTable.Remove(field.Key);
            }
        }

        EndExpiringChange(next);
        return count;
    }

    /// <summary>Reserves room for this many fields in an empty hash. A hash that will be large becomes a hash table at once.</summary>
    public void Reserve(long count)
    {
        if (count <= _location.Limits.HashMaxListpackEntries || View.Count > 0)
        {
            return;
        }

        if (_location.Layout == ValueLayout.Packed)
        {
            ConvertToTable();
        }

        var before = _location.Heap.UsedBytes;
        Fields.Table.Reserve(count);
        Root->Bytes += _location.Heap.UsedBytes - before;
    }

    /// <summary>Converts a compact hash to a hash table, however small it is.</summary>
    public void Expand()
    {
        _location.BeginChange();
        if (_location.Block.HasExpiringFields)
        {
            ExpiringHashTable.Convert(_location);
        }
        else
        {
            ConvertToTable();
        }
    }

    private bool FitsPacked(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        var limit = _location.Limits.HashMaxListpackValue;
        return field.Length <= limit && value.Length <= limit
            && Packed.HasRoomFor((long)field.Length + value.Length + (2 * ListpackEntry.MaxOverhead));
    }

    private bool SetPacked(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        var packed = Packed;
        var name = CollectionElement.Canonical(field);
        var at = HashView.Find(packed.Pack, name);
        if (at >= 0)
        {
            packed.Replace(Listpack.OffsetAfter(packed.Pack, at), CollectionElement.Canonical(value));
        }
        else
        {
            packed.AppendPair(name, CollectionElement.Canonical(value));
        }

        if (Listpack.Count(packed.Pack) / 2 > _location.Limits.HashMaxListpackEntries)
        {
            ConvertToTable();
        }

        return at < 0;
    }

    private bool SetAmongExpiring(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsExpiry)
    {
        var next = View.NextFieldExpiryMs;
        if (View.IsPacked && !FitsPacked(field, value))
        {
            ExpiringHashTable.Convert(_location);
        }

        var added = View.IsPacked
            ? new ExpiringListpack(_location).Set(CollectionElement.Canonical(field), CollectionElement.Canonical(value), keepsExpiry)
            : ExpiringTable.Set(field, value, keepsExpiry);
        if (View.IsPacked && View.Count > _location.Limits.HashMaxListpackEntries)
        {
            ExpiringHashTable.Convert(_location);
        }

        EndExpiringChange(next);
        return added;
    }

    private bool RemoveAmongExpiring(ReadOnlySpan<byte> field)
    {
        var next = View.NextFieldExpiryMs;
        if (!View.IsPacked)
        {
            var removed = ExpiringTable.Remove(field);
            EndExpiringChange(next);
            return removed;
        }

        var at = ExpiringListpack.Find(_location.Bytes, CollectionElement.Canonical(field));
        if (at < 0)
        {
            return false;
        }

        new ExpiringListpack(_location).Remove(at, 1);
        EndExpiringChange(next);
        return true;
    }

    /// <summary>
    /// Updates the database's index of field expiries after a hash has changed. If the hash has no expiring fields left, converts it back to the ordinary
    /// encoding.
    /// </summary>
    private void EndExpiringChange(long nextBefore)
    {
        var next = View.NextFieldExpiryMs;
        if (next == nextBefore)
        {
            return;
        }

        if (next != Database.NoExpiry)
        {
            _location.ExpiringHashes.Set(_location.Block.Key, next);
            return;
        }

        _location.ExpiringHashes.Remove(_location.Block.Key);
        if (View.IsPacked)
        {
            ExpiringListpack.End(_location);
        }
        else
        {
            ExpiringHashTable.End(_location);
        }
    }

    private void ConvertToTable()
    {
        var heap = _location.Heap;
        var before = heap.UsedBytes;
        var root = default(LargeHashHeader);
        var fields = new CollectionElementHashTable(&root.Fields, heap, _location.Hasher);
        fields.Table.Reserve(View.Count + 1);
        Span<byte> fieldScratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> valueScratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var field in View)
        {
            fields.Set(field.Name.AsBytes(fieldScratch), field.Value.AsBytes(valueScratch));
        }

        root.Bytes = heap.UsedBytes - before;
        _location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeHashHeader)));
    }
}
