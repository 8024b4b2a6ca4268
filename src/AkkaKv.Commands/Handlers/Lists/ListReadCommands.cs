using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>LLEN, LRANGE and LINDEX.</summary>
internal static class ListReadCommands
{
    /// <summary>LLEN key.</summary>
    public static void Length(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.List, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? context.Database.ReadList(entry).Count : 0);
        }
    }

    /// <summary>LRANGE key start stop: negative positions count from the end.</summary>
    public static void Range(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long start) || !context.TryReadInteger(3, out long stop)
            || !context.TryRead(context.Args[1], DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Array(0);
            return;
        }

        ListView list = context.Database.ReadList(entry);
        long length = list.Count;
        start = start < 0 ? Math.Max(start + length, 0) : start;
        stop = Math.Min(stop < 0 ? stop + length : stop, length - 1);
        if (start > stop)
        {
            context.Reply.Array(0);
            return;
        }

        ReplyWriter reply = context.Reply;
        reply.Array(stop - start + 1);
        foreach (CollectionElement element in list.Range(start, stop - start + 1))
        {
            reply.Bulk(element);
        }
    }

    /// <summary>LINDEX key index.</summary>
    public static void Index(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.List, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.NullBulk();
        }
        else if (context.TryReadInteger(2, out long index))
        {
            if (context.Database.ReadList(entry).TryGet(index, out CollectionElement element))
            {
                context.Reply.Bulk(element);
            }
            else
            {
                context.Reply.NullBulk();
            }
        }
    }
}
