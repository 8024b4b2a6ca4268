namespace AkkaKv.Modules.TimeSeries;

/// <summary>Runs its <see cref="Query"/> on one series after another. It allocates only when a result is larger than the earlier ones.</summary>
internal sealed class RangeReader
{
    public const int AggregatorsMax = 16;

    /// <summary>The most values of one command that come from empty buckets. Two samples can be a trillion buckets apart.</summary>
    public const long EmptyValuesMax = 10_000_000;

    private readonly BucketState[] _states = new BucketState[AggregatorsMax];
    private readonly SampleSelector _samples;
    private SeriesView _series;
    private long _emptyValues;
    private bool _hasSample;

    // The nearest samples that are not NaN on both sides of the current bucket, in the direction of the query.
    private Sample? _behind;
    private Sample? _ahead;
    private bool _isNothingAhead;

    public RangeReader() => _samples = new SampleSelector(Query);

    public RangeQuery Query { get; } = new();

    /// <summary>Resets the query for a new command.</summary>
    public void Begin(bool isReverse)
    {
        Query.Reset(isReverse);
        _emptyValues = 0;
    }

    /// <summary>Fills an empty result. Returns false if the command would exceed <see cref="EmptyValuesMax"/>.</summary>
    /// <param name="series">The series to read.</param>
    /// <param name="latest">The open bucket of the rule that writes the series, if the query wants it.</param>
    /// <param name="rows">Receives the rows.</param>
    public bool TryRead(SeriesView series, Sample? latest, SampleRows rows)
    {
        _series = series;
        _samples.Begin(series, latest);
        var fits = true;
        if (Query.Aggregators.Count > 0)
        {
            fits = TryAggregate(latest, rows);
        }
        else
        {
            while (rows.Count < Query.RowsMax && _samples.MoveNext())
            {
                rows.Add(_samples.Current);
            }
        }

        _samples.End();
        return fits;
    }

    private bool TryAggregate(Sample? latest, SampleRows rows)
    {
        var (grid, isReverse, reportsEmpty) = (Query.Grid, Query.IsReverse, Query.ReportsEmptyBuckets);
        if (_series.IsEmpty && latest is null)
        {
            return true;
        }

        // Empty buckets are reported only between the oldest and the newest sample of the series.
        var low = !reportsEmpty ? Query.From : Math.Max(Query.From, _series.IsEmpty ? latest!.Value.Time : _series.FirstTime);
        var high = Math.Min(Query.To, (latest ?? _series.Last).Time);
        if (low > high)
        {
            return true;
        }

        if (reportsEmpty && !TryCountEmptyValues(Math.Min((high - low) / grid.DurationMs, Query.RowsMax)))
        {
            return false;
        }

        var usesNeighbours = Query.Aggregators.Contains(Aggregator.TimeWeightedAverage) || (reportsEmpty && Query.Aggregators.Contains(Aggregator.Last));
        _behind = !usesNeighbours ? null : isReverse ? _series.NumberAfter(high) : _series.NumberBefore(low);
        (_ahead, _isNothingAhead, _hasSample) = (null, !usesNeighbours, _samples.MoveNext());
        for (var time = isReverse ? high : low; rows.Count < Query.RowsMax && (_hasSample || reportsEmpty);)
        {
            time = reportsEmpty ? time : _samples.Current.Time;
            var (start, last) = (grid.StartOf(time), grid.LastOf(time));
            ReadBucket(start, last, rows);
            if (isReverse ? start <= low : last >= high)
            {
                break;
            }

            time = isReverse ? start - 1 : last + 1;
        }

        return true;
    }

    private bool TryCountEmptyValues(long buckets)
    {
        _emptyValues += Math.Clamp(buckets - _series.Chunks.SampleCount, 0, EmptyValuesMax + 1) * Query.Width;
        return _emptyValues <= EmptyValuesMax;
    }

    private void ReadBucket(long start, long last, SampleRows rows)
    {
        var aggregators = Query.Aggregators;
        var states = _states.AsSpan(0, aggregators.Count);
        var (from, to) = (Math.Max(start, Query.From), Math.Min(BucketGrid.Add(last, 1), Query.To));
        var (nearEdge, farEdge) = Query.IsReverse ? (to, from) : (from, to);
        states.Fill(new BucketState(_behind));
        for (; _hasSample && _samples.Current.Time >= start && _samples.Current.Time <= last; _hasSample = _samples.MoveNext())
        {
            for (var index = 0; index < states.Length; index++)
            {
                states[index].Add(aggregators[index], _samples.Current, nearEdge);
            }

            _behind = double.IsNaN(_samples.Current.Value) ? _behind : _samples.Current;
        }

        var isReported = Query.ReportsEmptyBuckets;
        foreach (ref var state in states)
        {
            isReported |= state.Count > 0;
        }

        if (isReported)
        {
            FindAhead(Query.IsReverse ? from : Math.Min(last, Query.To));
            rows.Times.Add(BucketGrid.Add(start, Query.RowOffsetMs));
            for (var index = 0; index < states.Length; index++)
            {
                rows.Values.Add(states[index].Count > 0 ? states[index].Result(aggregators[index], _ahead, farEdge) : Fill(aggregators[index], from, to));
            }
        }
    }

    /// <summary>The series is searched only if the next selected sample is missing or NaN, and only once for a run of empty buckets.</summary>
    private void FindAhead(long time)
    {
        if (_hasSample && !double.IsNaN(_samples.Current.Value))
        {
            _ahead = _samples.Current;
        }
        else if (_ahead is not { } known || (Query.IsReverse ? known.Time >= time : known.Time <= time))
        {
            _ahead = _isNothingAhead ? null : Query.IsReverse ? _series.NumberBefore(time) : _series.NumberAfter(time);
            _isNothingAhead = _ahead is null;
        }
    }

    /// <summary>The value of an empty bucket.</summary>
    private double Fill(Aggregator aggregator, long from, long to)
    {
        var (before, after) = Query.IsReverse ? (_ahead, _behind) : (_behind, _ahead);
        return (aggregator, before, after) switch
        {
            (Aggregator.Last, { } carried, _) => carried.Value,
            (Aggregator.TimeWeightedAverage, { } one, { } other) => (BucketState.Interpolate(one, other, from) + BucketState.Interpolate(one, other, to)) / 2,
            _ => default(BucketState).Result(aggregator),
        };
    }
}
