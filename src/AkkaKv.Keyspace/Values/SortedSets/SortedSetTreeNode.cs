using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A node of a sorted set's B+ tree: a header and a sorted array of entries, <see cref="SortedSetLeafEntry"/> in a leaf and <see cref="SortedSetBranchEntry"/>
/// in an inner node. The leaves form an ordered linked list.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct SortedSetTreeNode
{
    /// <summary>The capacity of a leaf in a B+ tree with more than one node. With its header, such a leaf exactly fills a 920-byte slab block.</summary>
    public const int LeafCapacity = 64;

    /// <summary>The maximum number of children of an inner B+ tree node, which then fills the same 920-byte slab block as a leaf.</summary>
    public const int BranchCapacity = 32;

    private const int HeaderSize = 24;
    private const int FullSize = HeaderSize + (LeafCapacity * SortedSetLeafEntry.Size);
    private const int CacheLineSize = 64;

    /// <summary>The previous leaf of the B+ tree.</summary>
    public SortedSetTreeNode* Previous;

    /// <summary>The next leaf of the B+ tree.</summary>
    public SortedSetTreeNode* Next;

    private ushort _count;
    private ushort _capacity;
    private byte _slotSize;
    private byte _sizeClass;

    /// <summary>The number of entries in this B+ tree node.</summary>
    public readonly int Count => _count;

    /// <summary>The maximum number of entries in this B+ tree node.</summary>
    public readonly int Capacity => _capacity;

    public readonly byte SizeClass => _sizeClass;

    public readonly bool IsFull => _count == _capacity;

    public readonly bool IsLeaf => _slotSize == SortedSetLeafEntry.Size;

    // B+ tree nodes are always in native memory, so taking their address needs no pinning.
    private byte* Slots => (byte*)Unsafe.AsPointer(ref this) + HeaderSize;

    /// <summary>Allocates an empty B+ tree leaf that is not yet linked to other leaves.</summary>
    public static SortedSetTreeNode* CreateLeaf(NativeHeap heap, int capacity) => Create(heap, capacity, SortedSetLeafEntry.Size);

    /// <summary>Allocates an empty inner node of the B+ tree.</summary>
    public static SortedSetTreeNode* CreateBranch(NativeHeap heap) => Create(heap, BranchCapacity, SortedSetBranchEntry.Size);

    /// <summary>Frees this B+ tree node, but not its children or elements.</summary>
    public void Free(NativeHeap heap) => heap.Free((byte*)Unsafe.AsPointer(ref this), _sizeClass);

    /// <summary>Gets the entry at an index of this B+ tree node. In an inner node, the entry holds the first element of a child's subtree.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SortedSetLeafEntry* At(int index)
    {
        Debug.Assert((uint)index < _count);
        return (SortedSetLeafEntry*)(Slots + (index * _slotSize));
    }

    /// <summary>Gets an inner B+ tree node's entry for the child at an index.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SortedSetBranchEntry* ChildAt(int index)
    {
        Debug.Assert((uint)index < _count && !IsLeaf);
        return (SortedSetBranchEntry*)(Slots + (index * SortedSetBranchEntry.Size));
    }

    /// <summary>Counts the entries of this B+ tree node that sort before the given bound.</summary>
    public int CountBelow<TBound>(TBound bound, int from = 0)
        where TBound : struct, ITreeRangeBoundary, allows ref struct
    {
        int low = from, high = _count;
        if (low < high && bound.TryGetScore(out var score))
        {
            if (At(low)->Score < score)
            {
                low = FirstNotBelow(score, low);
            }

            if (low == high || At(low)->Score != score)
            {
                return low;
            }

            if (low + 1 < high && At(low + 1)->Score != score)
            {
                high = low + 1;
            }
        }

        while (low < high)
        {
            var middle = (low + high) >>> 1;
            if (bound.Follows(At(middle)))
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

    /// <summary>
    /// The index of the child of this B+ tree node whose subtree holds the last element before the given bound; 0 if there is no such element.
    /// </summary>
    public int ChildFor<TBound>(TBound bound)
        where TBound : struct, ITreeRangeBoundary, allows ref struct
    {
        var index = CountBelow(bound, from: 1) - 1;
        PrefetchChild(index);
        return index;
    }

    /// <summary>Inserts a sorted set element into a B+ tree leaf that is not full.</summary>
    public void Insert(int index, SortedSetLeafEntry slot)
    {
        Debug.Assert(IsLeaf);
        Open(index, 1);
        *At(index) = slot;
    }

    /// <summary>Inserts a child into an inner B+ tree node that is not full.</summary>
    public void Insert(int index, SortedSetBranchEntry slot)
    {
        Open(index, 1);
        *ChildAt(index) = slot;
    }

    /// <summary>Removes the entry at an index from this B+ tree node.</summary>
    public void Remove(int index) => Close(index, 1);

    /// <summary>Counts the sorted set elements in a range of a B+ tree node's entries. For a branch, these are the elements in the entries' subtrees.</summary>
    public long ElementsIn(int index, int count)
    {
        if (IsLeaf)
        {
            return count;
        }

        var sum = 0L;
        for (var i = index; i < index + count; i++)
        {
            sum += ChildAt(i)->Count;
        }

        return sum;
    }

    /// <summary>
    /// Moves a range of entries to another B+ tree node of the same kind (leaf or inner node). Returns the number of sorted set elements in or below the moved
    /// entries.
    /// </summary>
    public long MoveTo(SortedSetTreeNode* target, int index, int count, int targetIndex)
    {
        Debug.Assert(target->_slotSize == _slotSize);
        var moved = ElementsIn(index, count);
        target->Open(targetIndex, count);
        Unsafe.CopyBlockUnaligned(target->At(targetIndex), At(index), (uint)(count * _slotSize));
        Close(index, count);
        return moved;
    }

    /// <summary>Inserts this leaf into the B+ tree's linked list of leaves, after the given leaf.</summary>
    public void LinkAfter(SortedSetTreeNode* leaf)
    {
        var self = (SortedSetTreeNode*)Unsafe.AsPointer(ref this);
        Previous = leaf;
        Next = leaf->Next;
        leaf->Next = self;
        if (Next != null)
        {
            Next->Previous = self;
        }
    }

    /// <summary>Removes this leaf from the tree's linked list of leaves.</summary>
    public readonly void Unlink()
    {
        if (Previous != null)
        {
            Previous->Next = Next;
        }

        if (Next != null)
        {
            Next->Previous = Previous;
        }
    }

    private static SortedSetTreeNode* Create(NativeHeap heap, int capacity, int slotSize)
    {
        var node = (SortedSetTreeNode*)heap.Allocate(HeaderSize + (capacity * slotSize), out var sizeClass);
        *node = new SortedSetTreeNode { _capacity = (ushort)capacity, _slotSize = (byte)slotSize, _sizeClass = sizeClass };
        return node;
    }

    /// <summary>Prefetches a whole child, so that searching it does not wait for each cache line in turn.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void PrefetchChild(int index)
    {
        var child = (byte*)ChildAt(index)->Child;
        for (var offset = 0; Sse.IsSupported && offset < FullSize; offset += CacheLineSize)
        {
            Sse.Prefetch0(child + offset);
        }
    }

    /// <summary>
    /// Finds by binary search the first entry of a B+ tree node whose score is at least <paramref name="score"/>, starting at index <paramref name="from"/>,
    /// which must exist. The search is branchless, because a branch would be mispredicted half of the time.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int FirstNotBelow(double score, int from)
    {
        var slot = (byte*)At(from);
        for (var left = _count - from; left > 1;)
        {
            var half = left >> 1;
            var step = (nint)half * _slotSize;
            var isBelow = -(nint)Unsafe.BitCast<bool, byte>(((SortedSetLeafEntry*)(slot + step))->Score < score);
            slot += step & isBelow;
            from += half & (int)isBelow;
            left -= half;
        }

        return from + Unsafe.BitCast<bool, byte>(((SortedSetLeafEntry*)slot)->Score < score);
    }

    private void Open(int index, int count)
    {
        Debug.Assert(index >= 0 && index <= _count && _count + count <= _capacity);
        var from = Slots + (index * _slotSize);
        var bytes = (_count - index) * _slotSize;
        new Span<byte>(from, bytes).CopyTo(new Span<byte>(from + (count * _slotSize), bytes));
        _count += (ushort)count;
    }

    private void Close(int index, int count)
    {
        Debug.Assert(index >= 0 && index + count <= _count);
        var to = Slots + (index * _slotSize);
        var bytes = (_count - index - count) * _slotSize;
        new Span<byte>(to + (count * _slotSize), bytes).CopyTo(new Span<byte>(to, bytes));
        _count -= (ushort)count;
    }
}
