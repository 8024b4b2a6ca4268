using AkkaKv.Keyspace;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Applies the rules of a series after its samples have changed. The command on the source must have been propagated already.</summary>
/// <remarks>
/// A replica runs the rules itself, as Redis does. Each write to a destination is propagated too, in a form that changes nothing there. Slot moves and
/// restores select commands by their keys, and would otherwise miss the destination.
/// </remarks>
internal readonly ref struct RuleRunner(CommandContext context, SeriesEditor source)
{
    private SeriesView Source => source.View;

    /// <summary>Adds the series' newest sample to each open bucket, after closing a bucket that the sample has left.</summary>
    public void Append(Sample sample)
    {
        foreach (ref CompactionRule rule in source.Rules)
        {
            long start = rule.Grid.StartOf(sample.Time);
            if (start != rule.OpenBucket)
            {
                if (rule.State.Count > 0)
                {
                    Sample? successor = double.IsNaN(sample.Value) ? null : sample;
                    Store(rule, rule.OpenBucket, rule.State.Result(rule.Aggregator, successor, rule.Grid.EndOf(rule.OpenBucket)));
                }

                (rule.OpenBucket, rule.State) = (start, new BucketState(rule.State.Newest));
            }

            rule.State.Add(rule.Aggregator, sample, start);
        }
    }

    /// <summary>Corrects the buckets after the sample at one time was written, or all samples between two times were deleted.</summary>
    /// <param name="first">The earliest time that changed.</param>
    /// <param name="last">The latest time that changed.</param>
    /// <param name="late">The write; null after a deletion.</param>
    public void Correct(long first, long last, LateSample? late = null)
    {
        foreach (ref CompactionRule rule in source.Rules)
        {
            BucketGrid grid = rule.Grid;
            long open = Source.IsEmpty ? CompactionRule.NoBucket : grid.StartOf(Source.Last.Time);
            if (open < rule.OpenBucket)
            {
                // The open bucket has lost all its samples, so an earlier one is open again.
                Remove(rule, Source.IsEmpty ? grid.StartOf(first) : open, rule.OpenBucket);
                (rule.OpenBucket, rule.State) = (open, Source.IsEmpty ? default : Aggregate(rule, open));
            }

            Recompute(ref rule, first, open, late);
            if (grid.LastOf(first) < last)
            {
                Remove(rule, grid.EndOf(first), grid.StartOf(last) - 1);
                Recompute(ref rule, last, open);
            }

            if (rule.Aggregator == Aggregator.TimeWeightedAverage)
            {
                RecomputeNeighbours(ref rule, first, last, open);
            }
        }
    }

    /// <summary>A time-weighted average also depends on the nearest sample on each side of its bucket.</summary>
    private void RecomputeNeighbours(ref CompactionRule rule, long first, long last, long open)
    {
        if (Source.NumberBefore(first) is { } before && before.Time < rule.Grid.StartOf(first))
        {
            Recompute(ref rule, before.Time, open);
        }

        if (Source.NumberAfter(last) is { } after && after.Time > rule.Grid.LastOf(last))
        {
            Recompute(ref rule, after.Time, open);
        }
    }

    private void Recompute(ref CompactionRule rule, long time, long open, LateSample? late = null)
    {
        long start = rule.Grid.StartOf(time);
        if (MayBeTrimmed(rule, start) && TryCorrectTrimmed(ref rule, start, start == open, late))
        {
            return;
        }

        BucketState state = Aggregate(rule, start);
        if (start == open)
        {
            (rule.OpenBucket, rule.State) = (open, state);
        }
        else if (state.Count > 0)
        {
            Store(rule, start, ResultOf(rule, start, state));
        }
        else
        {
            Remove(rule, start, start);
        }
    }

    /// <summary>Whether retention can have removed samples on which a bucket's value depends.</summary>
    private bool MayBeTrimmed(in CompactionRule rule, long start) =>
        rule.Aggregator != Aggregator.Last && start < Source.VisibleFrom && start < Source.Chunks.All[0].FirstTime;

    /// <summary>
    /// Corrects a bucket whose value includes samples that are gone. Redis computes it from the rest, which makes a sum shrink. Returns false if the stored
    /// samples explain the value, so that it can be computed again.
    /// </summary>
    private bool TryCorrectTrimmed(ref CompactionRule rule, long start, bool isOpen, LateSample? late)
    {
        BucketState before = Aggregate(rule, start, undone: late);
        if (isOpen)
        {
            bool isTrimmed = before.Count < rule.State.Count;
            if (isTrimmed)
            {
                late?.ApplyTo(ref rule.State, rule.Aggregator, start);
            }

            return isTrimmed;
        }

        if (late is not { } write)
        {
            return true;
        }

        if (context.Series is not null)
        {
            SendCorrection(rule, start, ResultOf(rule, start, before), write);
            return true;
        }

        if (!RuleLinks.TryFindDestinationToWrite(context, Source.Key, rule.Destination.Span, out KeyValueEntry entry)
            || new SeriesView(entry).ValueAt(start) is not { } stored || stored == ResultOf(rule, start, before))
        {
            return false;
        }

        // An unchanged value is written too, because a replica may have other chunks, and decide otherwise.
        Store(rule, start, write.ApplyTo(stored, rule.Aggregator));
        return true;
    }

    /// <summary>Aggregates the stored samples of a bucket, as they are or as they were before a write.</summary>
    private BucketState Aggregate(in CompactionRule rule, long start, LateSample? undone = null)
    {
        var state = new BucketState(rule.Aggregator == Aggregator.TimeWeightedAverage ? Source.NumberBefore(start) : null);
        foreach (Sample sample in Source.Read(start, rule.Grid.LastOf(start)))
        {
            if ((undone is { } write && write.Written.Time == sample.Time ? write.Replaced : sample.Value) is { } value)
            {
                state.Add(rule.Aggregator, sample with { Value = value }, start);
            }
        }

        return state;
    }

    private double ResultOf(in CompactionRule rule, long start, in BucketState state) => state.Result(
        rule.Aggregator, rule.Aggregator == Aggregator.TimeWeightedAverage ? Source.NumberAfter(rule.Grid.LastOf(start)) : null, rule.Grid.EndOf(start));

    /// <summary>Leaves the choice between correcting a closed bucket and computing it again to the destination, which has its value.</summary>
    private void SendCorrection(in CompactionRule rule, long start, double explained, LateSample late)
    {
        BucketState state = Aggregate(rule, start);
        BucketChange change = state.Count > 0 ? new() { First = start, Value = ResultOf(rule, start, state) } : new() { First = start, Last = start };
        change.Correction = new LateCorrection { Explained = explained, Written = late.Written.Value, Aggregator = (int)rule.Aggregator };
        if (late.Replaced is { } replaced)
        {
            change.Correction.Replaced = replaced;
        }

        Send(rule, change);
    }

    private void Send(in CompactionRule rule, BucketChange change) =>
        RuleEffects.Send(context, Source.Key, rule.Destination.Span, new RuleEffect { Buckets = change });

    private void Store(in CompactionRule rule, long start, double value)
    {
        if (context.Series is not null)
        {
            Send(rule, new BucketChange { First = start, Value = value });
        }
        else if (RuleLinks.TryFindDestinationToWrite(context, Source.Key, rule.Destination.Span, out KeyValueEntry entry))
        {
            RuleEffects.Store(context, entry, new Sample(start, value));
        }
    }

    private void Remove(in CompactionRule rule, long from, long to)
    {
        if (from <= to && context.Series is not null)
        {
            Send(rule, new BucketChange { First = from, Last = to });
        }
        else if (from <= to && RuleLinks.TryFindDestinationToWrite(context, Source.Key, rule.Destination.Span, out KeyValueEntry entry))
        {
            RuleEffects.Remove(context, entry, from, to);
        }
    }
}
