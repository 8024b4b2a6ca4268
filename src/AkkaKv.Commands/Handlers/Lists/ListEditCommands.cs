using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LSET, LINSERT, LREM and LTRIM.</summary>
/// <remarks>For LSET, an index beyond 32 bits is out of range. Redis 8 overwrites another element.</remarks>
internal static class ListEditCommands
{
    /// <summary>Redis 8's error for the smallest 64-bit integer in an argument whose sign selects a direction.</summary>
    public static ReadOnlySpan<byte> NotNegatable => "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8;

    /// <summary>LSET key index element.</summary>
    public static void Set(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Error(CommonErrorReplies.NoSuchKey);
            return;
        }

        if (!context.TryReadInteger(2, out long index))
        {
            return;
        }

        ListEditor list = context.Database.EditList(entry);
        long length = list.View.Count;
        index = index < 0 ? index + length : index;
        if ((ulong)index >= (ulong)length)
        {
            context.Reply.Error("ERR index out of range"u8);
            return;
        }

        list.Set(index, context.Args[3]);
        context.Reply.Ok();
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, "lset"u8, key);
    }

    /// <summary>LINSERT key BEFORE|AFTER pivot element: the new length, -1 if there is no such pivot.</summary>
    public static void Insert(CommandContext context)
    {
        bool after = context.IsWord(2, "AFTER"u8);
        if (!after && !context.IsWord(2, "BEFORE"u8))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        ListEditor list = context.Database.EditList(entry);
        long index = IndexOf(list.View, context.Args[3]);
        if (index < 0)
        {
            context.Reply.Integer(-1);
            return;
        }

        list.Insert(after ? index + 1 : index, context.Args[4]);
        context.SignalModified(key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, "linsert"u8, key);
        context.Reply.Integer(list.View.Count);
    }

    /// <summary>LREM key count element: how many were removed; a negative count looks from the end, 0 removes all.</summary>
    public static void Remove(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryReadInteger(2, out long count))
        {
            return;
        }

        // Redis 8 refuses LREM with the smallest 64-bit count, which it cannot negate. A replica must still accept that count from an older master. To our own
        // replicas it is propagated as 0, which also removes all matches.
        if (count == long.MinValue && context.Settings.RepliesAsRedis8 && !context.IsReplicated)
        {
            context.Reply.Error(NotNegatable);
            return;
        }

        if (!context.TryWrite(key, DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        ListEditor list = context.Database.EditList(entry);
        long removed = list.RemoveEqual(context.Args[3], count is 0 or long.MinValue ? long.MaxValue : Math.Abs(count), fromEnd: count < 0);
        if (removed > 0)
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.List, "lrem"u8, key);
            if (list.View.Count == 0)
            {
                context.RemoveEmptied(key);
            }

            context.SignalModified(key);
            context.SignalChanged(removed - 1);
            if (count == long.MinValue)
            {
                context.Effects.PropagateAsDecimal(2, 0);
            }
        }

        context.Reply.Integer(removed);
    }

    /// <summary>LTRIM key start stop: keeps only that range.</summary>
    public static void Trim(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryReadInteger(2, out long start) || !context.TryReadInteger(3, out long stop)
            || !context.TryWrite(key, DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Ok();
            return;
        }

        ListEditor list = context.Database.EditList(entry);
        long length = list.View.Count;
        start = start < 0 ? Math.Max(start + length, 0) : start;
        stop = Math.Min(stop < 0 ? stop + length : stop, length - 1);
        long removed = start > stop ? length : length - (stop - start + 1);
        context.NotifyKeyspaceEvent(KeyspaceEvents.List, "ltrim"u8, key);
        if (removed == length)
        {
            context.RemoveEmptied(key);
        }
        else if (removed > 0)
        {
            list.RemoveLast(length - 1 - stop);
            list.RemoveFirst(start);
        }

        if (removed > 0)
        {
            context.SignalModified(key);
            context.SignalChanged(removed - 1);
        }
        else
        {
            // An LTRIM that removes nothing is not propagated, but as in Redis the key still counts as changed for WATCH and client tracking.
            context.Effects.KeyChanged(context.Session, context.Database, key);
        }

        context.Reply.Ok();
    }

    private static long IndexOf(ListView list, ReadOnlySpan<byte> wanted)
    {
        long index = 0;
        foreach (CollectionElement element in list)
        {
            if (element.Equals(wanted))
            {
                return index;
            }

            index++;
        }

        return -1;
    }
}
