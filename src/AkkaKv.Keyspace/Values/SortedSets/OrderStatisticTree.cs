using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// Keeps the elements of a large sorted set in order. It is a B+ tree whose inner nodes count the elements in each subtree, so finding an element by rank and
/// finding an element's rank both take O(log n). The tree stores pointers to the elements and does not own them.
/// </summary>
/// <remarks>
/// An insertion or removal splits or refills each tree node before descending into it, so it never has to go back up, and the nodes need no parent pointers.
/// Nodes end up completely full if elements are added in sorted order, and about 80% full if they are added in random order.
/// </remarks>
internal readonly unsafe struct OrderStatisticTree(OrderStatisticTreeHeader* root, NativeHeap heap)
{
    // The maximum height of the B+ tree. A tree of this height would hold about 32^12 elements, far more than fit in any memory.
    private const int MaxHeight = 12;

    // The successive capacities of a small B+ tree's single leaf as it grows. At each capacity, the leaf and its header exactly fill one of the allocator's
    // block sizes (192, 416 and 920 bytes).
    private const int FirstCapacity = 12;
    private const int SecondCapacity = 28;

    /// <summary>The number of elements in the tree.</summary>
    public long Count => root->Count;

    /// <summary>Counts the tree's elements that sort before a bound.</summary>
    public long Rank<TBound>(TBound bound)
        where TBound : struct, ITreeRangeBoundary, allows ref struct
    {
        var node = root->Top;
        if (node == null)
        {
            return 0;
        }

        var rank = 0L;
        while (!node->IsLeaf)
        {
            var index = node->ChildFor(bound);
            rank += node->ElementsIn(0, index);
            node = node->ChildAt(index)->Child;
        }

        return rank + node->CountBelow(bound);
    }

    /// <summary>The element at a rank; none if the rank is out of range.</summary>
    public SortedSetTreeCursor At(long rank)
    {
        if ((ulong)rank >= (ulong)root->Count)
        {
            return default;
        }

        var node = root->Top;
        while (!node->IsLeaf)
        {
            var index = 0;
            for (; rank >= node->ChildAt(index)->Count; index++)
            {
                rank -= node->ChildAt(index)->Count;
            }

            node = node->ChildAt(index)->Child;
        }

        return new SortedSetTreeCursor(node, (int)rank);
    }

    /// <summary>Inserts a new element into the B+ tree, ordered by score and member.</summary>
    public void Insert(double score, KeyValueMemoryBlock element) =>
        Insert(new ScoreAndMemberBound(score, element.Key, behind: false), new SortedSetLeafEntry(score, element));

    /// <summary>Appends an element to the sorted set's B+ tree without any comparisons. The element must sort after all existing ones.</summary>
    public void Append(double score, KeyValueMemoryBlock element) => Insert(default(AfterLastElementBound), new SortedSetLeafEntry(score, element));

    /// <summary>Removes an existing element from the B+ tree.</summary>
    /// <exception cref="InvalidOperationException">The element is missing: the tree is corrupt.</exception>
    public void Remove(double score, KeyValueMemoryBlock element) => Remove(new TreePathByMember(score, element.Key), element);

    /// <summary>Removes the element at a rank.</summary>
    /// <exception cref="InvalidOperationException">The element at the rank is not the given one, which means that the B+ tree is corrupt.</exception>
    public void RemoveAt(long rank, KeyValueMemoryBlock element) => Remove(new TreePathByRank(rank), element);

    /// <summary>Changes the score of an existing element.</summary>
    /// <exception cref="InvalidOperationException">The element is missing: the tree is corrupt.</exception>
    public void ChangeScore(double score, KeyValueMemoryBlock element, double newScore)
    {
        if (TryChangeInPlace(score, element, newScore))
        {
            return;
        }

        Remove(score, element);
        Insert(newScore, element);
    }

    /// <summary>
    /// Frees the B+ tree incrementally, starting with its last element, until the budget is used up. Returns true if nothing is left. Once this has been
    /// called, the only valid use of the tree is to continue freeing it.
    /// </summary>
    /// <param name="budget">How many elements may be freed; reduced by the work done.</param>
    /// <param name="ownsElements">Whether the elements' blocks are freed along with the tree's nodes.</param>
    public bool FreeSome(ref int budget, bool ownsElements = true)
    {
        var branches = stackalloc SortedSetTreeNode*[MaxHeight];
        while (root->Top != null && budget > 0)
        {
            var height = 0;
            var node = root->Top;
            for (; !node->IsLeaf; node = node->ChildAt(node->Count - 1)->Child)
            {
                branches[height++] = node;
            }

            for (; budget > 0 && node->Count > 0; budget--)
            {
                if (ownsElements)
                {
                    node->At(node->Count - 1)->Element.FreeBlocks(heap);
                }

                node->Remove(node->Count - 1);
            }

            // Free the B+ tree's leaf if it is now empty, and then each ancestor that has lost its last child.
            while (node != null && node->Count == 0)
            {
                node->Free(heap);
                node = height == 0 ? null : branches[--height];
                if (node == null)
                {
                    root->Top = null;
                }
                else
                {
                    node->Remove(node->Count - 1);
                }
            }
        }

        return root->Top == null;
    }

    private void Insert<TBound>(TBound bound, SortedSetLeafEntry slot)
        where TBound : struct, ITreeRangeBoundary, allows ref struct
    {
        if (root->Top == null || root->Top->IsFull)
        {
            GrowRoot();
        }

        var path = stackalloc SortedSetBranchEntry*[MaxHeight];
        var height = 0;
        var node = root->Top;
        while (!node->IsLeaf)
        {
            var index = node->ChildFor(bound);
            if (node->ChildAt(index)->Child->IsFull)
            {
                TreeNodeRebalancer.MakeRoom(node, index, bound, heap);
                index = node->ChildFor(bound);
            }

            path[height++] = node->ChildAt(index);
            node = node->ChildAt(index)->Child;
        }

        // Update the subtree counts only after every tree node on the path has room for the new element, because making room may run out of memory.
        var position = node->CountBelow(bound);
        while (height-- > 0)
        {
            path[height]->Count++;
            if (position == 0 && !bound.Follows(&path[height]->Least))
            {
                path[height]->Least = slot;
            }
        }

        node->Insert(position, slot);
        root->Count++;
    }

    private void Remove<TRoute>(TRoute route, KeyValueMemoryBlock element)
        where TRoute : struct, ITreeRemovalPath, allows ref struct
    {
        var firsts = stackalloc SortedSetBranchEntry*[MaxHeight];
        var firstCount = 0;
        TreeNodeRebalancer.CollapseRoot(root, heap);
        var node = root->Top;
        while (!node->IsLeaf)
        {
            var index = route.ChildOf(node);
            if (TreeNodeRebalancer.IsUnderfull(node->ChildAt(index)->Child))
            {
                TreeNodeRebalancer.Refill(node, index, heap);
                index = route.ChildOf(node);
            }

            route.Enter(node, index);
            var branch = node->ChildAt(index);
            branch->Count--;
            if (branch->Least.Element.Address == element.Address)
            {
                firsts[firstCount++] = branch;
            }

            node = branch->Child;
        }

        var position = route.IndexIn(node);
        Expect((uint)position < node->Count && node->At(position)->Element.Address == element.Address);
        node->Remove(position);
        root->Count--;
        if (node->Count == 0)
        {
            Expect(root->Count == 0);
            node->Free(heap);
            root->Top = null;
            return;
        }

        while (firstCount > 0)
        {
            firsts[--firstCount]->Least = *node->At(0);
        }
    }

    /// <summary>
    /// Tries to change a score without moving the element in the tree. Most score changes are too small to move an element past its neighbours.
    /// </summary>
    private bool TryChangeInPlace(double score, KeyValueMemoryBlock element, double newScore)
    {
        var bound = new ScoreAndMemberBound(score, element.Key, behind: true);
        var node = root->Top;
        while (!node->IsLeaf)
        {
            node = node->ChildAt(node->ChildFor(bound))->Child;
        }

        var position = node->CountBelow(bound) - 1;
        Expect(position >= 0 && node->At(position)->Element.Address == element.Address);

        // The first element of a B+ tree leaf cannot be changed in place, because branch nodes above the leaf hold a copy of that element.
        if (position == 0)
        {
            return false;
        }

        var newBound = new ScoreAndMemberBound(newScore, element.Key, behind: false);
        var next = position + 1 < node->Count ? node->At(position + 1) : node->Next == null ? null : node->Next->At(0);
        if (!newBound.Follows(node->At(position - 1)) || (next != null && newBound.Follows(next)))
        {
            return false;
        }

        node->At(position)->Score = newScore;
        return true;
    }

    private void GrowRoot()
    {
        var old = root->Top;
        if (old == null)
        {
            root->Top = SortedSetTreeNode.CreateLeaf(heap, FirstCapacity);
        }
        else if (old->IsLeaf && old->Capacity < SortedSetTreeNode.LeafCapacity)
        {
            root->Top = SortedSetTreeNode.CreateLeaf(heap, old->Capacity == FirstCapacity ? SecondCapacity : SortedSetTreeNode.LeafCapacity);
            old->MoveTo(root->Top, 0, old->Count, 0);
            old->Free(heap);
        }
        else
        {
            root->Top = SortedSetTreeNode.CreateBranch(heap);
            root->Top->Insert(0, new SortedSetBranchEntry(old, root->Count));
        }
    }

    /// <summary>The tree's invariants are also checked in release builds, because continuing would lose data.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Expect(bool condition)
    {
        if (!condition)
        {
            throw new InvalidOperationException("The tree of a sorted set is corrupt.");
        }
    }
}
