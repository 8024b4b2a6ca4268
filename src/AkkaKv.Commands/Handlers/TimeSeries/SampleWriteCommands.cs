using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>The commands that add and delete samples.</summary>
internal static class SampleWriteCommands
{
    private const int AddOptionsAt = 4;
    private const int IncrementOptionsAt = 3;

    /// <summary>How a written sample is announced and propagated.</summary>
    private enum WriteKind
    {
        /// <summary>A TS.ADD that has the same effect on any server.</summary>
        Verbatim,
        Add,
        Increment,
        Decrement,
    }

    private static ReadOnlySpan<byte> Duplicate =>
        "ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, "u8
        + "or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM"u8;

    /// <summary>TS.ADD key time value [settings] [ON_DUPLICATE policy].</summary>
    public static void Add(CommandContext context)
    {
        RequestArguments args = context.Args;
        DuplicatePolicy policy = DuplicatePolicy.Unset;
        if (!SeriesArguments.TryReadSample(context, 2, out Sample sample)
            || !SeriesArguments.TryReadPolicy(context, AddOptionsAt, "ON_DUPLICATE"u8, ref policy))
        {
            return;
        }

        KeyValueEntry entry = context.LookupWrite(args[1]);
        WriteKind kind = entry.Exists && args[2] is not [(byte)'*'] ? WriteKind.Verbatim : WriteKind.Add;
        if (entry.Exists
            ? context.Require(entry.Type == ModuleTypes.TimeSeries, SeriesArguments.NotASeries)
            : SeriesDefinitionCommands.TryCreate(context, AddOptionsAt, out entry))
        {
            Write(context, entry, sample, policy, kind);
        }
    }

    /// <summary>TS.MADD key time value [key time value …]. Each sample is propagated alone, so a slot move never has to resend a whole series.</summary>
    public static void AddMany(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (!context.RequireArity(args.Count % 3 == 1))
        {
            return;
        }

        context.Reply.Array(args.Count / 3);
        for (int index = 1; index < args.Count; index += 3)
        {
            if (SeriesArguments.TryReadSample(context, index + 1, out Sample sample) && context.LookupWrite(args[index]) is var entry
                && context.Require(entry is { Exists: true, Type: ModuleTypes.TimeSeries }, SeriesArguments.NotASeries))
            {
                Write(context, entry, sample, DuplicatePolicy.Unset, WriteKind.Add);
            }
        }
    }

    /// <summary>TS.INCRBY key amount [TIMESTAMP time] [settings].</summary>
    public static void IncrementBy(CommandContext context) => Increment(context, WriteKind.Increment);

    /// <summary>TS.DECRBY key amount [TIMESTAMP time] [settings].</summary>
    public static void DecrementBy(CommandContext context) => Increment(context, WriteKind.Decrement);

    /// <summary>TS.DEL key from to.</summary>
    public static void Delete(CommandContext context)
    {
        if (!RangeArguments.TryReadBounds(context, context.Args, 2, out long from, out long to)
            || !context.TryFindSeries(1, forWrite: true, out KeyValueEntry entry)
            || !RuleLinks.RequireReach(context, entry)
            || !RequireRetainedBuckets(context, new(entry), from))
        {
            return;
        }

        SeriesEditor series = RuleLinks.Edit(context, context.Args[1]);
        (from, to) = series.View.IsEmpty ? (1, 0) : (Math.Max(from, series.View.Chunks.All[0].FirstTime), Math.Min(to, series.View.Last.Time));
        long removed = from <= to ? series.Remove(from, to) : 0;
        if (removed > 0)
        {
            context.SignalModified(context.Args[1]);
            CorrectAndPropagate(context, series, from, to);
        }

        context.NotifyKeyspaceEvent(KeyspaceEvents.Module, "ts.del"u8, context.Args[1]);
        context.Reply.Integer(removed);
    }

    private static void CorrectAndPropagate(CommandContext context, SeriesEditor series, long from, long to)
    {
        if (SeriesPropagation.LeavesDestinations(context, series.View.Key))
        {
            // TS.DEL takes no further word that could keep a replay from the destinations.
            new RuleRunner(context, series).Correct(from, to);
            SeriesPropagation.Value(context, series.View.Key);
        }
        else
        {
            SeriesPropagation.Delete(context, series.View.Key, from, to);
            new RuleRunner(context, series).Correct(from, to);
        }
    }

    /// <summary>A bucket cannot be computed again once retention has taken some of its samples.</summary>
    private static bool RequireRetainedBuckets(CommandContext context, SeriesView series, long from)
    {
        foreach (ref readonly CompactionRule rule in series.Rules)
        {
            if (rule.Grid.StartOf(from) < series.VisibleFrom && !context.IsReplicated
                && RuleLinks.IsInForce(context, series.Key, rule.Destination.Span))
            {
                return context.Refuse(
                    "ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible"u8);
            }
        }

        return RuleLinks.RequireKnownEnds(context);
    }

    private static void Increment(CommandContext context, WriteKind kind)
    {
        (int at, long time) = (context.IndexOfWord(IncrementOptionsAt, "TIMESTAMP"u8), context.NowMs);
        if (!context.Require(
                SeriesArguments.TryParseValue(context, context.Args[2], out double amount) && !double.IsNaN(amount),
                "ERR TSDB: invalid increase/decrease value"u8)
            || (at >= 0 && !(context.Require(at + 1 < context.Args.Count, "ERR TSDB: invalid timestamp"u8)
                && SeriesArguments.TryReadTime(context, at + 1, out time))))
        {
            return;
        }

        KeyValueEntry entry = context.LookupWrite(context.Args[1]);
        if (entry.Exists
            ? !context.Require(entry.Type == ModuleTypes.TimeSeries, SeriesArguments.WrongType)
            : !SeriesDefinitionCommands.TryCreate(context, IncrementOptionsAt, out entry))
        {
            return;
        }

        Sample last = new SeriesView(entry).Last;
        if (context.Require(time >= last.Time, "TSDB: timestamp must be equal to or higher than the maximum existing timestamp"u8)
            && context.Require(!double.IsNaN(last.Value), "ERR TSDB: cannot increment/decrement NaN value"u8))
        {
            Write(context, entry, new Sample(time, kind == WriteKind.Increment ? last.Value + amount : last.Value - amount), DuplicatePolicy.Last, kind);
        }
    }

    /// <summary>Writes one sample, and replies with its time or an error.</summary>
    private static void Write(CommandContext context, KeyValueEntry entry, Sample sample, DuplicatePolicy named, WriteKind kind)
    {
        var view = new SeriesView(entry);
        DuplicatePolicy policy = SeriesArguments.PolicyOf(context, named != DuplicatePolicy.Unset ? named : view.Settings.Duplicates);
        if (!RuleLinks.RequireReach(context, entry) || !context.Require(sample.Time >= view.VisibleFrom, "ERR TSDB: Timestamp is older than retention"u8))
        {
            return;
        }

        if (policy == DuplicatePolicy.Last && IsIgnored(view, sample))
        {
            context.Reply.Integer(view.Last.Time);
            return;
        }

        var series = new SeriesEditor(context.Database, entry);
        double? replaced = view.Rules.IsEmpty ? null : view.ValueAt(sample.Time);
        PutOutcome outcome = series.Put(sample, policy);
        if (!context.Require(outcome != PutOutcome.Refused, Duplicate))
        {
            return;
        }

        context.SignalModified(view.Key);
        if (kind is WriteKind.Increment or WriteKind.Decrement)
        {
            SeriesPropagation.Increment(context, sample.Time);
        }
        else if (kind == WriteKind.Add || !view.Rules.IsEmpty || view.Settings.Duplicates == DuplicatePolicy.Unset)
        {
            SeriesPropagation.Add(context, view.Key, sample, policy == view.Settings.Duplicates ? DuplicatePolicy.Unset : policy);
        }

        if (outcome == PutOutcome.Appended)
        {
            new RuleRunner(context, series).Append(sample);
        }
        else if (!view.Rules.IsEmpty)
        {
            Sample stored = replaced is null ? sample : sample with { Value = view.ValueAt(sample.Time)!.Value };
            new RuleRunner(context, series).Correct(sample.Time, sample.Time, new LateSample(stored, replaced));
        }

        Announce(context, view.Key, kind);
        context.Reply.Integer(sample.Time);
    }

    private static bool IsIgnored(SeriesView series, Sample sample) =>
        !series.IsEmpty && !series.HasSource && sample.Time >= series.Last.Time && sample.Time - series.Last.Time <= series.Settings.IgnoredMs
        && Math.Abs(sample.Value - series.Last.Value) <= series.Settings.IgnoredDifference;

    private static void Announce(CommandContext context, ReadOnlySpan<byte> key, WriteKind kind)
    {
        if (kind is WriteKind.Increment or WriteKind.Decrement)
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, context.Row.NameBytes.Span, key);
        }
        else
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.Module, "ts.add"u8, key);
        }
    }
}
