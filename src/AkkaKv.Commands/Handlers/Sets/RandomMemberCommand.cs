using AkkaKv.Definitions;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Sets;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>
/// SRANDMEMBER key [count]. A positive count returns up to that many distinct members. A negative count returns exactly that many, with repetition.
/// </summary>
internal static class RandomMemberCommand
{
    // The n for which SRANDMEMBER switches strategy: if more than 1/n of the set is requested, one pass over the set is faster than drawing members one by one.
    private const int FullScanDivisor = 3;

    /// <summary>Runs SRANDMEMBER.</summary>
    public static void Run(CommandContext context)
    {
        if (context.Args.Count == 3)
        {
            ReplySeveral(context);
        }
        else if (context.Args.Count > 3)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (context.TryReadSet(context.Args[1], out SetView set, out bool isMissing))
        {
            context.Reply.Bulk(set.Random(context.NextRandom()));
        }
        else if (isMissing)
        {
            context.Reply.NullBulk();
        }
    }

    private static void ReplySeveral(CommandContext context)
    {
        if (!RandomCountArgument.TryRead(context, out long count) || RandomCountArgument.RefuseRepetitions(context, count))
        {
            return;
        }

        if (!context.TryReadSet(context.Args[1], out SetView set, out bool isMissing))
        {
            if (isMissing)
            {
                context.Reply.Array(0);
            }

            return;
        }

        if (count < 0)
        {
            ReplyWithRepetitions(context, set, -count);
        }
        else
        {
            ReplyDistinct(context, set, Math.Min(count, set.Count));
        }
    }

    private static void ReplyWithRepetitions(CommandContext context, SetView set, long count)
    {
        context.Reply.Array(count);
        for (long i = 0; i < count; i++)
        {
            context.Reply.Bulk(set.Random(context.NextRandom()));
        }
    }

    private static void ReplyDistinct(CommandContext context, SetView set, long count)
    {
        context.Reply.Array(count);
        if (count == 1)
        {
            context.Reply.Bulk(set.Random(context.NextRandom()));
        }
        else if (set.IsCompact || count > set.Count / FullScanDivisor)
        {
            ReplyBySelectionSampling(context, set, count);
        }
        else
        {
            ReplyByRandomPicks(context, set, count);
        }
    }

    /// <summary>
    /// Replies with a random subset of the set's members in one pass, such that all subsets of the requested size are equally likely (selection sampling, Knuth
    /// 3.4.2 S).
    /// </summary>
    private static void ReplyBySelectionSampling(CommandContext context, SetView set, long count)
    {
        long left = set.Count;
        foreach (CollectionElement member in set)
        {
            if (Math.BigMul(context.NextRandom(), (ulong)left--, out _) < (ulong)count)
            {
                context.Reply.Bulk(member);
                count--;
            }
        }
    }

    /// <summary>
    /// Replies with distinct random members of the set, drawing until it has enough. The members drawn so far are kept in a temporary set in the database's
    /// memory.
    /// </summary>
    private static void ReplyByRandomPicks(CommandContext context, SetView set, long count)
    {
        using SetBuilder drawn = context.Database.BuildSet();

        // A compact set would be searched from its start for each member.
        drawn.Editor.ReserveTable(count);
        while (count > 0)
        {
            CollectionElement member = set.Random(context.NextRandom());
            if (drawn.Editor.Add(member))
            {
                context.Reply.Bulk(member);
                count--;
            }
        }
    }
}
