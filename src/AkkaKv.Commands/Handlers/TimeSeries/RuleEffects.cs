using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>What one end of a rule does to the other. In a tentative run it sends a <see cref="RuleEffect"/>, which the other end's shard applies.</summary>
internal static class RuleEffects
{
    public static void Store(CommandContext context, KeyValueEntry destination, Sample sample)
    {
        if (sample.Time >= new SeriesView(destination).VisibleFrom)
        {
            new SeriesEditor(context.Database, destination).Put(sample, DuplicatePolicy.Last);
            context.CountUse(destination);
            context.SignalModified(destination.Key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Module, "ts.add:dest"u8, destination.Key);
            SeriesPropagation.Add(context, destination.Key, sample, DuplicatePolicy.Last);
        }
    }

    public static void Remove(CommandContext context, KeyValueEntry destination, long from, long to)
    {
        if (new SeriesEditor(context.Database, destination).Remove(from, to) > 0)
        {
            context.SignalModified(destination.Key);
            SeriesPropagation.Delete(context, destination.Key, from, to);
        }
    }

    public static void Send(CommandContext context, ReadOnlySpan<byte> sender, ReadOnlySpan<byte> key, RuleEffect effect)
    {
        (effect.Sender, effect.Key) = (ByteString.CopyFrom(RuleLinks.NameOf(context, sender)), ByteString.CopyFrom(key));

        // A RENAME onto the other end leaves a series that names itself.
        if (effect.Key != effect.Sender && !(effect.HasNewSource && effect.Key == effect.NewSource)
            && !(effect.HasNewDestination && effect.Key == effect.NewDestination))
        {
            context.Series!.Result.Effects.Add(effect);
        }
    }

    public static void SendRename(CommandContext context, SeriesView renamed, ReadOnlySpan<byte> from)
    {
        var name = ByteString.CopyFrom(RuleLinks.NameOf(context, renamed.Key));
        foreach (ref readonly CompactionRule rule in renamed.Rules)
        {
            Send(context, from, rule.Destination.Span, new RuleEffect { NewSource = name });
        }

        if (renamed.HasSource)
        {
            Send(context, from, renamed.Source, new RuleEffect { NewDestination = name });
        }
    }

    /// <summary>Applies an effect to the running command's key, if the rule is in force.</summary>
    public static void Apply(CommandContext context, RuleEffect effect)
    {
        context.Reply.Ok();
        if (context.LookupQuiet(context.Args[1]) is not { Exists: true, Type: ModuleTypes.TimeSeries } entry || !NamesSender(new SeriesView(entry), effect))
        {
            return;
        }

        if (effect.Buckets is { } change)
        {
            ChangeBuckets(context, entry, change);
            return;
        }

        var series = new SeriesEditor(context.Database, entry);
        if (effect.HasNewSource)
        {
            series.SetSource(effect.NewSource.Span);
        }
        else
        {
            RuleLinks.Redirect(series, effect.Sender.Span, effect.NewDestination.Span);
        }

        context.SignalModified(context.Args[1]);
        SeriesPropagation.Value(context, context.Args[1]);
    }

    /// <summary>Returns the links of the running command's key to the coordinator.</summary>
    public static void Describe(CommandContext context)
    {
        context.Reply.Ok();
        if (context.LookupQuiet(context.Args[1]) is not { Exists: true, Type: ModuleTypes.TimeSeries } entry)
        {
            return;
        }

        var series = new SeriesView(entry);
        SeriesEnd end = context.Series!.Result.Description = series.HasSource ? new() { Source = ByteString.CopyFrom(series.Source) } : new();
        foreach (ref readonly CompactionRule rule in series.Rules)
        {
            OpenBucket bucket = RuleLinks.OpenBucketOf(rule) is { } open ? new() { Start = open.Time, Value = open.Value } : new();
            bucket.Destination = ByteString.CopyFrom(rule.Destination.Span);
            end.Rules.Add(bucket);
        }
    }

    private static bool NamesSender(SeriesView series, RuleEffect effect) =>
        effect.HasNewDestination ? series.IndexOfRule(effect.Sender.Span) >= 0 : series.HasSource && series.Source.SequenceEqual(effect.Sender.Span);

    private static void ChangeBuckets(CommandContext context, KeyValueEntry entry, BucketChange change)
    {
        if (change.Correction is { } correction && new SeriesView(entry).ValueAt(change.First) is { } stored && stored != correction.Explained)
        {
            var late = new LateSample(new Sample(change.First, correction.Written), correction.HasReplaced ? correction.Replaced : null);
            Store(context, entry, new Sample(change.First, late.ApplyTo(stored, (Aggregator)correction.Aggregator)));
        }
        else if (change.HasValue)
        {
            Store(context, entry, new Sample(change.First, change.Value));
        }
        else
        {
            Remove(context, entry, change.First, change.Last);
        }
    }
}
