using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>Edits a hash. It is compact up to <see cref="EncodingLimits.HashMaxListpackEntries"/> fields with no field or value longer than <see cref="EncodingLimits.HashMaxListpackValue"/>, and then permanently a table. Arguments must not point into the hash itself. The caller must remove a hash that has become empty.</summary>
public readonly unsafe ref struct HashEditor
{
    private readonly ValuePlace _place;

    internal HashEditor(ValuePlace place)
    {
        _place = place;
    }

    /// <summary>The hash as it is now, valid until the next change.</summary>
    public HashView View => new(_place.Block, _place.Hasher);

    /// <summary>The key's entry as it is now.</summary>
    public Entry Entry => _place.Entry;

    private HashRoot* Root => (HashRoot*)_place.Address;

    private ElementTable Fields => new(&Root->Fields, _place.Heap, _place.Hasher);

    private PackedEditor Packed => new(_place);

    private ExpiringTable ExpiringTable => new((ExpiringHashRoot*)_place.Address, _place.Heap, _place.Hasher);

    /// <summary>Gives a field a value, and takes its expiry away. Returns whether the field is new.</summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value) => Set(field, value, keepsExpiry: false);

    /// <summary>Gives a field a value. Returns whether the field is new.</summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsExpiry)
    {
        _place.BeginChange();
        if (_place.Block.HasExpiringFields)
            return SetAmongExpiring(field, value, keepsExpiry);
        if (_place.Layout == ValueLayout.Packed)
        {
            if (FitsPacked(field, value))
                return SetPacked(field, value);
            ConvertToTable();
        }

        var before = _place.Heap.UsedBytes;
        var added = Fields.Set(field, value);
        Root->Bytes += _place.Heap.UsedBytes - before;
        return added;
    }

    /// <summary>Removes a field. False if there is none.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        _place.BeginChange();
        if (_place.Block.HasExpiringFields)
            return RemoveAmongExpiring(field);
        if (_place.Layout == ValueLayout.Packed)
        {
            var at = HashView.Find(Packed.Pack, Element.Canonical(field));
            if (at >= 0)
                Packed.Delete(at, 2);
            return at >= 0;
        }

        var before = _place.Heap.UsedBytes;
        var removed = Fields.Remove(field);
        Root->Bytes += _place.Heap.UsedBytes - before;
        return removed;
    }

    /// <summary>Sets when a field expires, Unix milliseconds, or takes its expiry away with <see cref="Database.NoExpiry"/>. False if there is no such field.</summary>
    public bool SetExpiry(ReadOnlySpan<byte> field, long expireAtMs)
    {
        if (!View.Contains(field))
            return false;
        _place.BeginChange();
        var next = View.NextFieldExpiryMs;
        if (!_place.Block.HasExpiringFields)
        {
            if (expireAtMs == Database.NoExpiry)
                return true;
            if (_place.Layout == ValueLayout.Packed)
                ExpiringPack.Begin(_place);
            else
                ExpiringTable.Begin(_place);
        }

        if (View.IsPacked)
            new ExpiringPack(_place).SetExpiry(ExpiringPack.Find(_place.Bytes, Element.Canonical(field)), expireAtMs);
        else
            ExpiringTable.SetExpiry(field, expireAtMs);
        EndExpiringChange(next);
        return true;
    }

    /// <summary>
    /// Removes up to <paramref name="max"/> fields that have expired, the earliest ones first, and returns how many.
    /// </summary>
    /// <param name="nowMs">The time, Unix milliseconds.</param>
    /// <param name="max">How many at most.</param>
    /// <param name="state">Handed to <paramref name="expired"/>.</param>
    /// <param name="expired">Called with each field before it is removed.</param>
    public int RemoveExpired<TState>(long nowMs, int max, ref TState state, HashFieldVisitor<TState> expired)
    {
        var count = (int)Math.Min(View.CountExpired(nowMs), max);
        if (count == 0)
            return 0;
        _place.BeginChange();
        var next = View.NextFieldExpiryMs;
        if (View.IsPacked)
        {
            var fields = View.GetEnumerator();
            for (var i = 0; i < count && fields.MoveNext(); i++)
                expired(ref state, fields.Current);
            new ExpiringPack(_place).Remove(Listpack.HeadSize, count);
        }
        else
        {
            for (var i = 0; i < count; i++)
            {
                var field = ExpiringTable.NextExpiring;
                expired(ref state, new HashField(field));
                ExpiringTable.Remove(field.Key);
            }
        }

        EndExpiringChange(next);
        return count;
    }

    /// <summary>Makes room for this many fields in a hash that is empty yet: one that will be large is a table from the start.</summary>
    public void Reserve(long count)
    {
        if (count <= _place.Limits.HashMaxListpackEntries || View.Count > 0)
            return;
        if (_place.Layout == ValueLayout.Packed)
            ConvertToTable();
        var before = _place.Heap.UsedBytes;
        Fields.Table.Reserve(count);
        Root->Bytes += _place.Heap.UsedBytes - before;
    }

    /// <summary>Makes a compact hash a table, however small it is.</summary>
    public void Expand()
    {
        _place.BeginChange();
        if (_place.Block.HasExpiringFields)
            ExpiringTable.Convert(_place);
        else
            ConvertToTable();
    }

    private bool FitsPacked(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        var limit = _place.Limits.HashMaxListpackValue;
        return field.Length <= limit && value.Length <= limit
            && Packed.HasRoomFor((long)field.Length + value.Length + (2 * ListpackEntry.MaxOverhead));
    }

    private bool SetPacked(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        var packed = Packed;
        var name = Element.Canonical(field);
        var at = HashView.Find(packed.Pack, name);
        if (at >= 0)
            packed.Replace(Listpack.Behind(packed.Pack, at), Element.Canonical(value));
        else
            packed.AppendPair(name, Element.Canonical(value));
        if (Listpack.Count(packed.Pack) / 2 > _place.Limits.HashMaxListpackEntries)
            ConvertToTable();
        return at < 0;
    }

    private bool SetAmongExpiring(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsExpiry)
    {
        var next = View.NextFieldExpiryMs;
        if (View.IsPacked && !FitsPacked(field, value))
            ExpiringTable.Convert(_place);
        var added = View.IsPacked
            ? new ExpiringPack(_place).Set(Element.Canonical(field), Element.Canonical(value), keepsExpiry)
            : ExpiringTable.Set(field, value, keepsExpiry);
        if (View.IsPacked && View.Count > _place.Limits.HashMaxListpackEntries)
            ExpiringTable.Convert(_place);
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

        var at = ExpiringPack.Find(_place.Bytes, Element.Canonical(field));
        if (at < 0)
            return false;
        new ExpiringPack(_place).Remove(at, 1);
        EndExpiringChange(next);
        return true;
    }

    /// <summary>Updates the database's index of field expiries. A hash without expiring fields becomes an ordinary hash again.</summary>
    private void EndExpiringChange(long nextBefore)
    {
        var next = View.NextFieldExpiryMs;
        if (next == nextBefore)
            return;
        if (next != Database.NoExpiry)
        {
            _place.ExpiringHashes.Set(_place.Block.Key, next);
            return;
        }

        _place.ExpiringHashes.Remove(_place.Block.Key);
        if (View.IsPacked)
            ExpiringPack.End(_place);
        else
            ExpiringTable.End(_place);
    }

    private void ConvertToTable()
    {
        var heap = _place.Heap;
        var before = heap.UsedBytes;
        var root = default(HashRoot);
        var fields = new ElementTable(&root.Fields, heap, _place.Hasher);
        fields.Table.Reserve(View.Count + 1);
        Span<byte> fieldScratch = stackalloc byte[Element.ScratchSize];
        Span<byte> valueScratch = stackalloc byte[Element.ScratchSize];
        foreach (var field in View)
            fields.Set(field.Name.AsBytes(fieldScratch), field.Value.AsBytes(valueScratch));
        root.Bytes = heap.UsedBytes - before;
        _place.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(HashRoot)));
    }
}
