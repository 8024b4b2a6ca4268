using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>Whether a range is by rank, score or member.</summary>
internal enum ZRangeKind
{
    /// <summary>The range's bounds are ranks, unless the request has BYSCORE or BYLEX.</summary>
    Any,

    /// <summary>The range's bounds are ranks.</summary>
    Rank,

    /// <summary>The range's bounds are scores.</summary>
    Score,

    /// <summary>The range's bounds are members, compared lexicographically.</summary>
    Member,
}

/// <summary>The order in which the members of a sorted set range are returned.</summary>
internal enum RangeDirection
{
    /// <summary>The range is returned in ascending order, unless REV is given.</summary>
    Any,

    /// <summary>The range is returned in ascending order.</summary>
    Upwards,

    /// <summary>The range is returned in descending order. Score and member bounds are then given highest first.</summary>
    Downwards,
}

/// <summary>The arguments of ZRANGE, ZRANGESTORE and their older forms: key, two bounds and options.</summary>
internal ref struct ZRangeArguments
{
    private ScoreRange _scores;
    private LexMemberRange _members;
    private long _start;
    private long _stop;
    private long _offset;
    private long _limit;

    /// <summary>Whether the range is by rank, score or member.</summary>
    public ZRangeKind Kind { get; private set; }

    /// <summary>Whether the range is returned in descending order.</summary>
    public bool IsDescending { get; private set; }

    /// <summary>The offset argument of LIMIT: how many members of the range to skip.</summary>
    public readonly long Offset => _offset;

    /// <summary>WITHSCORES: the reply includes the members' scores.</summary>
    public bool WithScores { get; private set; }

    /// <summary>Converts an inclusive start and stop index to sorted set ranks. Negative indexes count from the end.</summary>
    public static RankRange Clamp(long start, long stop, long count)
    {
        start = Math.Max(start < 0 ? start + count : start, 0);
        stop = Math.Min(stop < 0 ? stop + count : stop, count - 1);
        return start > stop ? default : new RankRange(start, stop - start + 1);
    }

    /// <summary>Parses the bounds and options. On failure the error is written.</summary>
    /// <param name="context">The running range command.</param>
    /// <param name="firstEnd">The argument index of the first bound.</param>
    /// <param name="kind">The kind of range (by rank, score or member) that the command's name implies, such as by score for ZRANGEBYSCORE.</param>
    /// <param name="direction">The sort direction that the command's name implies, such as descending for ZREVRANGE.</param>
    /// <param name="mayWithScores">Whether WITHSCORES is allowed.</param>
    /// <param name="request">Receives the parsed range request.</param>
    public static bool TryRead(
        CommandContext context, int firstEnd, ZRangeKind kind, RangeDirection direction, bool mayWithScores, out ZRangeArguments request)
    {
        request = new ZRangeArguments { _limit = -1, Kind = kind };
        for (int i = firstEnd + 2; i < context.Args.Count; i++)
        {
            if (mayWithScores && context.IsWord(i, "WITHSCORES"u8))
            {
                request.WithScores = true;
            }
            else if (i + 2 < context.Args.Count && context.IsWord(i, "LIMIT"u8))
            {
                if (!context.TryReadInteger(i + 1, out request._offset) || !context.TryReadInteger(i + 2, out request._limit))
                {
                    return false;
                }

                i += 2;
            }
            else if (direction == RangeDirection.Any && context.IsWord(i, "REV"u8))
            {
                direction = RangeDirection.Downwards;
            }
            else if (request.Kind == ZRangeKind.Any && context.IsWord(i, "BYLEX"u8))
            {
                request.Kind = ZRangeKind.Member;
            }
            else if (request.Kind == ZRangeKind.Any && context.IsWord(i, "BYSCORE"u8))
            {
                request.Kind = ZRangeKind.Score;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        request.Kind = request.Kind == ZRangeKind.Any ? ZRangeKind.Rank : request.Kind;
        request.IsDescending = direction == RangeDirection.Downwards;
        return request.IsConsistent(context) && request.TryReadEnds(context, firstEnd);
    }

    /// <summary>Returns the range of ranks that this request selects in the given sorted set.</summary>
    public readonly RankRange In(SortedSetView view)
    {
        if (Kind == ZRangeKind.Rank)
        {
            RankRange range = Clamp(_start, _stop, view.Count);
            return IsDescending ? range with { First = view.Count - range.First - range.Count } : range;
        }

        RankRange all = Kind == ZRangeKind.Score ? view.InRange(_scores) : view.InRange(_members, IsDescending);
        if (_offset < 0 || _offset >= all.Count)
        {
            return default;
        }

        long count = _limit < 0 ? all.Count - _offset : Math.Min(all.Count - _offset, _limit);
        return new RankRange(IsDescending ? all.First + all.Count - _offset - count : all.First + _offset, count);
    }

    private readonly bool IsConsistent(CommandContext context)
    {
        if (_limit != -1 && Kind == ZRangeKind.Rank)
        {
            return context.Refuse("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"u8);
        }

        if (WithScores && Kind == ZRangeKind.Member)
        {
            return context.Refuse("ERR syntax error, WITHSCORES not supported in combination with BYLEX"u8);
        }

        return true;
    }

    private bool TryReadEnds(CommandContext context, int firstEnd)
    {
        if (Kind == ZRangeKind.Rank)
        {
            return context.TryReadInteger(firstEnd, out _start) && context.TryReadInteger(firstEnd + 1, out _stop);
        }

        (int min, int max) = IsDescending ? (firstEnd + 1, firstEnd) : (firstEnd, firstEnd + 1);
        return Kind == ZRangeKind.Score
            ? context.TryReadScoreRange(min, max, out _scores)
            : context.TryReadMemberRange(min, max, out _members);
    }
}
