using System.Globalization;
using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.BloomFilters;

/// <summary>BF.EXISTS, BF.MEXISTS, BF.CARD, BF.INFO and BF.DEBUG.</summary>
internal static class BloomReadCommands
{
    // The size that BF.INFO reports includes the overhead of Redis's structs, to match Redis. MEMORY USAGE reports the filter's real size in AkkaKv.
    private const int RedisFilterBytes = 32;
    private const int RedisLayerBytes = 64;

    private static readonly (byte[] Option, byte[] Name, Func<BloomView, long?> Value)[] InfoFields =
    [
        ([.. "CAPACITY"u8], [.. "Capacity"u8], filter => CapacityOf(filter)),
        ([.. "SIZE"u8], [.. "Size"u8], filter => RedisFilterBytes + (RedisLayerBytes * filter.LayerCount) + filter.DataBytes),
        ([.. "FILTERS"u8], [.. "Number of filters"u8], filter => filter.LayerCount),
        ([.. "ITEMS"u8], [.. "Number of items inserted"u8], filter => filter.Items),
        ([.. "EXPANSION"u8], [.. "Expansion rate"u8], filter => filter.IsScaling ? filter.Expansion : null),
    ];

    public static void Exists(CommandContext context) => ReplyForItems(context);

    public static void ExistMany(CommandContext context)
    {
        context.Reply.Array(context.Args.Count - 2);
        ReplyForItems(context);
    }

    public static void Cardinality(CommandContext context)
    {
        if (context.TryRead(context.Args[1], ModuleTypes.Bloom, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? entry.ReadBloom().Items : 0);
        }
    }

    public static void Info(CommandContext context)
    {
        if (context.Args.Count > 3)
        {
            context.WrongArgumentCount();
            return;
        }

        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Bloom, out KeyValueEntry entry))
        {
            return;
        }

        if (context.Args.Count == 3)
        {
            ReplyOneInfoField(context, entry.ReadBloom());
            return;
        }

        context.Reply.Map(InfoFields.Length);
        foreach ((_, byte[] name, Func<BloomView, long?> value) in InfoFields)
        {
            context.Reply.SimpleString(name);
            ReplyValue(context.Reply, value(entry.ReadBloom()));
        }
    }

    public static void Debug(CommandContext context)
    {
        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Bloom, out KeyValueEntry entry))
        {
            return;
        }

        BloomView filter = entry.ReadBloom();
        context.Reply.Array(1 + filter.LayerCount);
        context.Reply.Bulk(string.Create(CultureInfo.InvariantCulture, $"size:{filter.Items}"));
        for (int i = 0; i < filter.LayerCount; i++)
        {
            BloomLayer layer = filter.LayerAt(i);
            context.Reply.Bulk(string.Create(
                CultureInfo.InvariantCulture,
                $"bytes:{layer.Bytes} bits:{layer.UsedBits} hashes:{layer.Hashes} hashwidth:{filter.HashWidth} capacity:{layer.Capacity} size:{layer.Items} "
                    + $"ratio:{layer.ErrorRate:g6}"));
        }
    }

    /// <summary>Replies whether a Bloom filter contains each item. As in Redis, a key of another type has no items and causes no error.</summary>
    private static void ReplyForItems(CommandContext context)
    {
        RequestArguments args = context.Args;
        KeyValueEntry entry = context.LookupRead(args[1]);
        bool isFilter = entry is { Exists: true, Type: ModuleTypes.Bloom };
        for (int i = 2; i < args.Count; i++)
        {
            context.Reply.Boolean(isFilter && entry.ReadBloom().Contains(args[i]));
        }
    }

    private static void ReplyOneInfoField(CommandContext context, BloomView filter)
    {
        ReplyWriter reply = context.Reply;
        foreach ((byte[] option, byte[] name, Func<BloomView, long?> value) in InfoFields)
        {
            if (!context.IsWord(2, option))
            {
                continue;
            }

            if (reply.RespVersion == 2)
            {
                reply.Array(1);
            }
            else
            {
                reply.Map(1);
                reply.SimpleString(name);
            }

            ReplyValue(reply, value(filter));
            return;
        }

        reply.Error("Invalid information value"u8);
    }

    private static void ReplyValue(ReplyWriter reply, long? value)
    {
        if (value is { } number)
        {
            reply.Integer(number);
        }
        else
        {
            reply.NullBulk();
        }
    }

    private static long CapacityOf(BloomView filter)
    {
        long capacity = 0;
        for (int i = 0; i < filter.LayerCount; i++)
        {
            capacity += (long)filter.LayerAt(i).Capacity;
        }

        return capacity;
    }
}
