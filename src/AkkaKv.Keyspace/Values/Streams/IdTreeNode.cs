using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// A node of a <see cref="StreamIdTree"/>, laid out in native memory as this header, the sorted stream ids, and one pointer per id. In a leaf, each pointer is
/// the id's value. In a branch, it is the child that covers the range from that id up to, but excluding, the next id.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct IdTreeNode
{
    /// <summary>
    /// The maximum number of stream ids in a node of the id tree. Every node has this capacity, except in a small tree that consists of a single leaf.
    /// </summary>
    public const int MaxCapacity = 32;

    private const int FirstCapacity = 4;
    private const int SecondCapacity = 12;

    /// <summary>The previous and the next leaf of the id tree.</summary>
    public IdTreeNode* Previous;
    public IdTreeNode* Next;

    public ushort Count;
    public ushort Capacity;

    /// <summary>The height of this node in the id tree: 0 for a leaf, otherwise one more than the height of its children.</summary>
    public byte Level;

    public byte SizeClass;

    public readonly bool IsFull => Count == Capacity;

    /// <summary>Allocates an empty node of the id tree.</summary>
    public static IdTreeNode* Create(NativeHeap heap, int level, int capacity = MaxCapacity)
    {
        var node = (IdTreeNode*)heap.Allocate(sizeof(IdTreeNode) + (capacity * (sizeof(StreamId) + sizeof(nint))), out var sizeClass);
        *node = new IdTreeNode { Level = (byte)level, Capacity = (ushort)capacity, SizeClass = sizeClass };
        return node;
    }

    /// <summary>Creates the first node of an id tree: a leaf with a small capacity.</summary>
    public static IdTreeNode* CreateFirst(NativeHeap heap) => Create(heap, 0, FirstCapacity);

    /// <summary>Grows an id tree that consists of a single leaf: moves its ids to a leaf with more capacity, and frees the old leaf.</summary>
    public static IdTreeNode* Enlarge(IdTreeNode* leaf, NativeHeap heap)
    {
        Debug.Assert(leaf->Level == 0 && leaf->Capacity < MaxCapacity && leaf->Next == null && leaf->Previous == null);
        var larger = Create(heap, 0, leaf->Capacity < SecondCapacity ? SecondCapacity : MaxCapacity);
        Move(leaf, 0, larger, leaf->Count);
        Free(leaf, heap);
        return larger;
    }

    public static void Free(IdTreeNode* node, NativeHeap heap) => heap.Free((byte*)node, node->SizeClass);

    public static StreamId* Ids(IdTreeNode* node) => (StreamId*)(node + 1);

    public static nint* Values(IdTreeNode* node) => (nint*)(Ids(node) + node->Capacity);

    /// <summary>Counts the stream ids in a node of the id tree that are less than the given id.</summary>
    public static int CountBelow(IdTreeNode* node, StreamId id)
    {
        var ids = Ids(node);
        var low = 0;
        var high = (int)node->Count;

        // Most stream ids are added at the end, so check the node's last id first.
        if (high > 0 && ids[high - 1] < id)
        {
            return high;
        }

        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (ids[middle] < id)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Returns the index of the child that covers a stream id in a branch node of the id tree.</summary>
    public static int ChildOf(IdTreeNode* branch, StreamId id)
    {
        var below = CountBelow(branch, id);
        return below < branch->Count && Ids(branch)[below] == id ? below : Math.Max(below - 1, 0);
    }

    /// <summary>Inserts a stream id and its value at the given index in a node of the id tree. The node must not be full.</summary>
    public static void Insert(IdTreeNode* node, int index, StreamId id, nint value)
    {
        Debug.Assert(!node->IsFull && index <= node->Count);
        var ids = Ids(node);
        var values = Values(node);
        var behind = node->Count - index;
        new Span<StreamId>(ids + index, behind).CopyTo(new Span<StreamId>(ids + index + 1, behind));
        new Span<nint>(values + index, behind).CopyTo(new Span<nint>(values + index + 1, behind));
        ids[index] = id;
        values[index] = value;
        node->Count++;
    }

    /// <summary>Removes the stream id at an index, and its value, from a node of the id tree.</summary>
    public static void Remove(IdTreeNode* node, int index)
    {
        var ids = Ids(node);
        var values = Values(node);
        var behind = node->Count - index - 1;
        new Span<StreamId>(ids + index + 1, behind).CopyTo(new Span<StreamId>(ids + index, behind));
        new Span<nint>(values + index + 1, behind).CopyTo(new Span<nint>(values + index, behind));
        node->Count--;
    }

    /// <summary>Moves the stream ids from an index onwards, with their values, from one node of the id tree to the end of another node.</summary>
    public static void Move(IdTreeNode* from, int index, IdTreeNode* to, int count)
    {
        Debug.Assert(index + count == from->Count && to->Count + count <= to->Capacity);
        new Span<StreamId>(Ids(from) + index, count).CopyTo(new Span<StreamId>(Ids(to) + to->Count, count));
        new Span<nint>(Values(from) + index, count).CopyTo(new Span<nint>(Values(to) + to->Count, count));
        to->Count += (ushort)count;
        from->Count = (ushort)index;
    }
}
