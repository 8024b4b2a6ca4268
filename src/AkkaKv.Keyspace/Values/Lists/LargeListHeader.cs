using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>The header of a large list value, which is stored as a doubly linked list of nodes that each hold several consecutive elements.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct LargeListHeader
{
    /// <summary>The first node of the list.</summary>
    public ListNode First;

    /// <summary>The last node of the list.</summary>
    public ListNode Last;

    /// <summary>The number of elements in the list.</summary>
    public long Count;

    /// <summary>The number of nodes in the list.</summary>
    public long NodeCount;

    /// <summary>The native heap memory used by the nodes of the linked list, in bytes.</summary>
    public long Bytes;

    /// <summary>
    /// The id by which <see cref="Snapshots.LargeValueSnapshotRegistry"/> finds the snapshots that are iterating over this list; 0 if there are none.
    /// </summary>
    public uint SnapshotLink;

    /// <summary>Whether Redis 8 would call the list a quicklist: it has outgrown one listpack, and has not shrunk to half of one since.</summary>
    public bool IsQuicklist;

    /// <summary>
    /// Frees part of a large list; see <see cref="Types.IMultiBlockValueOperations.FreeSome"/>. Each linked list node costs one unit of the budget, because its
    /// elements are freed without being read.
    /// </summary>
    public static bool FreeSome(LargeListHeader* root, NativeHeap heap, ref int budget)
    {
        while (!root->First.IsNull)
        {
            if (budget-- <= 0)
            {
                return false;
            }

            var node = root->First;
            root->First = node.Next;
            node.Free(heap);
        }

        return true;
    }

    /// <summary>Copies a large list; see <see cref="Types.IMultiBlockValueOperations.Copy"/>.</summary>
    public static void Copy(LargeListHeader* source, LargeListHeader* target, NativeHeap heap)
    {
        *target = default;
        var before = heap.UsedBytes;
        for (var node = source->First; !node.IsNull; node = node.Next)
        {
            var copy = ListNode.Create(heap, node.Length);
            copy.SetRoomBefore(roomBefore: 0);
            copy.Append(node.Entries, node.Count);
            target->LinkLast(copy);
        }

        target->Count = source->Count;
        target->IsQuicklist = source->IsQuicklist;
        target->Bytes = heap.UsedBytes - before;
    }

    /// <summary>Updates <see cref="IsQuicklist"/> after elements were added.</summary>
    public void NoteGrowth(ListNodeLimit limit)
    {
        if (!IsQuicklist)
        {
            IsQuicklist = !FitsListpack(limit.Count, limit.ListpackLength);
        }
    }

    /// <summary>Updates <see cref="IsQuicklist"/> after elements were removed.</summary>
    public void NoteShrinking(ListNodeLimit limit)
    {
        if (IsQuicklist)
        {
            IsQuicklist = !FitsListpack(limit.Count / 2, limit.ListpackLength / 2);
        }
    }

    /// <summary>
    /// Whether all of the list's elements fit into one listpack of at most <paramref name="count"/> elements and <paramref name="length"/> bytes. The check
    /// stops as soon as the byte limit is exceeded.
    /// </summary>
    public readonly bool FitsListpack(int count, int length)
    {
        // A listpack entry takes at least two bytes, so a long list is known to exceed the byte limit without reading its nodes.
        if (Count > count || Count > length / 2)
        {
            return false;
        }

        var left = (long)length - Listpack.EmptySize;
        for (var node = First; !node.IsNull && left >= 0; node = node.Next)
        {
            left -= node.Length;
        }

        return left >= 0;
    }

    /// <summary>Links a node at the end of the list.</summary>
    public void LinkLast(ListNode node) => LinkBetween(Last, node, default);

    /// <summary>Inserts a node into the linked list between two neighbours, either or both of which may be null.</summary>
    public void LinkBetween(ListNode previous, ListNode node, ListNode next)
    {
        node.Previous = previous;
        node.Next = next;
        LinkAround(node);
        NodeCount++;
    }

    /// <summary>Replaces one node of the linked list with another.</summary>
    public void Exchange(ListNode old, ListNode node)
    {
        node.Previous = old.Previous;
        node.Next = old.Next;
        LinkAround(node);
    }

    /// <summary>Removes a node from the linked list, without freeing it.</summary>
    public void Unlink(ListNode node)
    {
        var (previous, next) = (node.Previous, node.Next);
        if (previous.IsNull)
        {
            First = next;
        }
        else
        {
            previous.Next = next;
        }

        if (next.IsNull)
        {
            Last = previous;
        }
        else
        {
            next.Previous = previous;
        }

        NodeCount--;
    }

    /// <inheritdoc cref="Types.IMultiBlockValueOperations.CompactSome"/>
    public bool CompactSome(NativeHeap heap, CompactionCursor cursor)
    {
        // A snapshot remembers the addresses of the nodes.
        if (SnapshotLink != 0 || cursor.Position >= (ulong)NodeCount)
        {
            return true;
        }

        var index = (long)cursor.Position;
        var distance = Math.Min(index, NodeCount - 1 - index);
        var node = distance == index ? First : Last;
        for (var left = distance; left > 0; left--)
        {
            node = distance == index ? node.Next : node.Previous;
        }

        // The further the position is from both ends, the longer the step, so that finding it does not make the whole pass quadratic.
        for (var end = index + CompactionCursor.BlocksPerStep + (distance / 16); index < end && !node.IsNull; index++, node = node.Next)
        {
            node = node.Compact(heap);
            LinkAround(node);
        }

        cursor.Advance((ulong)index);
        return node.IsNull;
    }

    private void LinkAround(ListNode node)
    {
        var (previous, next) = (node.Previous, node.Next);
        if (previous.IsNull)
        {
            First = node;
        }
        else
        {
            previous.Next = node;
        }

        if (next.IsNull)
        {
            Last = node;
        }
        else
        {
            next.Previous = node;
        }
    }
}
