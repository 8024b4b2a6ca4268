using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>ZRANGE, ZRANGESTORE, and the older commands that each support one kind of range and one direction.</summary>
internal static class SortedSetRangeCommands
{
    /// <summary>ZRANGE key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES].</summary>
    public static void Range(CommandContext context) => Answer(context, ZRangeKind.Any, RangeDirection.Any);

    /// <summary>ZREVRANGE key start stop [WITHSCORES].</summary>
    public static void ReverseRange(CommandContext context) => Answer(context, ZRangeKind.Rank, RangeDirection.Downwards);

    /// <summary>ZRANGEBYSCORE key min max [WITHSCORES] [LIMIT offset count].</summary>
    public static void RangeByScore(CommandContext context) => Answer(context, ZRangeKind.Score, RangeDirection.Upwards);

    /// <summary>ZREVRANGEBYSCORE key max min [WITHSCORES] [LIMIT offset count].</summary>
    public static void ReverseRangeByScore(CommandContext context) => Answer(context, ZRangeKind.Score, RangeDirection.Downwards);

    /// <summary>ZRANGEBYLEX key min max [LIMIT offset count].</summary>
    public static void RangeByMember(CommandContext context) => Answer(context, ZRangeKind.Member, RangeDirection.Upwards);

    /// <summary>ZREVRANGEBYLEX key max min [LIMIT offset count].</summary>
    public static void ReverseRangeByMember(CommandContext context) => Answer(context, ZRangeKind.Member, RangeDirection.Downwards);

    /// <summary>ZRANGESTORE destination source start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count]: how many were stored.</summary>
    public static void RangeStore(CommandContext context)
    {
        if (!ZRangeArguments.TryRead(context, 3, ZRangeKind.Any, RangeDirection.Any, mayWithScores: false, out ZRangeArguments request)
            || !context.TryRead(context.Args[2], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        using SortedSetBuilder result = context.Database.BuildSortedSet();
        if (entry.Exists)
        {
            SortedSetView view = context.Database.ReadSortedSet(entry);
            Fill(context, view, request, result.Editor);
        }

        context.StoreSortedSet(context.Args[1], result, "zrangestore"u8);

        // With a negative LIMIT offset the result is empty, so propagate a DEL. A Valkey replica would count the offset from the end of a large sorted set and
        // get a different result.
        if (request.Kind != ZRangeKind.Rank && request.Offset < 0 && context.Changes > 0)
        {
            context.PropagateInstead("DEL"u8, context.Args[1]);
        }
    }

    private static void Fill(CommandContext context, SortedSetView view, in ZRangeArguments request, SortedSetEditor result)
    {
        EncodingLimits limits = context.Store.Limits;
        RankRange range = request.In(view);
        bool downwards = request.IsDescending;
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        long left = request.Kind == ZRangeKind.Rank && range.Count > limits.ZsetMaxListpackEntries ? 0 : limits.ZsetMaxListpackEntries;
        for (SortedSetEnumerator walk = view.Walk(downwards ? range.First + range.Count - 1 : range.First, range.Count, downwards); walk.MoveNext();)
        {
            // Store a score of -0 as 0 while the result would still fit in a listpack, to match Redis. Redis builds the result as a listpack, which drops the
            // sign, unless it knows in advance that the result is too large.
            left = walk.Member.Length <= limits.ZsetMaxListpackValue ? left - 1 : -1;
            result.Add(walk.Member.AsBytes(scratch), left >= 0 ? walk.Score + 0.0 : walk.Score);
        }
    }

    private static void Answer(CommandContext context, ZRangeKind kind, RangeDirection direction)
    {
        if (!ZRangeArguments.TryRead(context, 2, kind, direction, mayWithScores: true, out ZRangeArguments request)
            || !context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Array(0);
            return;
        }

        SortedSetView view = context.Database.ReadSortedSet(entry);
        context.WriteMembers(view, request.In(view), request.IsDescending, request.WithScores);
    }
}
