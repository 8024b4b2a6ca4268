using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>VRANGE and VRANDMEMBER, which list the names of a vector set's elements.</summary>
internal static class VectorSetListingCommands
{
    private const int ReusedRanksMax = 4096;

    /// <summary>VRANGE key start end [count].</summary>
    public static void Range(CommandContext context)
    {
        RequestArguments args = context.Args;
        long limit = -1;
        if (!context.RequireArity(args.Count <= 5)
            || !context.Require(args.Count == 4 || DecimalNumber.TryParse(args[4], out limit), "ERR invalid COUNT value"u8)
            || !context.Require(IsBound(args[2]), "ERR invalid start range format"u8)
            || !context.Require(IsBound(args[3]), "ERR invalid end range format"u8)
            || !context.Require(args[2][0] != '+' && args[3][0] != '-', "ERR '-' can only be used as first argument, '+' only as second"u8)
            || !context.TryRead(args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Array(0);
            return;
        }

        VectorSetView set = entry.ReadVectorSet();
        int first = args[2][0] == '-' ? 0 : set.CountBefore(args[2][1..], inclusive: args[2][0] == '(');
        int end = args[3][0] == '+' ? set.Count : set.CountBefore(args[3][1..], inclusive: args[3][0] == '[');
        ReplyRanks(context.Reply, set, first, (int)Math.Clamp(end - first, 0, limit < 0 ? set.Count : limit));
    }

    /// <summary>VRANDMEMBER key [count].</summary>
    public static void RandomMember(CommandContext context)
    {
        bool hasCount = context.Args.Count == 3;
        long count = 1;
        if (!context.RequireArity(context.Args.Count <= 3)
            || !context.Require(!hasCount || DecimalNumber.TryParse(context.Args[2], out count), "ERR COUNT value is not an integer"u8))
        {
            return;
        }

        // As in Redis, VRANDMEMBER with a count of 0 does not look up the key.
        KeyValueEntry entry = default;
        if (count != 0 && !context.TryRead(context.Args[1], ModuleTypes.VectorSet, out entry))
        {
            return;
        }

        if (entry.Exists && hasCount)
        {
            ReplyDrawn(context, entry.ReadVectorSet(), count);
        }
        else if (entry.Exists)
        {
            ReplyOne(context, entry.ReadVectorSet());
        }
        else if (hasCount)
        {
            context.Reply.Array(0);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    private static bool IsBound(ReadOnlySpan<byte> bound) => bound is [(byte)'-' or (byte)'+'] or [(byte)'[' or (byte)'(', _, ..];

    private static int Draw(CommandContext context, int below) => (int)Math.BigMul(context.NextRandom(), (ulong)below, out _);

    private static void ReplyOne(CommandContext context, VectorSetView set) => context.Reply.Bulk(set.ElementAt(Draw(context, set.Count)).Name);

    private static void ReplyRanks(ReplyWriter reply, VectorSetView set, int first, int count)
    {
        reply.Array(count);
        for (int rank = first; rank < first + count; rank++)
        {
            reply.Bulk(set.ElementAt(rank).Name);
        }
    }

    private static void ReplyDrawn(CommandContext context, VectorSetView set, long count)
    {
        if (count >= set.Count)
        {
            ReplyRanks(context.Reply, set, 0, set.Count);
        }
        else if (count > 0)
        {
            ReplyDistinct(context, set, (int)count);
        }
        else if (!RandomCountArgument.RefuseRepetitions(context, count))
        {
            context.Reply.Array(-count);
            for (; count < 0; count++)
            {
                ReplyOne(context, set);
            }
        }
    }

    /// <summary>
    /// Replies with distinct random elements of a vector set, using Floyd's sampling algorithm: it draws one random number per returned element, and every
    /// subset is equally likely.
    /// </summary>
    private static void ReplyDistinct(CommandContext context, VectorSetView set, int count)
    {
        HashSet<int> drawn = count <= ReusedRanksMax ? VectorCommandScratchBuffers.ForCurrentThread.Drawn : new(count);
        drawn.Clear();
        context.Reply.Array(count);
        for (int last = set.Count - count; last < set.Count; last++)
        {
            int rank = Draw(context, last + 1);
            rank = drawn.Contains(rank) ? last : rank;
            drawn.Add(rank);
            context.Reply.Bulk(set.ElementAt(rank).Name);
        }
    }
}
