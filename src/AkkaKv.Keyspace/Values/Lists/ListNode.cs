using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// A block of consecutive elements of a large list, as listpack entries with free room on both sides, so that pushing and popping at either end moves nothing.
/// Offsets count from the block's start.
/// </summary>
internal readonly unsafe struct ListNode
{
    /// <summary>The size of a list node's header, in bytes.</summary>
    public const int HeadSize = 32;

    private readonly ListNodeHeader* _head;

    private ListNode(byte* block)
    {
        _head = (ListNodeHeader*)block;
    }

    /// <summary>Whether this handle refers to no list node.</summary>
    public bool IsNull => _head == null;

    /// <summary>The previous node of the list.</summary>
    public ListNode Previous
    {
        get => new(_head->Previous);
        set => _head->Previous = (byte*)value._head;
    }

    /// <summary>The next node of the list.</summary>
    public ListNode Next
    {
        get => new(_head->Next);
        set => _head->Next = (byte*)value._head;
    }

    /// <summary>The offset of the first entry in the list node's block.</summary>
    public int Start => _head->Start;

    /// <summary>The offset after the last entry in the list node's block.</summary>
    public int End => _head->End;

    /// <summary>The number of elements in the list node.</summary>
    public int Count => _head->Count;

    /// <summary>The total size of the list node's entries, in bytes.</summary>
    public int Length => _head->End - _head->Start;

    /// <summary>The list node's elements, encoded as listpack entries.</summary>
    public ReadOnlySpan<byte> Entries => new(Address + Start, Length);

    /// <summary>The address of the list node's block.</summary>
    public byte* Address => (byte*)_head;

    /// <summary>The size of the list node's block, in bytes.</summary>
    public int Capacity => (int)NativeHeap.CapacityOf((byte*)_head, _head->SizeClass);

    /// <summary>Free bytes before the list node's first entry.</summary>
    public int RoomBefore => Start - HeadSize;

    /// <summary>Free bytes after the list node's last entry.</summary>
    public int RoomBehind => Capacity - End;

    /// <summary>
    /// One bit for each running snapshot, which records whether that snapshot has visited the list node; see <see cref="Snapshots.DatabaseSnapshot"/>.
    /// </summary>
    public byte SnapshotMarks
    {
        get => _head->SnapshotMarks;
        set => _head->SnapshotMarks = value;
    }

    /// <summary>Whether two handles refer to the same list node.</summary>
    public bool Is(ListNode other) => _head == other._head;

    /// <summary>Allocates an empty node with room for this many bytes of entries; <see cref="SetRoomBefore"/> sets where they start.</summary>
    public static ListNode Create(NativeHeap heap, int length)
    {
        var block = heap.Allocate((long)length + HeadSize, out var sizeClass);
        var node = new ListNode(block);
        *node._head = new ListNodeHeader { SizeClass = sizeClass, Start = HeadSize, End = HeadSize, SnapshotMarks = heap.EntryMarks };
        return node;
    }

    public static ListNode At(byte* block) => new(block);

    public void Free(NativeHeap heap) => heap.Free((byte*)_head, _head->SizeClass);

    /// <summary>Positions the entries after this many free bytes, moving them if there are any.</summary>
    public void SetRoomBefore(int roomBefore)
    {
        Debug.Assert(roomBefore >= 0 && HeadSize + roomBefore + Length <= Capacity);
        var start = HeadSize + roomBefore;
        Buffer.MemoryCopy(Address + Start, Address + start, Length, Length);
        _head->End = start + Length;
        _head->Start = start;
    }

    /// <summary>Appends encoded entries to the list node, which must have room for them.</summary>
    public void Append(ReadOnlySpan<byte> entries, int count)
    {
        Debug.Assert(entries.Length <= RoomBehind);
        entries.CopyTo(new Span<byte>(Address + End, entries.Length));
        _head->End += entries.Length;
        _head->Count += count;
    }

    /// <summary>Adds encoded entries at the front of the list node, which must have room for them.</summary>
    public void Prepend(ReadOnlySpan<byte> entries, int count)
    {
        Debug.Assert(entries.Length <= RoomBefore);
        _head->Start -= entries.Length;
        entries.CopyTo(new Span<byte>(Address + Start, entries.Length));
        _head->Count += count;
    }

    /// <summary>Appends an element of the given encoded size to the list node, which must have room for it.</summary>
    public void Append(Element element, int size)
    {
        Debug.Assert(size <= RoomBehind);
        ListpackEntry.Write(new Span<byte>(Address + End, size), element);
        _head->End += size;
        _head->Count++;
    }

    /// <summary>Adds an element of the given encoded size at the front of the list node, which must have room for it.</summary>
    public void Prepend(Element element, int size)
    {
        Debug.Assert(size <= RoomBefore);
        _head->Start -= size;
        ListpackEntry.Write(new Span<byte>(Address + Start, size), element);
        _head->Count++;
    }

    /// <summary>
    /// Inserts an element of the given encoded size at offset <paramref name="at"/> of the list node, and returns its new offset. One side of the node must
    /// have room; if both do, the shorter side moves.
    /// </summary>
    public int Insert(int at, Element element, int size)
    {
        Debug.Assert(at >= Start && at <= End && (size <= RoomBefore || size <= RoomBehind));
        if (size <= RoomBefore && (at - Start <= End - at || size > RoomBehind))
        {
            Move(Start, Start - size, at - Start);
            _head->Start -= size;
            at -= size;
        }
        else
        {
            Move(at, at + size, End - at);
            _head->End += size;
        }

        ListpackEntry.Write(new Span<byte>(Address + at, size), element);
        _head->Count++;
        return at;
    }

    /// <summary>Removes the list node's entry at offset <paramref name="at"/>, and closes the gap from the shorter side.</summary>
    public void Remove(int at)
    {
        var behind = at + SizeAt(at);
        if (at - Start < End - behind)
        {
            Move(Start, behind - (at - Start), at - Start);
            _head->Start += behind - at;
        }
        else
        {
            Move(behind, at, End - behind);
            _head->End -= behind - at;
        }

        _head->Count--;
    }

    /// <summary>Removes entries from the front of the list node. At least one must remain.</summary>
    public void RemoveFirst(int count)
    {
        Debug.Assert(count < Count);
        _head->Start = Seek(count);
        _head->Count -= count;
    }

    /// <summary>Removes entries from the end of the list node. At least one must remain.</summary>
    public void RemoveLast(int count)
    {
        Debug.Assert(count < Count);
        _head->End = Seek(Count - count);
        _head->Count -= count;
    }

    /// <summary>Removes the <paramref name="count"/> entries from <paramref name="at"/> to the end.</summary>
    public void Cut(int at, int count)
    {
        _head->End = at;
        _head->Count -= count;
    }

    /// <summary>
    /// Removes up to <paramref name="budget"/> entries that equal <paramref name="element"/> from the list node, searching from the front or the end. Returns
    /// how many.
    /// </summary>
    public int RemoveEqual(Element element, bool fromEnd, ref long budget)
    {
        var removed = 0;
        var kept = fromEnd ? End : Start;
        for (var at = kept; fromEnd ? at > Start : at < End;)
        {
            var size = fromEnd ? SizeBefore(at) : SizeAt(at);
            var entry = fromEnd ? at - size : at;
            at = fromEnd ? entry : at + size;
            if (budget > 0 && ListpackEntry.Matches(in Address[entry], element))
            {
                budget--;
                removed++;
                continue;
            }

            kept = fromEnd ? kept - size : kept;
            if (kept != entry)
            {
                Move(entry, kept, size);
            }

            kept = fromEnd ? kept : kept + size;
            if (removed == 0 || budget > 0)
            {
                continue;
            }

            // No more entries will be removed, so move the node's remaining entries in one piece.
            var rest = fromEnd ? at - Start : End - at;
            Move(fromEnd ? Start : at, fromEnd ? kept - rest : kept, rest);
            kept = fromEnd ? kept - rest : kept + rest;
            break;
        }

        if (fromEnd)
        {
            _head->Start = kept;
        }
        else
        {
            _head->End = kept;
        }

        _head->Count -= removed;
        return removed;
    }

    /// <summary>The offset of the entry with an index from 0 to <see cref="Count"/>, searching from the nearer end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Seek(int index)
    {
        Debug.Assert(index >= 0 && index <= Count);
        int at;
        if (index <= Count / 2)
        {
            at = Start;
            for (; index > 0; index--)
            {
                at += SizeAt(at);
            }

            return at;
        }

        at = End;
        for (index = Count - index; index > 0; index--)
        {
            at -= SizeBefore(at);
        }

        return at;
    }

    /// <summary>Reads the element at a byte offset in the list node.</summary>
    public Element Get(int at)
    {
        Debug.Assert(at >= Start && at < End);
        return ListpackEntry.Read(in Address[at]);
    }

    /// <summary>The size in bytes of the entry at an offset in the list node.</summary>
    public int SizeAt(int at)
    {
        Debug.Assert(at >= Start && at < End);
        return ListpackEntry.SizeAt(in Address[at]);
    }

    /// <summary>Overwrites a list node's entry with an element of the same encoded size.</summary>
    public void Overwrite(int at, Element element) => ListpackEntry.Write(new Span<byte>(Address + at, SizeAt(at)), element);

    private int SizeBefore(int at)
    {
        Debug.Assert(at > Start && at <= End);
        return ListpackEntry.SizeBefore(in Address[at]);
    }

    private void Move(int from, int to, int length)
    {
        Debug.Assert(to >= HeadSize && to + length <= Capacity);
        Buffer.MemoryCopy(Address + from, Address + to, length, length);
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct ListNodeHeader
    {
        public byte* Previous;
        public byte* Next;
        public int Start;
        public int End;
        public int Count;
        public byte SizeClass;
        public byte SnapshotMarks;
    }
}
