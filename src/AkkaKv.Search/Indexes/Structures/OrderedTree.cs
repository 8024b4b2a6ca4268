using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Search.Indexes.Structures;

/// <summary>
/// A sorted set in native memory, implemented as a B+tree with subtree counts, so the size of any range is known in logarithmic time. It has no cursors: a
/// reader copies a batch of entries and later asks for the entries after the last one copied, so the tree may change between batches.
/// </summary>
/// <remarks>
/// Callers define the tree's order by passing a comparer that compares the sought key with an entry. An inner node holds a copy of each child's first entry,
/// but never of a removed entry, so an entry may safely be a pointer to its key. If memory runs out, the tree is unchanged. Removal allocates nothing.
/// </remarks>
internal sealed unsafe class OrderedTree<TEntry>(NativeHeap heap)
    where TEntry : unmanaged
{
    private OrderedTreeNode* _root;

    public long Count { get; private set; }

    /// <summary>Adds an entry to the B+tree, unless the tree already has an entry that compares equal.</summary>
    public void Add<TProbe>(TEntry entry, scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        if (_root == null)
        {
            _root = OrderedTreeNode.Create(heap, sizeof(TEntry), isLeaf: true);
        }
        else if (_root->IsFull)
        {
            OrderedTreeNode* root = OrderedTreeNode.Create(heap, sizeof(OrderedTreeBranch), isLeaf: false);
            OrderedTreeNode.Insert(root, 0, new OrderedTreeBranch { First = FirstOf(_root, 0), Count = Count, Node = _root });
            _root = root;
        }

        Count += AddTo(_root, entry, probe) ? 1 : 0;
    }

    /// <summary>Removes the B+tree entry that equals the search key, if there is one.</summary>
    public void Remove<TProbe>(scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        if (_root == null || !RemoveFrom(_root, probe))
        {
            return;
        }

        Count--;
        while (_root != null && _root->Count <= (_root->IsLeaf ? 0 : 1))
        {
            OrderedTreeNode* root = _root;
            _root = root->Count == 0 ? null : Branches(root)[0].Node;
            OrderedTreeNode.Free(root, heap);
        }
    }

    /// <summary>Counts the tree's entries that are less than the search key.</summary>
    public long Rank<TProbe>(scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        if (_root == null)
        {
            return 0;
        }

        long rank = 0;
        OrderedTreeNode* node = _root;
        while (!node->IsLeaf)
        {
            int index = BranchIndex(node, probe);
            foreach (ref OrderedTreeBranch branch in Branches(node)[..index])
            {
                rank += branch.Count;
            }

            node = Branches(node)[index].Node;
        }

        return rank + EntryIndex(node, probe);
    }

    /// <summary>
    /// Copies the B+tree's entries into a buffer, starting at the first that is not less than the search key, until the buffer is full or the tree ends.
    /// Returns the number copied.
    /// </summary>
    public int Read<TProbe>(scoped TProbe probe, Span<TEntry> buffer)
        where TProbe : IComparable<TEntry>, allows ref struct => _root == null ? 0 : ReadFrom(_root, probe, buffer);

    /// <summary>Moves the leaf at a rank and its ancestors out of sparse pages. Returns the first rank of the next leaf, or 0 after the last.</summary>
    /// <param name="rank">The rank of one of the leaf's entries.</param>
    /// <param name="move">Compacts what an entry points to, and returns the new entry.</param>
    public ulong CompactLeaf(ulong rank, Func<TEntry, TEntry>? move = null) =>
        rank >= (ulong)Count ? 0 : (rank + (ulong)Compact(ref _root, (long)rank, move)) % (ulong)Count;

    private static Span<TEntry> Entries(OrderedTreeNode* leaf) => OrderedTreeNode.Items<TEntry>(leaf);

    private static Span<OrderedTreeBranch> Branches(OrderedTreeNode* node) => OrderedTreeNode.Items<OrderedTreeBranch>(node);

    private static TEntry FirstOf(OrderedTreeNode* node, int index) => node->IsLeaf ? Entries(node)[index] : Branches(node)[index].First;

    /// <summary>Finds the tree's first entry that is not less than the search key.</summary>
    private static int EntryIndex<TProbe>(OrderedTreeNode* leaf, scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        var entries = (TEntry*)(leaf + 1);
        int low = 0;
        for (int high = leaf->Count; low < high;)
        {
            int middle = (low + high) >> 1;
            (low, high) = probe.CompareTo(entries[middle]) > 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>
    /// In an inner node of the B+tree, finds the child to descend into: the last child whose first entry is at most the search key, or the first child if there
    /// is none.
    /// </summary>
    private static int BranchIndex<TProbe>(OrderedTreeNode* node, scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        var branches = (OrderedTreeBranch*)(node + 1);
        int low = 1;
        for (int high = node->Count; low < high;)
        {
            int middle = (low + high) >> 1;
            (low, high) = probe.CompareTo(branches[middle].First) >= 0 ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    private static int ReadFrom<TProbe>(OrderedTreeNode* node, scoped TProbe probe, Span<TEntry> buffer)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        int count = 0;
        if (node->IsLeaf)
        {
            Span<TEntry> entries = Entries(node)[EntryIndex(node, probe)..];
            count = Math.Min(entries.Length, buffer.Length);
            entries[..count].CopyTo(buffer);
            return count;
        }

        for (int index = BranchIndex(node, probe); index < node->Count && count < buffer.Length; index++)
        {
            count += ReadFrom(Branches(node)[index].Node, probe, buffer[count..]);
        }

        return count;
    }

    /// <summary>
    /// Inserts an entry into the subtree of a B+tree node that is not full. Full children are split on the way down, so the tree stays consistent if an
    /// allocation fails.
    /// </summary>
    private bool AddTo<TProbe>(OrderedTreeNode* node, TEntry entry, scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        if (node->IsLeaf)
        {
            int position = EntryIndex(node, probe);
            if (position < node->Count && probe.CompareTo(Entries(node)[position]) == 0)
            {
                return false;
            }

            OrderedTreeNode.Insert(node, position, entry);
            return true;
        }

        int index = BranchIndex(node, probe);
        OrderedTreeNode* child = Branches(node)[index].Node;
        if (child->IsFull)
        {
            // When inserting near the end of a full B+tree node, split it at 7/8. Ids and timestamps mostly ascend, so splitting in the middle would leave
            // nodes permanently half empty.
            int late = child->Count * 7 / 8;
            Split(node, index, probe.CompareTo(FirstOf(child, late)) > 0 ? late : child->Count / 2);
            index = BranchIndex(node, probe);
        }

        ref OrderedTreeBranch branch = ref Branches(node)[index];
        if (!AddTo(branch.Node, entry, probe))
        {
            return false;
        }

        branch.Count++;
        branch.First = FirstOf(branch.Node, 0);
        return true;
    }

    private long Compact(ref OrderedTreeNode* node, long rank, Func<TEntry, TEntry>? move)
    {
        node = OrderedTreeNode.Compact(node, heap);
        if (node->IsLeaf)
        {
            for (int i = 0; move is not null && i < node->Count; i++)
            {
                Entries(node)[i] = move(Entries(node)[i]);
            }

            return node->Count - rank;
        }

        int index = 0;
        while (rank >= Branches(node)[index].Count)
        {
            rank -= Branches(node)[index++].Count;
        }

        ref OrderedTreeBranch branch = ref Branches(node)[index];
        long passed = Compact(ref branch.Node, rank, move);
        branch.First = FirstOf(branch.Node, 0);
        return passed;
    }

    private void Split(OrderedTreeNode* parent, int index, int kept)
    {
        ref OrderedTreeBranch left = ref Branches(parent)[index];
        OrderedTreeNode* right = OrderedTreeNode.Create(heap, left.Node->ItemSize, left.Node->IsLeaf);
        OrderedTreeNode.MoveTail(left.Node, kept, right);
        long moved = right->IsLeaf ? right->Count : 0;
        for (int i = 0; !right->IsLeaf && i < right->Count; i++)
        {
            moved += Branches(right)[i].Count;
        }

        left.Count -= moved;
        OrderedTreeNode.Insert(parent, index + 1, new OrderedTreeBranch { First = FirstOf(right, 0), Count = moved, Node = right });
    }

    private bool RemoveFrom<TProbe>(OrderedTreeNode* node, scoped TProbe probe)
        where TProbe : IComparable<TEntry>, allows ref struct
    {
        if (node->IsLeaf)
        {
            int position = EntryIndex(node, probe);
            if (position == node->Count || probe.CompareTo(Entries(node)[position]) != 0)
            {
                return false;
            }

            OrderedTreeNode.RemoveAt(node, position);
            return true;
        }

        int index = BranchIndex(node, probe);
        ref OrderedTreeBranch branch = ref Branches(node)[index];
        if (!RemoveFrom(branch.Node, probe))
        {
            return false;
        }

        if (--branch.Count == 0)
        {
            OrderedTreeNode.Free(branch.Node, heap);
            OrderedTreeNode.RemoveAt(node, index);
            return true;
        }

        branch.First = FirstOf(branch.Node, 0);
        if (branch.Node->Count < branch.Node->Capacity / 2 && !TryMerge(node, index))
        {
            TryMerge(node, index - 1);
        }

        return true;
    }

    /// <summary>
    /// Merges a B+tree node with its next sibling, but only if a quarter of the merged node stays free, so that the next insertion does not split it again.
    /// </summary>
    private bool TryMerge(OrderedTreeNode* parent, int index)
    {
        if (index < 0 || index + 1 == parent->Count)
        {
            return false;
        }

        ref OrderedTreeBranch left = ref Branches(parent)[index];
        OrderedTreeBranch right = Branches(parent)[index + 1];
        if (left.Node->Count + right.Node->Count > left.Node->Capacity * 3 / 4)
        {
            return false;
        }

        OrderedTreeNode.MoveTail(right.Node, 0, left.Node);
        left.Count += right.Count;
        OrderedTreeNode.Free(right.Node, heap);
        OrderedTreeNode.RemoveAt(parent, index + 1);
        return true;
    }

    private struct OrderedTreeBranch
    {
        public TEntry First;
        public long Count;
        public OrderedTreeNode* Node;
    }
}
