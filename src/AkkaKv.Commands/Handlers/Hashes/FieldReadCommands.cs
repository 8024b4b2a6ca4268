using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HGET, HMGET, HEXISTS, HSTRLEN and HLEN, which read individual hash fields or count a hash's fields.</summary>
internal static class FieldReadCommands
{
    /// <summary>HGET key field: null if there is none.</summary>
    public static void Get(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists && context.ReadHash(entry).TryGet(context.Args[2], out CollectionElement value))
        {
            context.Reply.Bulk(value);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>HMGET key field…: the values, with null for each missing field.</summary>
    public static void MultiGet(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        int count = context.Args.Count;
        HashView hash = entry.Exists ? context.ReadHash(entry) : default;
        context.Reply.Array(count - 2);
        for (int i = 2; i < count; i++)
        {
            if (entry.Exists && hash.TryGet(context.Args[i], out CollectionElement value))
            {
                context.Reply.Bulk(value);
            }
            else
            {
                context.Reply.NullBulk();
            }
        }
    }

    /// <summary>HEXISTS key field.</summary>
    public static void Exists(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists && context.ReadHash(entry).Contains(context.Args[2]) ? 1 : 0);
        }
    }

    /// <summary>HSTRLEN key field: 0 if there is none.</summary>
    public static void ValueLength(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists && context.ReadHash(entry).TryGet(context.Args[2], out CollectionElement value) ? value.Length : 0);
        }
    }

    /// <summary>HLEN key.</summary>
    public static void Length(CommandContext context)
    {
        if (context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? context.ReadHash(entry).Count : 0);
        }
    }
}
