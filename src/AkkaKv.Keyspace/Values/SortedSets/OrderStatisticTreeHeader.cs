using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// The header of an <see cref="OrderStatisticTree"/>: its root pointer and element count. Nothing points to the header, so it may be moved in memory. An
/// all-zero header is an empty tree.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct OrderStatisticTreeHeader
{
    /// <summary>The root node of the B+ tree, which may be a leaf or a branch; null if the tree is empty.</summary>
    public SortedSetTreeNode* Top;

    /// <summary>The number of elements in the tree.</summary>
    public long Count;
}
