using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>The sorted set queries that return numbers: ZCARD, ZSCORE, ZMSCORE, ZCOUNT, ZLEXCOUNT, ZRANK, ZREVRANK.</summary>
internal static class SortedSetScoreAndRankCommands
{
    /// <summary>ZCARD key.</summary>
    public static void Cardinality(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? context.Database.ReadSortedSet(entry).Count : 0);
        }
    }

    /// <summary>ZSCORE key member.</summary>
    public static void Score(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            AnswerScore(context, entry, context.Args[2]);
        }
    }

    /// <summary>ZMSCORE key member [member ...].</summary>
    public static void Scores(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        context.Reply.Array(context.Args.Count - 2);
        for (int i = 2; i < context.Args.Count; i++)
        {
            AnswerScore(context, entry, context.Args[i]);
        }
    }

    /// <summary>ZCOUNT key min max.</summary>
    public static void CountByScore(CommandContext context)
    {
        if (context.TryReadScoreRange(2, 3, out ScoreRange range) && context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? context.Database.ReadSortedSet(entry).InRange(range).Count : 0);
        }
    }

    /// <summary>ZLEXCOUNT key min max.</summary>
    public static void CountByMember(CommandContext context)
    {
        if (context.TryReadMemberRange(2, 3, out LexMemberRange range) && context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? context.Database.ReadSortedSet(entry).InRange(range).Count : 0);
        }
    }

    /// <summary>ZRANK key member [WITHSCORE].</summary>
    public static void Rank(CommandContext context) => Rank(context, downwards: false);

    /// <summary>ZREVRANK key member [WITHSCORE].</summary>
    public static void ReverseRank(CommandContext context) => Rank(context, downwards: true);

    private static void Rank(CommandContext context, bool downwards)
    {
        bool withScore = context.Args.Count == 4 && context.IsWord(3, "WITHSCORE"u8);
        if (context.Args.Count > 3 && !withScore)
        {
            RefuseOption(context);
            return;
        }

        if (!context.TryRead(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        SortedSetView view = entry.Exists ? context.Database.ReadSortedSet(entry) : default;
        long rank = entry.Exists ? view.RankOf(context.Args[2]) : -1;
        if (rank < 0)
        {
            if (withScore)
            {
                context.Reply.NullArray();
            }
            else
            {
                context.Reply.NullBulk();
            }

            return;
        }

        if (withScore)
        {
            context.Reply.Array(2);
        }

        context.Reply.Integer(downwards ? view.Count - 1 - rank : rank);
        if (withScore)
        {
            AnswerScore(context, entry, context.Args[2]);
        }
    }

    /// <summary>
    /// Rejects an invalid option of ZRANK or ZREVRANK. In Redis 7.0 these commands take no option, so there any extra argument is reported as a wrong number of
    /// arguments.
    /// </summary>
    private static void RefuseOption(CommandContext context)
    {
        if (context.Args.Count == 4 && context.Settings.RepliesAsRedis8)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else
        {
            context.WrongArgumentCount();
        }
    }

    private static void AnswerScore(CommandContext context, KeyValueEntry entry, ReadOnlySpan<byte> member)
    {
        if (entry.Exists && context.Database.ReadSortedSet(entry).TryGetScore(member, out double score))
        {
            context.Reply.Double(score);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }
}
