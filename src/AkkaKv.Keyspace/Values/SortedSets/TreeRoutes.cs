namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>The path from a tree's root to an element that is to be removed.</summary>
internal unsafe interface ITreeRemovalPath
{
    /// <summary>The index of the branch's child that leads to the element to remove.</summary>
    int ChildOf(TreeNode* branch);

    /// <summary>Descends from a B+ tree branch into the child that leads to the element to remove.</summary>
    void Enter(TreeNode* branch, int child);

    /// <summary>The index, within its B+ tree leaf, of the element to remove.</summary>
    int IndexIn(TreeNode* leaf);
}

/// <summary>The path through a sorted set's B+ tree to the element with a given score and member.</summary>
internal readonly unsafe ref struct TreePathByMember(double score, ReadOnlySpan<byte> member) : ITreeRemovalPath
{
    private readonly ElementBound _bound = new(score, member, behind: true);

    public int ChildOf(TreeNode* branch) => branch->ChildFor(_bound);

    public void Enter(TreeNode* branch, int child)
    {
    }

    public int IndexIn(TreeNode* leaf) => leaf->Below(_bound) - 1;
}

/// <summary>The path through a sorted set's B+ tree to the element with a given rank.</summary>
internal unsafe struct TreePathByRank(long rank) : ITreeRemovalPath
{
    private long _left = rank;

    public readonly int ChildOf(TreeNode* branch)
    {
        var child = 0;
        for (var left = _left; left >= branch->ChildAt(child)->Count; child++)
        {
            left -= branch->ChildAt(child)->Count;
        }

        return child;
    }

    public void Enter(TreeNode* branch, int child) => _left -= branch->ElementsIn(0, child);

    public readonly int IndexIn(TreeNode* leaf) => (int)_left;
}
