using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Modules.Filters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.CuckooFilters;

/// <summary>CF.ADD, CF.ADDNX, CF.INSERT, CF.INSERTNX, CF.DEL and CF.COMPACT. As in Redis, they publish no keyspace events of their own.</summary>
internal static class CuckooChangeCommands
{
    public static void Add(CommandContext context) => AddOne(context, onlyIfAbsent: false);

    public static void AddIfAbsent(CommandContext context) => AddOne(context, onlyIfAbsent: true);

    public static void Insert(CommandContext context) => AddMany(context, onlyIfAbsent: false);

    public static void InsertIfAbsent(CommandContext context) => AddMany(context, onlyIfAbsent: true);

    public static void Delete(CommandContext context)
    {
        if (context.LookupWrite(context.Args[1]) is not { Exists: true, Type: ModuleTypes.Cuckoo } entry)
        {
            context.Reply.Error("Not found"u8);
            return;
        }

        bool isDeleted = context.Database.EditCuckoo(entry).Delete(context.Args[2]);
        if (isDeleted)
        {
            context.SignalModified(context.Args[1]);
        }

        context.Reply.Boolean(isDeleted);
    }

    public static void Compact(CommandContext context)
    {
        if (context.LookupWrite(context.Args[1]) is not { Exists: true, Type: ModuleTypes.Cuckoo } entry)
        {
            context.Reply.Error("Cuckoo filter was not found"u8);
            return;
        }

        context.Database.EditCuckoo(entry).Compact(allLayers: true);
        context.SignalModified(context.Args[1]);
        context.Reply.Ok();
    }

    private static void AddOne(CommandContext context, bool onlyIfAbsent)
    {
        if (!TryOpen(context, capacity: null, mustExist: false, out CuckooEditor filter, out bool isNew))
        {
            return;
        }

        FilterInsertResult outcome = AddItem(context, filter, context.Args[2], onlyIfAbsent);
        if (outcome == FilterInsertResult.NeedsLayer)
        {
            context.Reply.Error(filter.NextLayerBytes == 0 ? "Filter is full"u8 : CommonErrorReplies.OutOfMemory);
            return;
        }

        if (outcome == FilterInsertResult.Full)
        {
            context.Reply.Error("Filter is full"u8);
            return;
        }

        context.Reply.Boolean(outcome == FilterInsertResult.Added);
        if (outcome == FilterInsertResult.Added)
        {
            Changed(context, isRewritten: isNew, onlyIfAbsent, first: 2, end: 3);
        }
    }

    /// <summary>
    /// Adds several items to a cuckoo filter. Once an item is refused because the filter cannot grow, all later items are refused too, so that the command can
    /// be replicated with just the items before it.
    /// </summary>
    private static void AddMany(CommandContext context, bool onlyIfAbsent)
    {
        if (!TryReadOptions(context, out long? capacity, out bool mustExist, out int first)
            || !TryOpen(context, capacity, mustExist, out CuckooEditor filter, out bool isNew))
        {
            return;
        }

        RequestArguments args = context.Args;
        int end = args.Count;
        bool isChanged = false;
        context.Reply.Array(args.Count - first);
        for (int i = first; i < args.Count; i++)
        {
            FilterInsertResult outcome = i < end ? AddItem(context, filter, args[i], onlyIfAbsent) : FilterInsertResult.Full;
            end = outcome == FilterInsertResult.NeedsLayer ? i : end;
            isChanged |= outcome == FilterInsertResult.Added;
            if (onlyIfAbsent || context.Reply.RespVersion == 2)
            {
                context.Reply.Integer(outcome switch { FilterInsertResult.Added => 1, FilterInsertResult.Present => 0, _ => -1 });
            }
            else
            {
                context.Reply.Boolean(outcome == FilterInsertResult.Added);
            }
        }

        if (isChanged)
        {
            Changed(context, isRewritten: isNew || end < args.Count, onlyIfAbsent, first, end);
        }
    }

    private static bool TryReadOptions(CommandContext context, out long? capacity, out bool mustExist, out int first)
    {
        RequestArguments args = context.Args;
        (capacity, mustExist) = (null, false);
        for (first = 2; first < args.Count;)
        {
            switch (ProbabilisticFilterHelpers.LetterOf(args[first++], 0))
            {
                case 'i' or 'c' when first == args.Count:
                    break;
                case 'i':
                    return true;
                case 'n':
                    mustExist = true;
                    break;
                case 'c':
                    if (!DecimalNumber.TryParse(args[first++], out long number))
                    {
                        return context.Refuse("Bad capacity"u8);
                    }

                    if (!context.IsReplicated && !CuckooFilterCreator.IsCapacity(number, context.Settings.Get(Setting.CuckooBucketSize)))
                    {
                        return context.Refuse("Capacity must be in the range [cf-bucket-size * 2, 1073741824]"u8);
                    }

                    capacity = number;
                    break;
                default:
                    return context.Refuse(ProbabilisticFilterHelpers.UnknownArgument);
            }
        }

        context.WrongArgumentCount();
        return false;
    }

    /// <summary>
    /// Opens or creates the cuckoo filter for an insert command. As in Redis, cf-max-expansions is checked once per command, and a filter at that limit rejects
    /// the command even if the items would fit.
    /// </summary>
    private static bool TryOpen(CommandContext context, long? capacity, bool mustExist, out CuckooEditor filter, out bool isNew)
    {
        (filter, isNew) = (default, false);
        if (!context.TryWrite(context.Args[1], ModuleTypes.Cuckoo, out KeyValueEntry entry))
        {
            return false;
        }

        isNew = !entry.Exists;
        if (isNew && mustExist)
        {
            return context.Refuse(ProbabilisticFilterHelpers.NotFound);
        }

        if (!context.IsReplicated && (isNew ? 1 : entry.ReadCuckoo().LayerCount) >= context.Settings.Get(Setting.CuckooLayersMax))
        {
            return context.Refuse("Maximum expansions reached"u8);
        }

        if (isNew)
        {
            return CuckooFilterCreator.TryCreate(context, capacity, out filter);
        }

        filter = context.Database.EditCuckoo(entry);
        return true;
    }

    /// <summary>Adds an item to a cuckoo filter, and adds a sub-filter first if one is needed and allowed.</summary>
    private static FilterInsertResult AddItem(CommandContext context, CuckooEditor filter, ReadOnlySpan<byte> item, bool onlyIfAbsent)
    {
        FilterInsertResult outcome = filter.Add(item, onlyIfAbsent);
        if (outcome != FilterInsertResult.NeedsLayer || filter.NextLayerBytes == 0
            || !LargeAllocationCheck.Fits(context, filter.View.DataBytes, filter.NextLayerBytes))
        {
            return outcome;
        }

        filter.Grow();
        return filter.Add(item, onlyIfAbsent);
    }

    private static void Changed(CommandContext context, bool isRewritten, bool onlyIfAbsent, int first, int end)
    {
        context.SignalModified(context.Args[1]);
        if (isRewritten)
        {
            ProbabilisticFilterHelpers.PropagateItems(context, onlyIfAbsent ? "CF.INSERTNX"u8 : "CF.INSERT"u8, first, end);
        }
    }
}
