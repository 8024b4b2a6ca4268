using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>ZPOPMIN, ZPOPMAX and ZMPOP, which remove and return the sorted set members with the lowest or highest scores.</summary>
internal static class SortedSetPopCommands
{
    /// <summary>ZPOPMIN key [count].</summary>
    public static void PopLowest(CommandContext context) => Pop(context, fromTop: false);

    /// <summary>ZPOPMAX key [count].</summary>
    public static void PopHighest(CommandContext context) => Pop(context, fromTop: true);

    /// <summary>ZMPOP numkeys key [key ...] MIN|MAX [COUNT count]. Replicas receive a ZPOPMIN or ZPOPMAX of the one key.</summary>
    public static void PopFromFirst(CommandContext context)
    {
        if (!SortedSetMultiPopArguments.TryRead(context, 1, out SortedSetMultiPopArguments request)
            || !TryFindFirst(context, request.FirstKey, request.KeyCount, out int key, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.NullArray();
            return;
        }

        BeginKeyedReply(context, context.Args[key]);
        long taken = Take(context, context.Args[key], entry, request.FromTop, request.Count, asPairs: true, withHeader: true);
        Propagate(context, context.Args[key], request.FromTop, taken);
    }

    /// <summary>Finds the first existing key. If it is not a sorted set, writes the error and returns false.</summary>
    public static bool TryFindFirst(CommandContext context, int firstKey, int keyCount, out int key, out KeyValueEntry entry)
    {
        entry = default;
        for (key = firstKey; key < firstKey + keyCount; key++)
        {
            if (!context.TryWrite(context.Args[key], DataType.ZSet, out entry))
            {
                return false;
            }

            if (entry.Exists)
            {
                return true;
            }
        }

        return true;
    }

    /// <summary>Begins the reply of ZMPOP or BZMPOP: the key's name, followed by the array of member-score pairs.</summary>
    public static void BeginKeyedReply(CommandContext context, ReadOnlySpan<byte> key)
    {
        context.Reply.Array(2);
        context.Reply.Bulk(key);
    }

    /// <summary>Pops members, writes them to the reply and returns their number. Deletes the key if it becomes empty.</summary>
    /// <param name="context">The running pop command.</param>
    /// <param name="key">The key of the sorted set to pop from.</param>
    /// <param name="entry">The entry of the sorted set to pop from.</param>
    /// <param name="fromTop">Whether the members with the highest scores are popped.</param>
    /// <param name="count">The maximum number of members to pop; at least 1.</param>
    /// <param name="asPairs">Whether each member and its score are written as a nested array.</param>
    /// <param name="withHeader">Whether to write the RESP array header before the popped members.</param>
    public static long Take(
        CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, bool fromTop, long count, bool asPairs, bool withHeader)
    {
        SortedSetEditor editor = context.Database.EditSortedSet(entry);
        SortedSetView view = editor.View;
        count = Math.Min(count, view.Count);
        RankRange range = new(fromTop ? view.Count - count : 0, count);
        if (withHeader)
        {
            context.Reply.Array(asPairs ? count : count * 2);
        }

        for (SortedSetEnumerator walk = view.Walk(fromTop ? view.Count - 1 : 0, count, fromTop); walk.MoveNext();)
        {
            if (asPairs)
            {
                context.Reply.Array(2);
            }

            context.Reply.Bulk(walk.Member);
            context.Reply.Double(walk.Score);
        }

        editor.Remove(range);
        context.NotifyKeyspaceEvent(KeyspaceEvents.SortedSet, fromTop ? "zpopmax"u8 : "zpopmin"u8, key);
        if (editor.View.Count == 0)
        {
            context.RemoveEmptied(key);
        }

        context.SignalModified(key);
        return count;
    }

    /// <summary>Propagates a sorted set pop to replicas as ZPOPMIN or ZPOPMAX with an explicit count.</summary>
    public static void Propagate(CommandContext context, ReadOnlySpan<byte> key, bool fromTop, long count) =>
        context.PropagateInstead(fromTop ? "ZPOPMAX"u8 : "ZPOPMIN"u8, key, count);

    private static void Pop(CommandContext context, bool fromTop)
    {
        if (context.Args.Count > 3)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        long count = 1;
        bool hasCount = context.Args.Count == 3;
        if (hasCount && (!DecimalNumber.TryParse(context.Args[2], out count) || count < 0))
        {
            context.Reply.Error(CommonErrorReplies.NotPositive);
            return;
        }

        if (!context.TryWrite(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists || count == 0)
        {
            context.Reply.Array(0);
            return;
        }

        Take(context, context.Args[1], entry, fromTop, count, asPairs: hasCount && context.Reply.RespVersion > 2, withHeader: true);
    }
}
