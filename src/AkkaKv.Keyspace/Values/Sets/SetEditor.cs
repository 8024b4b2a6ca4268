using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>Edits a set. It is an intset until it exceeds <see cref="EncodingLimits.SetMaxIntsetEntries"/> or gets a non-integer member. In the second case it is a listpack up to <see cref="EncodingLimits.SetMaxListpackEntries"/> members of <see cref="EncodingLimits.SetMaxListpackValue"/> bytes, as in Redis 8. Beyond these limits it is permanently a table. The caller must remove a set that has become empty.</summary>
public readonly unsafe ref struct SetEditor
{
    // Whatever set-max-listpack-entries says, a listpack stays below the 65,535 entries that its header can count.
    private const int PackedCountLimit = ushort.MaxValue - 1;

    // Enough for the integers of a listpack at the default limits.
    private const int StackPackMax = 2048;

    // An intset must not exceed the maximum value length, regardless of set-max-intset-entries.
    private const long MaxIntsetEntries = EntryBlock.MaxLength / (2 * sizeof(long));

    private readonly ValuePlace _place;

    internal SetEditor(ValuePlace place)
    {
        _place = place;
    }

    /// <summary>The set as it is now, valid until the next change.</summary>
    public SetView View => new(_place.Block, _place.Hasher);

    /// <summary>The key's entry as it is now.</summary>
    public Entry Entry => _place.Entry;

    private SetRoot* Root => (SetRoot*)_place.Address;

    private ElementTable Members => new(&Root->Members, _place.Heap, _place.Hasher);

    private PackedEditor Packed => new(_place);

    private long MaxPackedCount => Math.Min(_place.Limits.SetMaxListpackEntries, PackedCountLimit);

    private long MaxPackedLength => _place.Limits.SetMaxListpackValue;

    /// <summary>Adds a member, which must not point into this set. Returns whether it is new.</summary>
    public bool Add(ReadOnlySpan<byte> member)
    {
        switch (_place.Layout)
        {
            case ValueLayout.Integers:
                return CanonicalInteger.TryParse(member, out var integer) ? AddInteger(integer) : AddToConverted(member);
            case ValueLayout.Packed:
                return AddPacked(member);
            default:
                _place.BeginChange();
                return AddToTable(member);
        }
    }

    /// <summary>Adds a member of another set. Returns whether it is new.</summary>
    public bool Add(Element member)
    {
        if (!member.IsInteger)
            return Add(member.Text);
        if (_place.Layout == ValueLayout.Integers)
            return AddInteger(member.Integer);
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        return Add(member.AsBytes(scratch));
    }

    /// <summary>Removes a member; the argument may point into this set. False if it is not a member.</summary>
    public bool Remove(ReadOnlySpan<byte> member)
    {
        switch (_place.Layout)
        {
            case ValueLayout.Integers:
                return CanonicalInteger.TryParse(member, out var integer) && RemoveInteger(integer);
            case ValueLayout.Packed:
                return RemovePacked(Element.Canonical(member));
            default:
                _place.BeginChange();
                var before = _place.Heap.UsedBytes;
                var removed = Members.Remove(member);
                Root->Bytes += _place.Heap.UsedBytes - before;
                return removed;
        }
    }

    /// <summary>Removes a member, which may be one of this set. False if there is none.</summary>
    public bool Remove(Element member)
    {
        if (!member.IsInteger)
            return Remove(member.Text);
        if (_place.Layout == ValueLayout.Integers)
            return RemoveInteger(member.Integer);
        if (_place.Layout == ValueLayout.Packed)
            return RemovePacked(member);
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        return Remove(member.AsBytes(scratch));
    }

    /// <summary>Makes room for this many members that are not all integers, in a set that is empty yet: one that will be large is a table from the start.</summary>
    public void Reserve(long count)
    {
        if (View.Count > 0)
            return;
        _place.BeginChange();
        if (count <= MaxPackedCount)
        {
            if (View.IsIntset)
                ConvertToPacked();
            return;
        }

        if (_place.Layout != ValueLayout.Structured)
            ConvertToTable();
        var before = _place.Heap.UsedBytes;
        Members.Table.Reserve(count);
        Root->Bytes += _place.Heap.UsedBytes - before;
    }

    /// <summary>Converts the set before this many members are added, as Redis 8 does: by their number, even if few of them turn out to be new.</summary>
    /// <param name="count">How many will be added.</param>
    /// <param name="first">The first of them, which decides about an empty set.</param>
    public void Expect(long count, ReadOnlySpan<byte> first)
    {
        var staysIntset = View.IsIntset && count <= _place.Limits.SetMaxIntsetEntries;
        if (View.Count == 0)
        {
            if (!staysIntset || !CanonicalInteger.TryParse(first, out _))
                Reserve(count);
        }
        else if (View.IsIntset ? !staysIntset : View.IsCompact && count > MaxPackedCount)
        {
            _place.BeginChange();
            ConvertToTable();
        }
    }

    /// <summary>Makes a compact set of integers one that can hold any member.</summary>
    public void Expand()
    {
        _place.BeginChange();
        ConvertFromIntegers(longestMember: 0, added: 0);
    }

    private bool AddInteger(long integer)
    {
        var found = Intset.Find(_place.Bytes, integer);
        if (found >= 0)
            return false;
        _place.BeginChange();
        var size = Intset.SizeWith(_place.Bytes, integer);
        Intset.Insert(_place.Resize(size), ~found, integer);
        if (Intset.Count(_place.Bytes) > Math.Min(_place.Limits.SetMaxIntsetEntries, MaxIntsetEntries))
            ConvertToTable();
        return true;
    }

    private bool RemoveInteger(long integer)
    {
        var index = Intset.Find(_place.Bytes, integer);
        if (index < 0)
            return false;
        _place.BeginChange();
        _place.Resize(Intset.Remove(_place.Bytes, index));
        return true;
    }

    private bool AddPacked(ReadOnlySpan<byte> member)
    {
        var element = Element.Canonical(member);
        if (SetView.Find(_place.Bytes, element) >= 0)
            return false;
        _place.BeginChange();
        if (member.Length <= MaxPackedLength && Listpack.Count(_place.Bytes) < MaxPackedCount && Packed.HasRoomFor(ListpackEntry.Size(element)))
        {
            Packed.Append(element);
            return true;
        }

        ConvertToTable();
        return AddToTable(member);
    }

    private bool RemovePacked(Element member)
    {
        var at = SetView.Find(_place.Bytes, member);
        if (at < 0)
            return false;
        _place.BeginChange();
        Packed.Delete(at, 1);
        return true;
    }

    /// <summary>Adds a member to a table. The caller has already called BeginChange.</summary>
    private bool AddToTable(ReadOnlySpan<byte> member)
    {
        var before = _place.Heap.UsedBytes;
        var added = Members.Set(member, default);
        Root->Bytes += _place.Heap.UsedBytes - before;
        return added;
    }

    /// <summary>Adds a member that is no integer to a set of integers.</summary>
    private bool AddToConverted(ReadOnlySpan<byte> member)
    {
        _place.BeginChange();
        ConvertFromIntegers(member.Length, added: 1);
        return Add(member);
    }

    private void ConvertFromIntegers(int longestMember, int added)
    {
        if (View.Count + added > MaxPackedCount || Math.Max(longestMember, LongestInteger()) > MaxPackedLength)
            ConvertToTable();
        else
            ConvertToPacked();
    }

    /// <summary>The length of the longest member of an intset, which is its lowest or its highest.</summary>
    private int LongestInteger()
    {
        var integers = _place.Bytes;
        var count = Intset.Count(integers);
        return count == 0 ? 0 : Math.Max(new Element(Intset.Get(integers, 0)).Length, new Element(Intset.Get(integers, count - 1)).Length);
    }

    private void ConvertToPacked()
    {
        var size = Listpack.EmptySize;
        foreach (var member in View)
            size += ListpackEntry.Size(member);
        Span<byte> pack = size <= StackPackMax ? stackalloc byte[size] : new byte[size];
        Listpack.Initialize(pack);
        foreach (var member in View)
            Listpack.Append(pack, member);
        _place.Convert(ValueLayout.Packed, pack);
    }

    private void ConvertToTable()
    {
        var heap = _place.Heap;
        var before = heap.UsedBytes;
        var root = default(SetRoot);
        var members = new ElementTable(&root.Members, heap, _place.Hasher);
        members.Table.Reserve(View.Count + 1);
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        foreach (var member in View)
            members.Set(member.AsBytes(scratch), default);
        root.Bytes = heap.UsedBytes - before;
        _place.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(SetRoot)));
    }
}
