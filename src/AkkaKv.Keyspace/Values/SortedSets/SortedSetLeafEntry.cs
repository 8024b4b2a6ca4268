using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// An entry in a leaf of a sorted set's B+ tree: the score, and the address of the memory block that holds the member. The score is stored inline so that most
/// comparisons need not read that block.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 2)]
internal unsafe struct SortedSetLeafEntry
{
    /// <summary>The size in bytes of a slot in a B+ tree leaf.</summary>
    public const int Size = 14;

    public double Score;
    private readonly uint _elementLow;
    private readonly ushort _elementHigh;

    public SortedSetLeafEntry(double score, KeyValueMemoryBlock element)
    {
        Debug.Assert((ulong)element.Address >> 48 == 0 && !double.IsNaN(score), "Addresses of user space have 48 bits.");
        Score = score;
        _elementLow = (uint)(nuint)element.Address;
        _elementHigh = (ushort)((ulong)element.Address >> 32);
    }

    /// <summary>The memory block that stores the sorted set member as its key.</summary>
    public readonly KeyValueMemoryBlock Element => new((byte*)(((nuint)_elementHigh << 32) | _elementLow));

    /// <summary>The bytes of the sorted set member that this B+ tree entry refers to.</summary>
    public readonly ReadOnlySpan<byte> Member => Element.Key;
}

/// <summary>
/// An entry of a B+ tree branch node: a copy of the smallest leaf entry in a child's subtree, the child's address, and the subtree's element count. Its layout
/// begins like a <see cref="SortedSetLeafEntry"/>, so that the same code searches branches and leaves.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 2)]
internal unsafe struct SortedSetBranchEntry
{
    /// <summary>The size in bytes of a slot in a B+ tree branch.</summary>
    public const int Size = 28;

    public SortedSetLeafEntry Least;
    private readonly ushort _childHigh;
    private readonly uint _childLow;

    /// <summary>The number of sorted set elements in the child's subtree.</summary>
    public long Count;

    public SortedSetBranchEntry(SortedSetTreeNode* child, long count)
    {
        Debug.Assert((ulong)child >> 48 == 0 && child->Count > 0);
        Least = *child->At(0);
        _childLow = (uint)(nuint)child;
        _childHigh = (ushort)((ulong)child >> 32);
        Count = count;
    }

    public readonly SortedSetTreeNode* Child => (SortedSetTreeNode*)(((nuint)_childHigh << 32) | _childLow);
}
