using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>
/// Edits a set and chooses its encoding. A set of up to <see cref="EncodingLimits.SetMaxIntsetEntries"/> integers is an intset. A non-integer member turns it
/// into a listpack, as in Redis 8, which holds up to <see cref="EncodingLimits.SetMaxListpackEntries"/> members of up to
/// <see cref="EncodingLimits.SetMaxListpackValue"/> bytes. A set that exceeds any of these limits becomes a hash table permanently. The caller must remove a
/// set that has become empty.
/// </summary>
public readonly unsafe ref struct SetEditor
{
    // The maximum number of members in a set stored as a listpack, regardless of set-max-listpack-entries. It stays below the 65,535 entries that a listpack's
    // header can count.
    private const int PackedCountLimit = ushort.MaxValue - 1;

    // The size of the stack buffer for converting an intset to a listpack; enough at the default limits.
    private const int StackPackMax = 2048;

    // An intset must not exceed the maximum value length, regardless of set-max-intset-entries.
    private const long MaxIntsetEntries = KeyValueMemoryBlock.MaxLength / (2 * sizeof(long));

    private readonly StoredValueHandle _location;

    internal SetEditor(StoredValueHandle location)
    {
        _location = location;
    }

    /// <summary>A read-only view of the set being edited, valid until the set next changes.</summary>
    public SetView View => new(_location.Block, _location.Hasher);

    /// <summary>The keyspace entry that currently holds the set being edited.</summary>
    public KeyValueEntry Entry => _location.Entry;

    private LargeSetHeader* Root => (LargeSetHeader*)_location.Address;

    private CollectionElementHashTable Members => new(&Root->Members, _location.Heap, _location.Hasher);

    private ListpackValueEditor Packed => new(_location);

    private long MaxPackedCount => Math.Min(_location.Limits.SetMaxListpackEntries, PackedCountLimit);

    private long MaxPackedLength => _location.Limits.SetMaxListpackValue;

    /// <summary>Adds a member, which must not point into this set. Returns whether it is new.</summary>
    public bool Add(ReadOnlySpan<byte> member)
    {
        switch (_location.Layout)
        {
            case ValueLayout.Integers:
                return CanonicalInteger.TryParse(member, out var integer) ? AddInteger(integer) : AddToConverted(member);
            case ValueLayout.Packed:
                return AddPacked(member);
            default:
                _location.BeginPartialChange()?.SaveMember(View, member);
                return AddToTable(member);
        }
    }

    /// <summary>Adds a member that was read from another set. Returns whether the member is new.</summary>
    public bool Add(CollectionElement member)
    {
        if (!member.IsInteger)
        {
            return Add(member.Text);
        }

        if (_location.Layout == ValueLayout.Integers)
        {
            return AddInteger(member.Integer);
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        return Add(member.AsBytes(scratch));
    }

    /// <summary>Adds a member of another set that is known not to be in this one, which saves searching a listpack.</summary>
    public void AddNew(CollectionElement member)
    {
        if (_location.Layout != ValueLayout.Packed)
        {
            Add(member);
            return;
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        var bytes = member.AsBytes(scratch);
        AppendPacked(bytes, CollectionElement.Canonical(bytes));
    }

    /// <summary>Removes a member; the argument may point into this set. False if it is not a member.</summary>
    public bool Remove(ReadOnlySpan<byte> member)
    {
        switch (_location.Layout)
        {
            case ValueLayout.Integers:
                return CanonicalInteger.TryParse(member, out var integer) && RemoveInteger(integer);
            case ValueLayout.Packed:
                return RemovePacked(CollectionElement.Canonical(member));
            default:
                _location.BeginPartialChange()?.SaveMember(View, member);
                var before = _location.Heap.UsedBytes;
                var removed = Members.Remove(member);
                Root->Bytes += _location.Heap.UsedBytes - before;
                return removed;
        }
    }

    /// <summary>Removes a member from the set; the argument may point into this set. False if it is not a member.</summary>
    public bool Remove(CollectionElement member)
    {
        if (!member.IsInteger)
        {
            return Remove(member.Text);
        }

        if (_location.Layout == ValueLayout.Integers)
        {
            return RemoveInteger(member.Integer);
        }

        if (_location.Layout == ValueLayout.Packed)
        {
            return RemovePacked(member);
        }

        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        return Remove(member.AsBytes(scratch));
    }

    /// <summary>Reserves room in an empty set for this many members that are not all integers. A set that will be large becomes a hash table at once.</summary>
    public void Reserve(long count)
    {
        if (View.Count > 0)
        {
            return;
        }

        _location.BeginChange();
        if (count <= MaxPackedCount)
        {
            if (View.IsIntset)
            {
                ConvertToPacked();
            }

            return;
        }

        ReserveTable(count);
    }

    /// <summary>Makes an empty set a hash table with room for this many members, however few they are.</summary>
    public void ReserveTable(long count)
    {
        _location.BeginChange();
        if (_location.Layout != ValueLayout.Structured)
        {
            ConvertToTable();
        }

        var before = _location.Heap.UsedBytes;
        Members.Table.Reserve(count);
        Root->Bytes += _location.Heap.UsedBytes - before;
    }

    /// <summary>
    /// Converts the set in advance to the encoding needed for the members about to be added. As in Redis 8, the choice assumes that all of those members are
    /// new.
    /// </summary>
    /// <param name="count">The number of members that will be added to the set.</param>
    /// <param name="first">The first member to add, which determines the encoding of an empty set.</param>
    public void PrepareToAdd(long count, ReadOnlySpan<byte> first)
    {
        var staysIntset = View.IsIntset && count <= _location.Limits.SetMaxIntsetEntries;
        if (View.Count == 0)
        {
            if (!staysIntset || !CanonicalInteger.TryParse(first, out _))
            {
                Reserve(count);
            }
        }
        else if (View.IsIntset ? !staysIntset : View.IsCompact && count > MaxPackedCount)
        {
            _location.BeginChange();
            ConvertToTable();
        }
    }

    /// <summary>Converts a compact set of integers to an encoding that can hold any member.</summary>
    public void Expand()
    {
        _location.BeginChange();
        ConvertFromIntegers(longestMember: 0, added: 0);
    }

    private bool AddInteger(long integer)
    {
        var found = Intset.Find(_location.Bytes, integer);
        if (found >= 0)
        {
            return false;
        }

        _location.BeginChange();
        var size = Intset.SizeWith(_location.Bytes, integer);
        Intset.Insert(_location.Resize(size), ~found, integer);
        if (Intset.Count(_location.Bytes) > Math.Min(_location.Limits.SetMaxIntsetEntries, MaxIntsetEntries))
        {
            ConvertToTable();
        }

        return true;
    }

    private bool RemoveInteger(long integer)
    {
        var index = Intset.Find(_location.Bytes, integer);
        if (index < 0)
        {
            return false;
        }

        _location.BeginChange();
        _location.Resize(Intset.Remove(_location.Bytes, index));
        return true;
    }

    private bool AddPacked(ReadOnlySpan<byte> member)
    {
        var element = CollectionElement.Canonical(member);
        return SetView.Find(_location.Bytes, element) < 0 && AppendPacked(member, element);
    }

    private bool AppendPacked(ReadOnlySpan<byte> member, CollectionElement element)
    {
        _location.BeginChange();
        if (member.Length <= MaxPackedLength && Listpack.Count(_location.Bytes) < MaxPackedCount && Packed.HasRoomFor(ListpackEntry.Size(element)))
        {
            Packed.Append(element);
            return true;
        }

        ConvertToTable();
        return AddToTable(member);
    }

    private bool RemovePacked(CollectionElement member)
    {
        var at = SetView.Find(_location.Bytes, member);
        if (at < 0)
        {
            return false;
        }

        _location.BeginChange();
        Packed.Delete(at, 1);
        return true;
    }

    /// <summary>
    /// Adds a member to a set that is stored as a hash table. The caller must already have called BeginChange, which saves the old value for running snapshots.
    /// </summary>
    private bool AddToTable(ReadOnlySpan<byte> member)
    {
        var before = _location.Heap.UsedBytes;
        var added = Members.Set(member, default);
        Root->Bytes += _location.Heap.UsedBytes - before;
        return added;
    }

    /// <summary>Converts an intset to a listpack or hash table, and adds a non-integer member.</summary>
    private bool AddToConverted(ReadOnlySpan<byte> member)
    {
        _location.BeginChange();
        ConvertFromIntegers(member.Length, added: 1);
        return Add(member);
    }

    private void ConvertFromIntegers(int longestMember, int added)
    {
        if (View.Count + added > MaxPackedCount || Math.Max(longestMember, LongestInteger()) > MaxPackedLength)
        {
            ConvertToTable();
        }
        else
        {
            ConvertToPacked();
        }
    }

    /// <summary>The length of the longest member of an intset, which is its lowest or its highest.</summary>
    private int LongestInteger()
    {
        var integers = _location.Bytes;
        var count = Intset.Count(integers);
        return count == 0 ? 0 : Math.Max(new CollectionElement(Intset.Get(integers, 0)).Length, new CollectionElement(Intset.Get(integers, count - 1)).Length);
    }

    private void ConvertToPacked()
    {
        var size = Listpack.EmptySize;
        foreach (var member in View)
        {
            size += ListpackEntry.Size(member);
        }

        Span<byte> pack = size <= StackPackMax ? stackalloc byte[size] : new byte[size];
        Listpack.Initialize(pack);
        foreach (var member in View)
        {
            Listpack.Append(pack, member);
        }

        _location.Convert(ValueLayout.Packed, pack);
    }

    private void ConvertToTable()
    {
        var heap = _location.Heap;
        var before = heap.UsedBytes;
        var root = default(LargeSetHeader);
        var members = new CollectionElementHashTable(&root.Members, heap, _location.Hasher);
        members.Table.Reserve(View.Count + 1);
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var member in View)
        {
            members.Set(member.AsBytes(scratch), default);
        }

        root.Bytes = heap.UsedBytes - before;
        _location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeSetHeader)));
    }
}
