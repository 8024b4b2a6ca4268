using System.Globalization;
using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.CuckooFilters;

/// <summary>
/// CF.EXISTS, CF.MEXISTS, CF.COUNT, CF.INFO and CF.DEBUG. As in Redis, for the first three a key of another type has no items and causes no error.
/// </summary>
internal static class CuckooReadCommands
{
    // The size that CF.INFO reports includes Redis's internal structures. MEMORY USAGE reports the filter's real size in AkkaKv.
    private const int RedisFilterBytes = 40;
    private const int RedisLayerBytes = 16;

    public static void Exists(CommandContext context) => ReplyForItems(context);

    public static void ExistMany(CommandContext context)
    {
        context.Reply.Array(context.Args.Count - 2);
        ReplyForItems(context);
    }

    public static void Count(CommandContext context) =>
        context.Reply.Integer(
            context.LookupRead(context.Args[1]) is { Exists: true, Type: ModuleTypes.Cuckoo } entry ? entry.ReadCuckoo().CountOf(context.Args[2]) : 0);

    public static void Info(CommandContext context)
    {
        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Cuckoo, out KeyValueEntry entry))
        {
            return;
        }

        CuckooView filter = entry.ReadCuckoo();
        CuckooScanDumpHeader header = filter.Header;
        ReplyWriter reply = context.Reply;
        reply.Map(8);
        context.ReplyField("Size"u8, RedisFilterBytes + (RedisLayerBytes * filter.LayerCount) + filter.DataBytes);
        context.ReplyField("Number of buckets"u8, (long)header.Buckets);
        context.ReplyField("Number of filters"u8, filter.LayerCount);
        context.ReplyField("Number of items inserted"u8, (long)header.Items);
        context.ReplyField("Number of items deleted"u8, (long)header.Deletions);
        context.ReplyField("Bucket size"u8, header.BucketSize);
        context.ReplyField("Expansion rate"u8, header.Expansion);
        context.ReplyField("Max iterations"u8, header.IterationsMax);
    }

    public static void Debug(CommandContext context)
    {
        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Cuckoo, out KeyValueEntry entry))
        {
            return;
        }

        CuckooScanDumpHeader header = entry.ReadCuckoo().Header;
        context.Reply.Bulk(string.Create(
            CultureInfo.InvariantCulture,
            $"bktsize:{header.BucketSize} buckets:{header.Buckets} items:{header.Items} deletes:{header.Deletions} "
            + $"filters:{header.LayerCount} max_iterations:{header.IterationsMax} expansion:{header.Expansion}"));
    }

    private static void ReplyForItems(CommandContext context)
    {
        RequestArguments args = context.Args;
        KeyValueEntry entry = context.LookupRead(args[1]);
        bool isFilter = entry is { Exists: true, Type: ModuleTypes.Cuckoo };
        for (int i = 2; i < args.Count; i++)
        {
            context.Reply.Boolean(isFilter && entry.ReadCuckoo().Contains(args[i]));
        }
    }
}
