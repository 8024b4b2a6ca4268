using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Modules.Filters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.BloomFilters;

/// <summary>BF.RESERVE, BF.ADD, BF.MADD and BF.INSERT. As in Redis, they publish no keyspace events of their own.</summary>
internal static class BloomAddCommands
{
    public static void Reserve(CommandContext context)
    {
        BloomFilterCreateOptions request = default;
        if (request.TryReadReserve(context) && ProbabilisticFilterHelpers.IsKeyFree(context, ModuleTypes.Bloom) && request.TryCreate(context, out _))
        {
            context.Reply.Ok();
        }
    }

    public static void Add(CommandContext context)
    {
        if (!TryOpen(context, default, out BloomEditor filter, out bool isNew))
        {
            return;
        }

        if (AddItem(context, filter, context.Args[2]) == FilterInsertResult.Added)
        {
            Changed(context, isRewritten: isNew, first: 2, end: 3);
        }
    }

    public static void AddMany(CommandContext context) => AddItems(context, default, first: 2);

    public static void Insert(CommandContext context)
    {
        BloomFilterCreateOptions request = default;
        if (request.TryReadInsert(context, out int first))
        {
            AddItems(context, request, first);
        }
    }

    /// <summary>
    /// Adds the request's items to a Bloom filter. As in Redis, it stops at the first item that does not fit, and that item's error ends the reply.
    /// </summary>
    private static void AddItems(CommandContext context, in BloomFilterCreateOptions request, int first)
    {
        if (!TryOpen(context, request, out BloomEditor filter, out bool isNew))
        {
            return;
        }

        RequestArguments args = context.Args;
        long itemsBefore = filter.View.Items;
        DeferredLengthReply replies = context.Reply.BeginArray();
        int end = first;
        while (end < args.Count && AddItem(context, filter, args[end]) is FilterInsertResult.Added or FilterInsertResult.Present)
        {
            end++;
        }

        bool isCut = end < args.Count;
        context.Reply.EndArray(replies, end - first + (isCut ? 1 : 0));
        if (filter.View.Items != itemsBefore)
        {
            Changed(context, isRewritten: isNew || isCut, first, end);
        }
    }

    private static bool TryOpen(CommandContext context, in BloomFilterCreateOptions request, out BloomEditor filter, out bool isNew)
    {
        (filter, isNew) = (default, false);
        if (!context.TryWrite(context.Args[1], ModuleTypes.Bloom, out KeyValueEntry entry))
        {
            return false;
        }

        if (entry.Exists)
        {
            filter = context.Database.EditBloom(entry);
            return true;
        }

        isNew = true;
        return request.MustExist ? context.Refuse(ProbabilisticFilterHelpers.NotFound) : request.TryCreate(context, out filter);
    }

    /// <summary>Adds an item to a Bloom filter and writes the reply. If the filter is full and may scale, it first adds a sub-filter.</summary>
    private static FilterInsertResult AddItem(CommandContext context, BloomEditor filter, ReadOnlySpan<byte> item)
    {
        FilterInsertResult outcome = filter.Add(item);
        if (outcome == FilterInsertResult.NeedsLayer)
        {
            if (!TryGrow(context, filter))
            {
                return outcome;
            }

            outcome = filter.Add(item);
        }

        // A full Bloom filter is not an error on a replica, because a Redis master also replicates the items that its own full filter refused.
        if (outcome == FilterInsertResult.Full && !context.IsReplicated)
        {
            context.Reply.Error("ERR non scaling filter is full"u8);
        }
        else
        {
            context.Reply.Boolean(outcome == FilterInsertResult.Added);
        }

        return outcome;
    }

    private static bool TryGrow(CommandContext context, BloomEditor filter)
    {
        long bytes = filter.NextLayerBytes;
        if (bytes == 0)
        {
            return context.Refuse("ERR problem inserting into filter: it cannot grow any further"u8);
        }

        if (!LargeAllocationCheck.Fits(context, filter.View.DataBytes, bytes))
        {
            return context.Refuse(CommonErrorReplies.OutOfMemory);
        }

        filter.Grow();
        return true;
    }

    /// <summary>
    /// Signals that a Bloom filter has changed. If some items were refused, the command is replicated without them, because a replica with more free memory
    /// would otherwise add them.
    /// </summary>
    private static void Changed(CommandContext context, bool isRewritten, int first, int end)
    {
        context.SignalModified(context.Args[1]);
        if (isRewritten)
        {
            ProbabilisticFilterHelpers.PropagateItems(context, "BF.INSERT"u8, first, end);
        }
    }
}
