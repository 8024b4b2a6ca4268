using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>
/// Implements ZRANDMEMBER key [count [WITHSCORES]]. A negative count allows repeated members. Members are picked by random rank, so each is equally likely.
/// </summary>
internal static class RandomMemberCommand
{
    // ZRANDMEMBER scans the whole sorted set once if the requested count is at least the set's size divided by this value. For such counts, a scan is cheaper
    // than drawing random ranks until enough are distinct.
    private const int FullScanDivisor = 3;

    public static void Execute(CommandContext context)
    {
        if (context.Args.Count == 2)
        {
            AnswerOne(context);
            return;
        }

        if (!RandomCountArgument.TryRead(context, "WITHSCORES"u8, out long count, out bool withScores)
            || !context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists || count == 0)
        {
            context.Reply.Array(0);
            return;
        }

        if (RandomCountArgument.RefuseRepetitions(context, count))
        {
            return;
        }

        SortedSetView view = context.Database.ReadSortedSet(entry);
        if (count < 0)
        {
            context.BeginMembers(-count, withScores);
            for (; count < 0; count++)
            {
                WriteAt(context, view, RandomBelow(context, view.Count), withScores);
            }

            return;
        }

        count = Math.Min(count, view.Count);
        context.BeginMembers(count, withScores);
        if (count > view.Count / FullScanDivisor)
        {
            WriteByWalk(context, view, count, withScores);
        }
        else
        {
            WriteByRandomPicks(context, view, count, withScores);
        }
    }

    private static void AnswerOne(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists)
        {
            SortedSetView view = context.Database.ReadSortedSet(entry);
            WriteAt(context, view, RandomBelow(context, view.Count), withScores: false);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>Selection sampling: each member is taken with probability (still wanted) / (still remaining).</summary>
    private static void WriteByWalk(CommandContext context, SortedSetView view, long wanted, bool withScores)
    {
        long left = view.Count;
        for (SortedSetEnumerator walk = view.GetEnumerator(); wanted > 0 && walk.MoveNext(); left--)
        {
            if (wanted == left || RandomBelow(context, left) < wanted)
            {
                context.WriteMember(walk, withScores);
                wanted--;
            }
        }
    }

    private static void WriteByRandomPicks(CommandContext context, SortedSetView view, long wanted, bool withScores)
    {
        HashSet<long> drawn = [];
        while (drawn.Count < wanted)
        {
            long rank = RandomBelow(context, view.Count);
            if (drawn.Add(rank))
            {
                WriteAt(context, view, rank, withScores);
            }
        }
    }

    private static void WriteAt(CommandContext context, SortedSetView view, long rank, bool withScores)
    {
        SortedSetEnumerator walk = view.Walk(rank, 1, downwards: false);
        walk.MoveNext();
        context.WriteMember(walk, withScores);
    }

    private static long RandomBelow(CommandContext context, long limit) => (long)Math.BigMul(context.NextRandom(), (ulong)limit, out _);
}
