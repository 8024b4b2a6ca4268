using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>The state of a <see cref="OrderStatisticTree"/> apart from its nodes. Nothing points to it, so it may move. All zero is an empty tree.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct TreeRoot
{
    /// <summary>The topmost node, a leaf or a branch; null if there is no element.</summary>
    public TreeNode* Top;

    /// <summary>The number of elements in the tree.</summary>
    public long Count;
}
