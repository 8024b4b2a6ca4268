namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>The path from the root of a sorted set's B+ tree to an element that is to be removed.</summary>
internal unsafe interface ITreeRemovalPath
{
    /// <summary>The index of the branch's child that leads to the element to remove.</summary>
    int ChildOf(SortedSetTreeNode* branch);

    /// <summary>Descends from a B+ tree branch into the child that leads to the element to remove.</summary>
    void Enter(SortedSetTreeNode* branch, int child);

    /// <summary>The index, within its B+ tree leaf, of the element to remove.</summary>
    int IndexIn(SortedSetTreeNode* leaf);
}

/// <summary>The path through a sorted set's B+ tree to the element with a given score and member.</summary>
internal readonly unsafe ref struct TreePathByMember(double score, ReadOnlySpan<byte> member) : ITreeRemovalPath
{
    private readonly ScoreAndMemberBound _bound = new(score, member, behind: true);

    public int ChildOf(SortedSetTreeNode* branch) => branch->ChildFor(_bound);

    public void Enter(SortedSetTreeNode* branch, int child)
    {
    }

    public int IndexIn(SortedSetTreeNode* leaf) => leaf->CountBelow(_bound) - 1;
}

/// <summary>The path through a sorted set's B+ tree to the element with a given rank.</summary>
internal unsafe struct TreePathByRank(long rank) : ITreeRemovalPath
{
    private long _left = rank;

    public readonly int ChildOf(SortedSetTreeNode* branch)
    {
        var child = 0;
        for (var left = _left; left >= branch->ChildAt(child)->Count; child++)
        {
            left -= branch->ChildAt(child)->Count;
        }

        return child;
    }

    public void Enter(SortedSetTreeNode* branch, int child) => _left -= branch->ElementsIn(0, child);

    public readonly int IndexIn(SortedSetTreeNode* leaf) => (int)_left;
}
