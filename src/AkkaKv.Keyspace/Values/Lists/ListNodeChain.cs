using System.Diagnostics;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// Edits the linked nodes of a large list. A push or pop touches only the first or last node. That node's entries are shifted only when it has no room left at
/// that end and is still half empty.
/// </summary>
internal readonly unsafe ref struct ListNodeChain(LargeListHeader* root, NativeHeap heap, ListNodeLimit limit)
{
    // The smallest initial capacity of a list node, in bytes.
    private const int InitialCapacityMin = 512;

    // The initial capacity of a new first or last list node is the list's size divided by this number, so that a list that stays small wastes little memory.
    private const int NewNodeDivisor = 4;

    // A list with a single node is reallocated smaller when its used bytes fall below the node's capacity divided by this number.
    private const int ShrinkDivisor = 8;

    /// <summary>Appends an element to the list.</summary>
    public void PushLast(CollectionElement element)
    {
        var before = heap.UsedBytes;
        var size = ListpackEntry.Size(element);
        var node = root->Last;
        if (node.IsNull || !Admits(node, size) || (node.RoomAfter < size && !TryMakeRoom(ref node, size, behind: true)))
        {
            node = NewNode(size);
            root->LinkLast(node);
        }

        BeforeChange(node);
        node.Append(element, size);
        root->Count++;
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Adds an element at the front of the list.</summary>
    public void PushFirst(CollectionElement element)
    {
        var before = heap.UsedBytes;
        var size = ListpackEntry.Size(element);
        var node = root->First;
        if (node.IsNull || !Admits(node, size) || (node.RoomBefore < size && !TryMakeRoom(ref node, size, behind: false)))
        {
            node = NewNode(size);
            node.SetRoomBefore(node.RoomAfter);
            root->LinkBetween(default, node, root->First);
        }

        BeforeChange(node);
        node.Prepend(element, size);
        root->Count++;
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>
    /// Appends a new node to the list and fills it with already encoded listpack entries, which may take at most <see cref="ListNodeLimit.Length"/> bytes.
    /// </summary>
    /// <param name="entries">The encoded listpack entries to append.</param>
    /// <param name="count">The number of listpack entries; not 0.</param>
    /// <param name="roomBefore">Bytes to leave free in the new node before the entries.</param>
    /// <param name="roomBehind">Bytes to leave free in the new node after the entries.</param>
    public void AddLast(ReadOnlySpan<byte> entries, int count, int roomBefore, int roomBehind)
    {
        var before = heap.UsedBytes;
        var node = ListNode.Create(heap, entries.Length + roomBefore + roomBehind);
        node.SetRoomBefore(roomBefore);
        node.Append(entries, count);
        root->LinkLast(node);
        root->Count += count;
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes up to <paramref name="count"/> elements from the front of the list.</summary>
    public void RemoveFirst(long count)
    {
        var before = heap.UsedBytes;
        root->Count -= count;
        while (count > 0)
        {
            var node = root->First;
            if (count < node.Count)
            {
                BeforeChange(node);
                node.RemoveFirst((int)count);
                break;
            }

            count -= node.Count;
            Drop(node);
        }

        Shrink();
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes up to <paramref name="count"/> elements from the end of the list.</summary>
    public void RemoveLast(long count)
    {
        var before = heap.UsedBytes;
        root->Count -= count;
        while (count > 0)
        {
            var node = root->Last;
            if (count < node.Count)
            {
                BeforeChange(node);
                node.RemoveLast((int)count);
                break;
            }

            count -= node.Count;
            Drop(node);
        }

        Shrink();
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Inserts an element at a byte offset in a list node. The offset must be the start of an entry or the end of the node.</summary>
    public void Insert(ListNode node, int at, CollectionElement element)
    {
        var before = heap.UsedBytes;
        InsertAt(ref node, ref at, element);
        root->Count++;
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Replaces the list element at the given byte offset in a list node.</summary>
    public void Replace(ListNode node, int at, CollectionElement element)
    {
        if (ListpackEntry.Size(element) == node.SizeAt(at))
        {
            BeforeChange(node);
            node.Overwrite(at, element);
            return;
        }

        var before = heap.UsedBytes;
        InsertAt(ref node, ref at, element);
        at += node.SizeAt(at);
        if (at == node.End)
        {
            node = node.Next;
            at = node.Start;
        }

        BeforeChange(node);
        node.Remove(at);
        if (node.Count == 0)
        {
            Drop(node);
        }

        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes up to <paramref name="budget"/> list elements that equal the given one, from the front or from the end. Returns how many.</summary>
    public long RemoveEqual(CollectionElement element, bool fromEnd, long budget, UndoLog? undo)
    {
        var before = heap.UsedBytes;
        var (total, passed) = (0L, 0L);
        var node = fromEnd ? root->Last : root->First;
        while (!node.IsNull && budget > 0)
        {
            var next = fromEnd ? node.Previous : node.Next;
            BeforeChange(node);
            var mayMatch = undo?.SaveEqual(root, node, passed, element, fromEnd, budget) ?? true;
            var removed = mayMatch ? node.RemoveEqual(element, fromEnd, ref budget) : 0;
            root->Count -= removed;
            total += removed;
            passed += node.Count;
            if (node.Count == 0)
            {
                Drop(node);
            }
            else if (removed > 0)
            {
                Merge(node, fromEnd);
            }

            node = next;
        }

        Shrink();
        root->Bytes += heap.UsedBytes - before;
        return total;
    }

    /// <summary>Removes the element at a byte offset in a node.</summary>
    public void Remove(ListNode node, int at)
    {
        var before = heap.UsedBytes;
        BeforeChange(node);
        node.Remove(at);
        if (node.Count == 0)
        {
            Drop(node);
        }

        root->Count--;
        root->Bytes += heap.UsedBytes - before;
    }

    private bool Admits(ListNode node, int size) => node.Count < limit.Count && node.Length + size <= limit.Length;

    /// <summary>
    /// Makes room at one end of a list node that is below its size limit. If half of the node is free, its entries are shifted; otherwise it is moved to a
    /// larger memory block.
    /// </summary>
    private bool TryMakeRoom(ref ListNode node, int size, bool behind)
    {
        var room = node.Capacity - ListNode.HeadSize;
        var free = room - node.Length;
        if (free >= size && free >= room / 2)
        {
            // Leave some free space at the opposite end of the list node too, so that alternating pushes at both ends do not shift all entries each time.
            var other = Math.Min(free - size, free / 4);
            BeforeChange(node);
            node.SetRoomBefore(behind ? other : free - other);
            return true;
        }

        if (room >= limit.Length)
        {
            return false;
        }

        var wanted = Math.Min(Math.Max(room * 2L, (long)node.Length + size), limit.Length);
        if (node.Length + size + (behind ? node.RoomBefore : node.RoomAfter) > wanted)
        {
            wanted = limit.Length;
        }

        node = Enlarge(node, (int)wanted, behind, size);
        return true;
    }

    /// <summary>Moves a list node to a larger memory block. The added space goes to the end of the node where the new element will be inserted.</summary>
    private ListNode Enlarge(ListNode node, int length, bool behind, int size)
    {
        var larger = ListNode.Create(heap, length);
        var free = larger.Capacity - ListNode.HeadSize - node.Length;
        Debug.Assert(free >= size);
        var other = Math.Min(behind ? node.RoomBefore : node.RoomAfter, free - size);
        larger.SetRoomBefore(behind ? other : free - other);
        larger.Append(node.Entries, node.Count);
        Replace(node, larger);
        return larger;
    }

    /// <summary>Allocates a new first or last list node with room for an element of the given size.</summary>
    private ListNode NewNode(int size)
    {
        var length = Math.Min(Math.Max(root->Bytes / NewNodeDivisor, InitialCapacityMin), limit.Length);
        return ListNode.Create(heap, (int)Math.Max(length, size));
    }

    /// <summary>
    /// Inserts an element at a byte offset in a list node, and updates the node and offset arguments to where the element was actually stored.
    /// </summary>
    private void InsertAt(ref ListNode node, ref int at, CollectionElement element)
    {
        var size = ListpackEntry.Size(element);
        if (TryInsertInto(ref node, ref at, element, size))
        {
            return;
        }

        // The list node is full, so the new element is inserted before or after it. If the insertion point is in the middle of the node, the node is split
        // there first.
        if (at == node.Start)
        {
            var previous = node.Previous;
            at = previous.IsNull ? 0 : previous.End;
            if (!previous.IsNull && TryInsertInto(ref previous, ref at, element, size))
            {
                node = previous;
                return;
            }

            node = InsertNode(previous, element, size, node);
        }
        else
        {
            if (at < node.End)
            {
                Split(node, at);
            }

            at = node.End;
            if (TryInsertInto(ref node, ref at, element, size))
            {
                return;
            }

            var next = node.Next;
            at = next.IsNull ? 0 : next.Start;
            if (!next.IsNull && TryInsertInto(ref next, ref at, element, size))
            {
                node = next;
                return;
            }

            node = InsertNode(node, element, size, next);
        }

        at = node.Start;
    }

    private bool TryInsertInto(ref ListNode node, ref int at, CollectionElement element, int size)
    {
        if (!Admits(node, size))
        {
            return false;
        }

        BeforeChange(node);
        if (node.RoomBefore < size && node.RoomAfter < size)
        {
            var offset = at - node.Start;
            if (node.RoomBefore + node.RoomAfter >= size)
            {
                node.SetRoomBefore(roomBefore: 0);
            }
            else if (!TryMakeRoom(ref node, size, behind: true))
            {
                return false;
            }

            at = node.Start + offset;
        }

        at = node.Insert(at, element, size);
        return true;
    }

    private ListNode InsertNode(ListNode previous, CollectionElement element, int size, ListNode next)
    {
        var node = ListNode.Create(heap, size);
        node.Append(element, size);
        root->LinkBetween(previous, node, next);
        return node;
    }

    /// <summary>Splits a list node by moving the entries from an offset on into a new node after it.</summary>
    private void Split(ListNode node, int at)
    {
        var count = 0;
        for (var entry = at; entry < node.End; entry += node.SizeAt(entry))
        {
            count++;
        }

        var second = ListNode.Create(heap, node.End - at);
        second.Append(node.Entries[(at - node.Start)..], count);
        BeforeChange(node);
        node.Cut(at, count);
        root->LinkBetween(node, second, node.Next);
    }

    /// <summary>Merges a list node that lost entries with a neighbour if together they fill no more than half a node.</summary>
    private void Merge(ListNode node, bool withNext)
    {
        var (first, second) = withNext ? (node, node.Next) : (node.Previous, node);
        if (!first.IsNull && !second.IsNull && CanJoin(first, second))
        {
            Join(first, second);
        }
    }

    private bool CanJoin(ListNode first, ListNode second) =>
        first.Length + second.Length <= limit.Length / 2 && (long)first.Count + second.Count <= limit.Count;

    private void Join(ListNode first, ListNode second)
    {
        var joined = ListNode.Create(heap, first.Length + second.Length);
        joined.Append(first.Entries, first.Count);
        joined.Append(second.Entries, second.Count);
        Drop(second);
        Replace(first, joined);
    }

    /// <summary>Frees the spare memory of a list that has become shorter.</summary>
    private void Shrink()
    {
        if (root->NodeCount != 1)
        {
            return;
        }

        var node = root->First;
        var room = node.Capacity - ListNode.HeadSize;
        if (room <= InitialCapacityMin || node.Length >= room / ShrinkDivisor)
        {
            return;
        }

        var smaller = ListNode.Create(heap, Math.Max(InitialCapacityMin, node.Length * 2));
        smaller.SetRoomBefore((smaller.Capacity - ListNode.HeadSize - node.Length) / 2);
        smaller.Append(node.Entries, node.Count);
        Replace(node, smaller);
    }

    /// <summary>Call before a list node is changed or freed, so that running snapshots can copy it.</summary>
    private void BeforeChange(ListNode node)
    {
        if (root->SnapshotLink != 0)
        {
            heap.Walks.BeforeChange(root->SnapshotLink, node);
        }
    }

    /// <summary>Replaces a list node with another node that has the same entries, and frees the old node.</summary>
    private void Replace(ListNode node, ListNode successor)
    {
        BeforeChange(node);
        root->Exchange(node, successor);
        node.Free(heap);
    }

    private void Drop(ListNode node)
    {
        BeforeChange(node);
        root->Unlink(node);
        node.Free(heap);
    }
}
