using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>The commands that create series, and change their settings and rules.</summary>
internal static class SeriesDefinitionCommands
{
    /// <summary>TS.CREATE key [settings].</summary>
    public static void Create(CommandContext context)
    {
        if (TryReadNew(context, 2, out SeriesSettings settings, out byte[]? labels)
            && context.Require(!context.LookupWrite(context.Args[1]).Exists, "ERR TSDB: key already exists"u8))
        {
            Store(context, settings, labels);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Module, "ts.create"u8, context.Args[1]);
            context.Reply.Ok();
        }
    }

    /// <summary>Creates the series of a command that adds a sample, from the settings that begin at an argument.</summary>
    public static bool TryCreate(CommandContext context, int start, out KeyValueEntry entry)
    {
        entry = TryReadNew(context, start, out SeriesSettings settings, out byte[]? labels) ? Store(context, settings, labels) : default;
        return entry.Exists;
    }

    /// <summary>TS.ALTER key [settings]. As in Redis, an encoding is checked and has no effect.</summary>
    public static void Alter(CommandContext context)
    {
        if (context.Series?.Call.Effect is { } effect)
        {
            RuleEffects.Apply(context, effect);
            return;
        }

        if (!context.TryFindSeries(1, forWrite: true, out KeyValueEntry entry))
        {
            return;
        }

        SeriesSettings settings = new SeriesView(entry).Settings;
        if (SeriesArguments.TryReadLabels(context, 2, out byte[]? labels) && SeriesArguments.TryReadSettings(context, 2, ref settings))
        {
            var series = new SeriesEditor(context.Database, entry);
            if (labels is not null)
            {
                series.SetLabels(new LabelSet(labels));
            }

            series.SetSettings(settings with { IsPlain = series.View.Settings.IsPlain });
            context.SignalModified(context.Args[1]);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Module, "ts.alter"u8, context.Args[1]);
            context.Reply.Ok();
        }
    }

    /// <summary>TS.CREATERULE source destination AGGREGATION aggregator duration [alignment].</summary>
    public static void CreateRule(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!TryReadRule(context, out Aggregator aggregator, out BucketGrid grid)
            || !context.Require(!args[1].SequenceEqual(args[2]), "ERR TSDB: the source key and destination key should be different"u8)
            || !context.TryFindSeries(1, forWrite: true, out KeyValueEntry source)
            || !context.TryFindSeries(2, forWrite: true, out KeyValueEntry destination)
            || !RuleLinks.RequireOneSlot(context, args[1], args[2])
            || !RequireEnds(context, source, destination)
            || !RequireNoChain(context, source, destination))
        {
            return;
        }

        // The checks may have removed expired keys, which invalidates entries.
        var (from, to) = (RuleLinks.Edit(context, args[1]), RuleLinks.Edit(context, args[2]));
        RuleLinks.RemoveDeadRules(context, from);
        RuleLinks.RemoveDeadRules(context, to);
        from.ClearSource();
        to.SetSource(RuleLinks.NameOf(context, args[1]));
        from.AddRule(RuleLinks.NameOf(context, args[2]), aggregator, grid);
        FinishRule(context, "ts.createrule:src"u8, "ts.createrule:dest"u8);
    }

    /// <summary>TS.DELETERULE source destination.</summary>
    public static void DeleteRule(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.TryFindSeries(1, forWrite: true, out KeyValueEntry source)
            || !context.TryFindSeries(2, forWrite: true, out KeyValueEntry destination)
            || !RequireEnds(context, source, destination))
        {
            return;
        }

        ReadOnlySpan<byte> name = RuleLinks.NameOf(context, args[2]);
        int index = new SeriesView(source).IndexOfRule(name);
        if (context.Require(index >= 0 && RuleLinks.IsInForce(context, args[1], name), "ERR TSDB: compaction rule does not exist"u8))
        {
            RuleLinks.Edit(context, args[1]).RemoveRule(index);
            RuleLinks.Edit(context, args[2]).ClearSource();
            FinishRule(context, "ts.deleterule:src"u8, "ts.deleterule:dest"u8);
        }
    }

    private static bool TryReadNew(CommandContext context, int start, out SeriesSettings settings, out byte[]? labels)
    {
        settings = SeriesArguments.DefaultSettings(context);
        return SeriesArguments.TryReadLabels(context, start, out labels) && SeriesArguments.TryReadSettings(context, start, ref settings);
    }

    private static KeyValueEntry Store(CommandContext context, in SeriesSettings settings, byte[]? labels)
    {
        KeyValueEntry entry = SeriesEditor.Create(context.Database, context.Args[1], settings, new LabelSet(labels));
        context.SignalModified(context.Args[1]);
        SeriesPropagation.Create(context, new SeriesView(entry));
        return entry;
    }

    /// <summary>Checks that the command can judge all rules of its keys.</summary>
    private static bool RequireEnds(CommandContext context, KeyValueEntry source, KeyValueEntry destination)
    {
        if (context.Series is not { } exchange)
        {
            return RuleLinks.RequireReach(context, source, changesLinks: true) && RuleLinks.RequireReach(context, destination, changesLinks: true);
        }

        AskForEnds(source);
        AskForEnds(destination);
        return RuleLinks.RequireKnownEnds(context);

        void AskForEnds(KeyValueEntry entry)
        {
            for (int index = 0; LinkedKeys.TryGet(entry, index, out ReadOnlySpan<byte> key); index++)
            {
                exchange.EndOf(key);
            }
        }
    }

    /// <summary>A shard's replica relies on its master's check, because it cannot tell which rules between slots were in force there.</summary>
    private static bool RequireNoChain(CommandContext context, KeyValueEntry source, KeyValueEntry destination) =>
        context is { IsFromMaster: true, Cluster: not null }
        || (context.Require(!RuleLinks.IsDestination(context, new(source)), "ERR TSDB: the source key already has a source rule"u8)
            && context.Require(RuleLinks.CountRules(context, new(destination)) == 0, "ERR TSDB: the destination key already has a dst rule"u8)
            && context.Require(!RuleLinks.IsDestination(context, new(destination)), "ERR TSDB: the destination key already has a src rule"u8));

    private static bool TryReadRule(CommandContext context, out Aggregator aggregator, out BucketGrid grid)
    {
        RequestArguments args = context.Args;
        (long durationMs, long alignment) = (0, 0);
        aggregator = Aggregator.None;
        bool isRead = context.RequireArity(args.Count is 6 or 7 && context.IsWord(3, "AGGREGATION"u8))
            && context.Require(DecimalNumber.TryParse(args[5], out durationMs), "ERR TSDB: Couldn't parse AGGREGATION"u8)
            && context.Require((aggregator = AggregatorNames.Find(args[4])) != Aggregator.None, RangeArguments.UnknownAggregator)
            && context.Require(durationMs > 0, RangeArguments.DurationNotPositive)
            && context.Require(args.Count == 6 || SeriesArguments.TryParseTime(args[6], out alignment), "ERR TSDB: Couldn't parse alignTimestamp"u8);
        grid = new BucketGrid(durationMs, alignment);
        return isRead;
    }

    private static void FinishRule(CommandContext context, ReadOnlySpan<byte> sourceEvent, ReadOnlySpan<byte> destinationEvent)
    {
        context.SignalModified(context.Args[1]);
        context.SignalModified(context.Args[2]);
        if (context.Series is not null)
        {
            SeriesPropagation.Value(context, context.Args[1]);
            SeriesPropagation.Value(context, context.Args[2]);
        }

        context.NotifyKeyspaceEvent(KeyspaceEvents.Module, sourceEvent, context.Args[1]);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Module, destinationEvent, context.Args[2]);
        context.Reply.Ok();
    }
}
