using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Moves the blocks of an <see cref="OrderStatisticTree"/> out of sparse pages; see <see cref="MemoryCompaction"/>.</summary>
internal static unsafe class TreeCompaction
{
    /// <summary>Moves an element if that helps, and updates the pointers to it outside the tree.</summary>
    public delegate KeyValueMemoryBlock ElementMover<in TState>(TState state, NativeHeap heap, KeyValueMemoryBlock element);

    /// <summary>Compacts the leaf at a rank, with its ancestors and elements. Returns the first rank of the next leaf, or 0 after the last.</summary>
    public static ulong CompactLeaf<TState>(OrderStatisticTreeHeader* root, NativeHeap heap, ulong rank, TState state, ElementMover<TState> move)
    {
        if (rank >= (ulong)root->Count)
        {
            return 0;
        }

        root->Top = Compact(root->Top, heap, (long)rank, state, move, out var passed);
        return (rank + (ulong)passed) % (ulong)root->Count;
    }

    private static SortedSetTreeNode* Compact<TState>(
        SortedSetTreeNode* node, NativeHeap heap, long rank, TState state, ElementMover<TState> move, out long passed)
    {
        node = (SortedSetTreeNode*)heap.Compact(node, node->SizeClass);
        if (!node->IsLeaf)
        {
            var branch = node->ChildAt(0);
            for (var index = 1; rank >= branch->Count; branch = node->ChildAt(index++))
            {
                rank -= branch->Count;
            }

            *branch = new SortedSetBranchEntry(Compact(branch->Child, heap, rank, state, move, out passed), branch->Count);
            return node;
        }

        if (node->Previous != null)
        {
            node->Previous->Next = node;
        }

        if (node->Next != null)
        {
            node->Next->Previous = node;
        }

        for (var index = 0; index < node->Count; index++)
        {
            var entry = node->At(index);
            *entry = new SortedSetLeafEntry(entry->Score, move(state, heap, entry->Element));
        }

        passed = node->Count - rank;
        return node;
    }
}
