namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>The lower or upper bound of a lexicographic range of sorted set members, which are compared byte by byte.</summary>
public readonly ref struct LexRangeLimit
{
    private readonly ReadOnlySpan<byte> _member;
    private readonly LexRangeLimitKind _kind;

    private LexRangeLimit(LexRangeLimitKind kind, ReadOnlySpan<byte> member)
    {
        _kind = kind;
        _member = member;
    }

    private enum LexRangeLimitKind : byte
    {
        Lowest,
        Included,
        Excluded,
        Highest,
    }

    /// <summary>The limit before every sorted set member: <c>-</c> in a lexicographic range.</summary>
    public static LexRangeLimit Lowest => new(LexRangeLimitKind.Lowest, default);

    /// <summary>The limit after every sorted set member: <c>+</c> in a lexicographic range.</summary>
    public static LexRangeLimit Highest => new(LexRangeLimitKind.Highest, default);

    /// <summary>Creates an inclusive or exclusive lexicographic range limit at a member.</summary>
    public static LexRangeLimit At(ReadOnlySpan<byte> member, bool excluded) => new(excluded ? LexRangeLimitKind.Excluded : LexRangeLimitKind.Included, member);

    internal bool IsLowest => _kind == LexRangeLimitKind.Lowest;

    internal bool IsHighest => _kind == LexRangeLimitKind.Highest;

    internal bool IsExcluded => _kind == LexRangeLimitKind.Excluded;

    internal ReadOnlySpan<byte> Member => _member;

    internal int CompareTo(LexRangeLimit other)
    {
        if (IsLowest || other.IsHighest)
        {
            return _kind == other._kind ? 0 : -1;
        }

        if (IsHighest || other.IsLowest)
        {
            return 1;
        }

        return _member.SequenceCompareTo(other._member);
    }
}

/// <summary>A lexicographic range of sorted set members. It is meaningful only if all members have the same score.</summary>
/// <remarks>If the scores differ, the answer is still defined. Redis's answer for a large set then depends on the random levels of its skiplist.</remarks>
public readonly ref struct LexMemberRange(LexRangeLimit min, LexRangeLimit max)
{
    private readonly LexRangeLimit _min = min;
    private readonly LexRangeLimit _max = max;

    /// <summary>Whether the lexicographic range cannot contain any member.</summary>
    public bool IsEmpty
    {
        get
        {
            var order = _min.CompareTo(_max);
            return order > 0 || (order == 0 && (_min.IsExcluded || _max.IsExcluded));
        }
    }

    internal LexRangeLimit Min => _min;

    internal LexRangeLimit Max => _max;

    /// <summary>Whether a sorted set member sorts before the start of the lexicographic range.</summary>
    public bool IsBefore(ReadOnlySpan<byte> member) =>
        !_min.IsLowest && (_min.IsHighest || member.SequenceCompareTo(_min.Member) < (_min.IsExcluded ? 1 : 0));

    /// <summary>Whether a sorted set member sorts after the end of the lexicographic range.</summary>
    public bool IsAfter(ReadOnlySpan<byte> member) =>
        !_max.IsHighest && (_max.IsLowest || member.SequenceCompareTo(_max.Member) > (_max.IsExcluded ? -1 : 0));
}
