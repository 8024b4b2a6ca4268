namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>A position between two elements of a sorted set's tree, which splits the sorted elements into those before it and those after it.</summary>
internal unsafe interface ITreeRangeBoundary
{
    /// <summary>
    /// Gets the score at which this boundary in a sorted set lies, if it has one. Elements with lower scores are before the boundary and those with higher
    /// scores after it, so <see cref="Follows"/> is needed only for elements with exactly that score.
    /// </summary>
    bool TryGetScore(out double boundScore);

    /// <summary>Whether an element of the sorted set's tree sorts before this boundary.</summary>
    bool Follows(SortedSetLeafEntry* slot);
}

/// <summary>A boundary just before or after an element, ordered by score and then by member bytes.</summary>
internal readonly unsafe ref struct ScoreAndMemberBound(double score, ReadOnlySpan<byte> member, bool behind) : ITreeRangeBoundary
{
    private readonly double _score = score;
    private readonly ReadOnlySpan<byte> _member = member;
    private readonly int _limit = behind ? 1 : 0;

    public bool TryGetScore(out double boundScore)
    {
        boundScore = _score;
        return true;
    }

    public bool Follows(SortedSetLeafEntry* slot) =>
        slot->Score < _score || (slot->Score == _score && slot->Member.SequenceCompareTo(_member) < _limit);
}

/// <summary>A position in a sorted set's tree, just before or just after all elements with a given score.</summary>
internal readonly unsafe struct ScoreBound(double score, bool behind) : ITreeRangeBoundary
{
    public bool TryGetScore(out double boundScore)
    {
        boundScore = score;
        return true;
    }

    public bool Follows(SortedSetLeafEntry* slot) => slot->Score < score || (behind && slot->Score == score);
}

/// <summary>A range boundary just before or after a member of a sorted set in which all scores are equal, as in ZRANGEBYLEX.</summary>
internal readonly unsafe ref struct LexicographicTreeBound(ReadOnlySpan<byte> member, bool behind) : ITreeRangeBoundary
{
    private readonly ReadOnlySpan<byte> _member = member;
    private readonly int _limit = behind ? 1 : 0;

    public bool TryGetScore(out double boundScore)
    {
        boundScore = 0;
        return false;
    }

    public bool Follows(SortedSetLeafEntry* slot) => slot->Member.SequenceCompareTo(_member) < _limit;
}

/// <summary>A position after the last element of a sorted set's tree.</summary>
internal readonly unsafe struct AfterLastElementBound : ITreeRangeBoundary
{
    public bool TryGetScore(out double boundScore)
    {
        boundScore = 0;
        return false;
    }

    public bool Follows(SortedSetLeafEntry* slot) => true;
}
