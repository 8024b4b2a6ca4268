using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// Edits a list. A small list is one listpack; a larger one is permanently a chain of nodes, sized by <see cref="EncodingLimits.ListMaxListpackSize"/>.
/// Arguments must not point into the list itself. The caller must remove a list that has become empty.
/// </summary>
public readonly unsafe ref struct ListEditor
{
    // The size in bytes up to which a list stays one listpack. Below this size, shifting all entries for a push at the front is preferable to the memory
    // overhead of linked list nodes.
    private const int PackedMax = 1024;

    private readonly StoredValueHandle _location;

    internal ListEditor(StoredValueHandle location)
    {
        _location = location;
    }

    /// <summary>A read-only view of the list, valid until the list next changes.</summary>
    public ListView View => new(_location.Block);

    private bool IsPacked => !_location.Block.IsStructured;

    private ListpackValueEditor Packed => new(_location);

    private LargeListHeader* Root => (LargeListHeader*)_location.Address;

    private ListNodeLimit Limit => new(_location.Limits.ListMaxListpackSize);

    private ListNodeChain Chain => new(Root, _location.Heap, Limit);

    /// <summary>Adds an element at the front of the list.</summary>
    public void PushFirst(ReadOnlySpan<byte> bytes)
    {
        _location.BeginPartialChange()?.SaveInsertion(Root, index: 0);
        var element = CollectionElement.Canonical(bytes);
        if (IsPacked && KeepsPacked(ListpackEntry.Size(element), isAtFront: true))
        {
            Packed.Insert(Listpack.HeadSize, element);
            return;
        }

        var root = Root;
        var limit = Limit;
        new ListNodeChain(root, _location.Heap, limit).PushFirst(element);
        root->NoteGrowth(limit);
    }

    /// <summary>Appends an element to the list.</summary>
    public void PushLast(ReadOnlySpan<byte> bytes)
    {
        _location.BeginPartialChange()?.SaveInsertion(Root, Root->Count);
        var element = CollectionElement.Canonical(bytes);
        if (IsPacked && KeepsPacked(ListpackEntry.Size(element), isAtFront: false))
        {
            Packed.Append(element);
            return;
        }

        var root = Root;
        var limit = Limit;
        new ListNodeChain(root, _location.Heap, limit).PushLast(element);
        root->NoteGrowth(limit);
    }

    /// <summary>Removes up to <paramref name="count"/> elements from the front of the list.</summary>
    public void RemoveFirst(long count)
    {
        _location.BeginPartialChange()?.SaveEnd(Root, count, fromEnd: false);
        if (IsPacked)
        {
            Packed.Delete(Listpack.HeadSize, (int)count);
            return;
        }

        var root = Root;
        var limit = Limit;
        new ListNodeChain(root, _location.Heap, limit).RemoveFirst(count);
        root->NoteShrinking(limit);
    }

    /// <summary>Removes up to <paramref name="count"/> elements from the end of the list.</summary>
    public void RemoveLast(long count)
    {
        if (count == 0)
        {
            return;
        }

        _location.BeginPartialChange()?.SaveEnd(Root, count, fromEnd: true);
        if (IsPacked)
        {
            Packed.Delete(Listpack.Seek(Packed.Pack, (int)-count), (int)count);
            return;
        }

        var root = Root;
        var limit = Limit;
        new ListNodeChain(root, _location.Heap, limit).RemoveLast(count);
        root->NoteShrinking(limit);
    }

    /// <summary>Replaces the list element at the given index, which must exist.</summary>
    public void Set(long index, ReadOnlySpan<byte> bytes)
    {
        _location.BeginPartialChange()?.SaveElement(Root, index);
        var element = CollectionElement.Canonical(bytes);
        if (IsPacked && KeepsPacked(ListpackEntry.Size(element), isAtFront: false))
        {
            Packed.Replace(Listpack.Seek(Packed.Pack, (int)index), element);
            return;
        }

        var node = ListView.FindNode(Root, ref index);
        Chain.Replace(node, node.Seek((int)index), element);
        NoteGrowth();
        NoteShrinking();
    }

    /// <summary>Inserts a list element before an existing index, or at the end if the index is the list's length.</summary>
    public void Insert(long index, ReadOnlySpan<byte> bytes)
    {
        if (index == View.Count)
        {
            PushLast(bytes);
            return;
        }

        _location.BeginPartialChange()?.SaveInsertion(Root, index);
        var element = CollectionElement.Canonical(bytes);
        if (IsPacked && KeepsPacked(ListpackEntry.Size(element), isAtFront: false))
        {
            Packed.Insert(Listpack.Seek(Packed.Pack, (int)index), element);
            return;
        }

        var node = ListView.FindNode(Root, ref index);
        Chain.Insert(node, node.Seek((int)index), element);
        NoteGrowth();
    }

    /// <summary>Removes up to <paramref name="count"/> list elements that equal the given bytes, from the front or from the end. Returns how many.</summary>
    public long RemoveEqual(ReadOnlySpan<byte> bytes, long count, bool fromEnd)
    {
        var undo = _location.BeginPartialChange();
        var element = CollectionElement.Canonical(bytes);
        var removed = IsPacked ? RemoveEqualPacked(element, count, fromEnd) : Chain.RemoveEqual(element, fromEnd, count, undo);
        NoteShrinking();
        return removed;
    }

    /// <summary>Appends the entries of a validated listpack. They are copied without re-encoding if the list is empty and will be large.</summary>
    /// <param name="pack">The validated listpack whose entries are appended.</param>
    public void Append(ReadOnlySpan<byte> pack)
    {
        _location.BeginChange();
        var entries = pack[Listpack.HeadSize..^1];
        var count = Listpack.Count(pack);
        if (IsPacked && entries.Length + _location.Bytes.Length <= PackedMax && count + Listpack.Count(Packed.Pack) <= Limit.Count)
        {
            var length = _location.Bytes.Length;
            Listpack.InsertEncoded(_location.Resize(length + entries.Length), length - 1, entries, count);
            return;
        }

        if (IsPacked)
        {
            Unpack(roomBefore: 0, roomBehind: 0);
        }

        if (count == 0)
        {
            return;
        }

        if (entries.Length <= Limit.Length && count <= Limit.Count)
        {
            Chain.AddLast(entries, count, roomBefore: 0, roomBehind: 0);
        }
        else
        {
            for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, at))
            {
                Chain.PushLast(Listpack.Get(pack, at));
            }
        }

        NoteGrowth();
    }

    /// <summary>Removes the element at an index of a large list.</summary>
    internal void RemoveAt(long index)
    {
        _location.BeginChange();
        var node = ListView.FindNode(Root, ref index);
        Chain.Remove(node, node.Seek((int)index));
    }

    private void NoteGrowth()
    {
        if (!IsPacked)
        {
            Root->NoteGrowth(Limit);
        }
    }

    private void NoteShrinking()
    {
        if (!IsPacked)
        {
            Root->NoteShrinking(Limit);
        }
    }

    /// <summary>
    /// Whether the list can remain a single listpack after an entry of the given size is added. If it has to grow beyond that, this method converts it to a
    /// linked list of listpack nodes.
    /// </summary>
    private bool KeepsPacked(int size, bool isAtFront)
    {
        if (!IsPacked)
        {
            return false;
        }

        var length = _location.Bytes.Length;
        if (length + size <= PackedMax && Listpack.Count(_location.Bytes) < Limit.Count)
        {
            return true;
        }

        Unpack(isAtFront ? length : 0, isAtFront ? 0 : length);
        return false;
    }

    private void Unpack(int roomBefore, int roomBehind)
    {
        var root = default(LargeListHeader);
        var pack = Packed.Pack;
        var count = Listpack.Count(pack);
        var entries = pack[Listpack.HeadSize..^1];
        var chain = new ListNodeChain(&root, _location.Heap, Limit);
        if (count > 0)
        {
            chain.AddLast(entries, count, roomBefore, roomBehind);
        }

        _location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeListHeader)));
    }

    private long RemoveEqualPacked(CollectionElement element, long count, bool fromEnd)
    {
        var removed = 0L;
        var at = fromEnd ? Listpack.Last(Packed.Pack) : Listpack.First(Packed.Pack);
        while (at >= 0 && removed < count)
        {
            var pack = Packed.Pack;
            if (!Listpack.Get(pack, at).Equals(element))
            {
                at = fromEnd ? Listpack.Previous(pack, at) : Listpack.Next(pack, at);
                continue;
            }

            removed++;
            var previous = Listpack.Previous(pack, at);
            Packed.Delete(at, 1);
            at = fromEnd ? previous : at < Packed.Pack.Length - 1 ? at : -1;
        }

        return removed;
    }
}
