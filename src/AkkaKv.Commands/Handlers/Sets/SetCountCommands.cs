using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>SUNIONCARD and SDIFFCARD. Both stop at their limit; 0 is no limit.</summary>
internal static class SetCountCommands
{
    /// <summary>SUNIONCARD numkeys key… [APPROX] [LIMIT limit]. The count is exact also with APPROX.</summary>
    public static void UnionCount(CommandContext context)
    {
        Span<KeyValueEntry> room = stackalloc KeyValueEntry[SetOperands.StackMax];
        if (TryParse(context, takesApprox: true, out int keys, out long limit) && SetOperands.TryRead(context, 2, keys, room, out SetOperands sets))
        {
            context.Reply.Integer(CountUnion(context.Database, sets, limit));
        }
    }

    /// <summary>SDIFFCARD numkeys key… [LIMIT limit].</summary>
    public static void DifferenceCount(CommandContext context)
    {
        Span<KeyValueEntry> room = stackalloc KeyValueEntry[SetOperands.StackMax];
        if (TryParse(context, takesApprox: false, out int keys, out long limit) && SetOperands.TryRead(context, 2, keys, room, out SetOperands sets))
        {
            context.Reply.Integer(CountDifference(sets, limit));
        }
    }

    /// <summary>The largest set is only looked into. The members of the others that it lacks are collected, so that each counts once.</summary>
    private static long CountUnion(Database database, in SetOperands sets, long limit)
    {
        sets.SortBySize(from: 0, descending: true);
        long largest = sets.SizeOf(0);
        using SetBuilder others = database.BuildSet();
        for (int i = 1; i < sets.Count && !sets.IsMissing(i); i++)
        {
            if (sets.AreSame(i, 0))
            {
                continue;
            }

            foreach (CollectionElement member in sets.Set(i))
            {
                if (largest + others.View.Count >= limit)
                {
                    return limit;
                }

                if (!sets.Set(0).Contains(member))
                {
                    others.Editor.Add(member);
                }
            }
        }

        return Math.Min(largest + others.View.Count, limit);
    }

    private static long CountDifference(in SetOperands sets, long limit)
    {
        if (sets.IsMissing(0))
        {
            return 0;
        }

        sets.SortBySize(from: 1, descending: true);
        long count = 0;
        foreach (CollectionElement member in sets.Set(0))
        {
            if (!IsInOthers(sets, member) && ++count == limit)
            {
                break;
            }
        }

        return count;
    }

    /// <summary>The other sets are sorted by size, so the missing ones come last.</summary>
    private static bool IsInOthers(in SetOperands sets, CollectionElement member)
    {
        for (int i = 1; i < sets.Count && !sets.IsMissing(i); i++)
        {
            if (sets.AreSame(i, 0) || sets.Set(i).Contains(member))
            {
                return true;
            }
        }

        return false;
    }

    private static bool TryParse(CommandContext context, bool takesApprox, out int keys, out long limit)
    {
        (keys, limit) = (0, 0);
        if (!DecimalNumber.TryParse(context.Args[1], out long number) || number < 1)
        {
            return context.Refuse("ERR numkeys should be greater than 0"u8);
        }

        if (number > context.Args.Count - 2)
        {
            return context.Refuse("ERR Number of keys can't be greater than number of args"u8);
        }

        keys = (int)number;
        for (int i = 2 + keys; i < context.Args.Count; i++)
        {
            if (takesApprox && context.IsWord(i, "APPROX"u8))
            {
                continue;
            }

            if (!context.IsWord(i, "LIMIT"u8) || ++i == context.Args.Count)
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }

            if (!DecimalNumber.TryParse(context.Args[i], out limit) || limit < 0)
            {
                return context.Refuse("ERR LIMIT can't be negative"u8);
            }
        }

        limit = limit == 0 ? long.MaxValue : limit;
        return true;
    }
}
