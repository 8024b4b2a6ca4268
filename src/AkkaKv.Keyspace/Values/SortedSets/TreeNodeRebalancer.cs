using System.Diagnostics;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Keeps the nodes of a <see cref="OrderStatisticTree"/> neither full nor nearly empty by splitting, merging and rebalancing siblings.</summary>
internal static unsafe class TreeNodeRebalancer
{
    /// <summary>
    /// Makes room in a full B+ tree node for an insertion at <paramref name="bound"/>, by splitting the node or moving entries to a sibling. The node's parent
    /// must not be full.
    /// </summary>
    public static void MakeRoom<TBound>(SortedSetTreeNode* parent, int index, TBound bound, NativeHeap heap)
        where TBound : struct, ITreeRangeBoundary, allows ref struct
    {
        var child = parent->ChildAt(index)->Child;
        Debug.Assert(!parent->IsFull && child->IsFull);
        if (index == parent->Count - 1 && bound.Follows(child->At(child->Count - 1)))
        {
            // An insertion at the very end of the B+ tree is probably one of many appends, so split off only the last entry and leave the old node nearly full.
            Split(parent, index, child->Count - 1, heap);
        }
        else if (index == 0 && !bound.Follows(child->At(0)))
        {
            Split(parent, index, 1, heap);
        }
        else if (index > 0 && HasSpareCapacity(parent->ChildAt(index - 1)->Child))
        {
            Rebalance(parent, index - 1);
        }
        else if (index + 1 < parent->Count && HasSpareCapacity(parent->ChildAt(index + 1)->Child))
        {
            Rebalance(parent, index);
        }
        else
        {
            Split(parent, index, child->Count / 2, heap);
        }
    }

    /// <summary>Whether a B+ tree node is at most a quarter full, and so must be refilled before an entry is removed from it.</summary>
    public static bool IsUnderfull(SortedSetTreeNode* node) => node->Count <= node->Capacity / 4;

    /// <summary>Refills an underfull B+ tree node with entries from a sibling, or merges it with that sibling.</summary>
    public static void Refill(SortedSetTreeNode* parent, int index, NativeHeap heap)
    {
        if (parent->Count == 1)
        {
            return;
        }

        var left = index + 1 < parent->Count ? index : index - 1;
        var first = parent->ChildAt(left)->Child;
        var second = parent->ChildAt(left + 1)->Child;

        // Merge two B+ tree nodes only if the result is at least a quarter empty, so that it is not split again soon.
        if (first->Count + second->Count > first->Capacity * 3 / 4)
        {
            Rebalance(parent, left);
            return;
        }

        parent->ChildAt(left)->Count += second->MoveTo(first, 0, second->Count, first->Count);
        parent->Remove(left + 1);
        if (second->IsLeaf)
        {
            second->Unlink();
        }

        second->Free(heap);
    }

    /// <summary>Reduces the B+ tree's height by removing the root as long as it is an inner node with a single child.</summary>
    public static void CollapseRoot(OrderStatisticTreeHeader* root, NativeHeap heap)
    {
        while (!root->Top->IsLeaf && root->Top->Count == 1)
        {
            var top = root->Top;
            root->Top = top->ChildAt(0)->Child;
            top->Free(heap);
        }
    }

    // Whether a B+ tree node has at least an eighth of its capacity free, and so can take entries from a sibling. A fuller node would soon be full again.
    private static bool HasSpareCapacity(SortedSetTreeNode* node) => node->Count <= node->Capacity - (node->Capacity / 8);

    /// <summary>Splits a B+ tree node by moving its entries from index <paramref name="at"/> onwards to a new right sibling.</summary>
    private static void Split(SortedSetTreeNode* parent, int index, int at, NativeHeap heap)
    {
        var left = parent->ChildAt(index)->Child;
        var right = left->IsLeaf ? SortedSetTreeNode.CreateLeaf(heap, SortedSetTreeNode.LeafCapacity) : SortedSetTreeNode.CreateBranch(heap);
        if (right->IsLeaf)
        {
            right->LinkAfter(left);
        }

        var moved = left->MoveTo(right, at, left->Count - at, 0);
        parent->ChildAt(index)->Count -= moved;
        parent->Insert(index + 1, new SortedSetBranchEntry(right, moved));
    }

    /// <summary>Distributes the entries of a B+ tree child node and its right sibling equally between the two nodes.</summary>
    private static void Rebalance(SortedSetTreeNode* parent, int index)
    {
        var left = parent->ChildAt(index);
        var right = parent->ChildAt(index + 1);
        var surplus = (left->Child->Count - right->Child->Count) / 2;
        var moved = surplus >= 0
            ? left->Child->MoveTo(right->Child, left->Child->Count - surplus, surplus, 0)
            : -right->Child->MoveTo(left->Child, 0, -surplus, left->Child->Count);
        left->Count -= moved;
        right->Count += moved;
        right->Least = *right->Child->At(0);
    }
}
