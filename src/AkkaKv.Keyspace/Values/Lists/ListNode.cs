using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// A node of the linked list that stores a large Redis list. It is one memory block of consecutive listpack entries with free space on both sides, so that a
/// push or pop at either end moves nothing. Offsets count from the start of the block.
/// </summary>
internal readonly unsafe struct ListNode
{
    /// <summary>The size in bytes of the header of each node of a large list.</summary>
    public const int HeadSize = 32;

    private readonly ListNodeHeader* _head;

    private ListNode(byte* block)
    {
        _head = (ListNodeHeader*)block;
    }

    /// <summary>Whether this handle refers to no list node.</summary>
    public bool IsNull => _head == null;

    /// <summary>The previous node in the linked list that stores a large Redis list.</summary>
    public ListNode Previous
    {
        get => new(_head->Previous);
        set => _head->Previous = (byte*)value._head;
    }

    /// <summary>The next node in the linked list that stores a large Redis list.</summary>
    public ListNode Next
    {
        get => new(_head->Next);
        set => _head->Next = (byte*)value._head;
    }

    /// <summary>The byte offset of the first element within this node of a large list.</summary>
    public int Start => _head->Start;

    /// <summary>The byte offset, within this node of a large list, just past its last element.</summary>
    public int End => _head->End;

    /// <summary>The number of elements in the list node.</summary>
    public int Count => _head->Count;

    /// <summary>The total size in bytes of the elements in this node of a large list.</summary>
    public int Length => _head->End - _head->Start;

    /// <summary>The elements in this node of a large list, encoded as listpack entries.</summary>
    public ReadOnlySpan<byte> Entries => new(Address + Start, Length);

    /// <summary>The address of the memory that holds this node of a large list.</summary>
    public byte* Address => (byte*)_head;

    /// <summary>The bytes allocated for this node of a large list, including its header and free space.</summary>
    public int Capacity => (int)NativeHeap.CapacityOf((byte*)_head, _head->SizeClass);

    /// <summary>The number of free bytes before the first element in this node of a large list.</summary>
    public int RoomBefore => Start - HeadSize;

    /// <summary>The number of free bytes after the last element in this node of a large list.</summary>
    public int RoomAfter => Capacity - End;

    /// <summary>
    /// One bit for each running snapshot, which records whether that snapshot has visited the list node; see <see cref="Snapshots.DatabaseSnapshot"/>.
    /// </summary>
    public byte SnapshotMarks
    {
        get => _head->SnapshotMarks;
        set => _head->SnapshotMarks = value;
    }

    /// <summary>
    /// Allocates an empty node of a large list, with room for <paramref name="length"/> bytes of elements. <see cref="SetRoomBefore"/> sets where in the node
    /// they start.
    /// </summary>
    public static ListNode Create(NativeHeap heap, int length)
    {
        var block = heap.Allocate((long)length + HeadSize, out var sizeClass);
        var node = new ListNode(block);
        *node._head = new ListNodeHeader { SizeClass = sizeClass, Start = HeadSize, End = HeadSize, SnapshotMarks = heap.EntryMarks };
        return node;
    }

    public static ListNode At(byte* block) => new(block);

    /// <summary>Moves the node out of a sparse page. The caller updates the links to it.</summary>
    public ListNode Compact(NativeHeap heap) => new((byte*)heap.Compact(_head, _head->SizeClass));

    public void Free(NativeHeap heap) => heap.Free((byte*)_head, _head->SizeClass);

    /// <summary>Moves the list node's elements within its memory so that <paramref name="roomBefore"/> bytes are free in front of them.</summary>
    public void SetRoomBefore(int roomBefore)
    {
        Debug.Assert(roomBefore >= 0 && HeadSize + roomBefore + Length <= Capacity);
        var start = HeadSize + roomBefore;
        Buffer.MemoryCopy(Address + Start, Address + start, Length, Length);
        _head->End = start + Length;
        _head->Start = start;
    }

    /// <summary>Appends listpack-encoded elements to this node of a large list. The node must have room for them.</summary>
    public void Append(ReadOnlySpan<byte> entries, int count)
    {
        Debug.Assert(entries.Length <= RoomAfter);
        entries.CopyTo(new Span<byte>(Address + End, entries.Length));
        _head->End += entries.Length;
        _head->Count += count;
    }

    /// <summary>Appends an element of the given encoded size to this node of a large list. The node must have room for it.</summary>
    public void Append(CollectionElement element, int size)
    {
        Debug.Assert(size <= RoomAfter);
        ListpackEntry.Write(new Span<byte>(Address + End, size), element);
        _head->End += size;
        _head->Count++;
    }

    /// <summary>Prepends an element of the given encoded size to this node of a large list. The node must have room for it.</summary>
    public void Prepend(CollectionElement element, int size)
    {
        Debug.Assert(size <= RoomBefore);
        _head->Start -= size;
        ListpackEntry.Write(new Span<byte>(Address + Start, size), element);
        _head->Count++;
    }

    /// <summary>
    /// Inserts an element of the given encoded size at byte offset <paramref name="at"/> in this node of a large list, and returns the element's offset. The
    /// node must have room at one end; if both ends do, the side with fewer bytes is shifted.
    /// </summary>
    public int Insert(int at, CollectionElement element, int size)
    {
        Debug.Assert(at >= Start && at <= End && (size <= RoomBefore || size <= RoomAfter));
        if (size <= RoomBefore && (at - Start <= End - at || size > RoomAfter))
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

    /// <summary>Removes elements from the end of this node of a large list. At least one element must remain.</summary>
    public void RemoveLast(int count)
    {
        Debug.Assert(count < Count);
        _head->End = Seek(Count - count);
        _head->Count -= count;
    }

    /// <summary>
    /// Truncates this node of a large list at byte offset <paramref name="at"/>. <paramref name="count"/> is the number of elements that this removes.
    /// </summary>
    public void Cut(int at, int count)
    {
        _head->End = at;
        _head->Count -= count;
    }

    /// <summary>
    /// Removes up to <paramref name="budget"/> elements equal to <paramref name="element"/> from this node of a large list, searching from the front or the
    /// end. Returns the number removed.
    /// </summary>
    public int RemoveEqual(CollectionElement element, bool fromEnd, ref long budget)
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

            // No more elements will be removed from this list node, so move all the remaining ones with a single copy.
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

    /// <summary>
    /// The byte offset of the element with the given index in this node of a large list, found by scanning from the nearer end. An index of <see cref="Count"/>
    /// gives the offset past the last element.
    /// </summary>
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

    /// <summary>Reads the element at the given byte offset in this node of a large list.</summary>
    public CollectionElement Get(int at)
    {
        Debug.Assert(at >= Start && at < End);
        return ListpackEntry.Read(in Address[at]);
    }

    /// <summary>The size in bytes of the element at the given byte offset in this node of a large list.</summary>
    public int SizeAt(int at)
    {
        Debug.Assert(at >= Start && at < End);
        return ListpackEntry.SizeAt(in Address[at]);
    }

    /// <summary>Overwrites a list node's entry with an element of the same encoded size.</summary>
    public void Overwrite(int at, CollectionElement element) => ListpackEntry.Write(new Span<byte>(Address + at, SizeAt(at)), element);

    /// <summary>The size in bytes of the element that ends at the given byte offset.</summary>
    public int SizeBefore(int at)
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
