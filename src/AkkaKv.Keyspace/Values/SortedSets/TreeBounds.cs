namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>A boundary between two elements of a tree. The elements before it form a prefix of the tree's order.</summary>
internal unsafe interface ITreeBound
{
    /// <summary>
    /// Gets the score at which the bound lies, if it has one. Lower scores are then before the bound and higher scores after it, so only elements with exactly
    /// that score need <see cref="Follows"/>.
    /// </summary>
    bool TryGetScore(out double boundScore);

    /// <summary>Whether an element is before the bound.</summary>
    bool Follows(TreeSlot* slot);
}

/// <summary>A boundary just before or after an element, ordered by score and then by member bytes.</summary>
internal readonly unsafe ref struct ElementBound(double score, ReadOnlySpan<byte> member, bool behind) : ITreeBound
{
    private readonly double _score = score;
    private readonly ReadOnlySpan<byte> _member = member;
    private readonly int _limit = behind ? 1 : 0;

    public bool TryGetScore(out double boundScore)
    {
        boundScore = _score;
        return true;
    }

    public bool Follows(TreeSlot* slot) =>
        slot->Score < _score || (slot->Score == _score && slot->Member.SequenceCompareTo(_member) < _limit);
}

/// <summary>A boundary just before or after all elements with a given score.</summary>
internal readonly unsafe struct ScoreBound(double score, bool behind) : ITreeBound
{
    public bool TryGetScore(out double boundScore)
    {
        boundScore = score;
        return true;
    }

    public bool Follows(TreeSlot* slot) => slot->Score < score || (behind && slot->Score == score);
}

/// <summary>A boundary just before or after a member, in a tree whose elements all have the same score.</summary>
internal readonly unsafe ref struct MemberBound(ReadOnlySpan<byte> member, bool behind) : ITreeBound
{
    private readonly ReadOnlySpan<byte> _member = member;
    private readonly int _limit = behind ? 1 : 0;

    public bool TryGetScore(out double boundScore)
    {
        boundScore = 0;
        return false;
    }

    public bool Follows(TreeSlot* slot) => slot->Member.SequenceCompareTo(_member) < _limit;
}

/// <summary>A boundary after all elements.</summary>
internal readonly unsafe struct AfterLastElementBound : ITreeBound
{
    public bool TryGetScore(out double boundScore)
    {
        boundScore = 0;
        return false;
    }

    public bool Follows(TreeSlot* slot) => true;
}
