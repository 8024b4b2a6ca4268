namespace AkkaKv.Modules.TimeSeries;

/// <summary>Runs its <see cref="Query"/> on one series after another. It gives the rows in batches, so that no caller must hold all.</summary>
internal sealed class RangeReader
{
    public const int AggregatorsMax = 16;

    private const int BatchRows = 4096;

    private readonly BucketState[] _states = new BucketState[AggregatorsMax];
    private readonly SampleSelector _samples;
    private SeriesView _series;
    private long _rowsLeft;
    private bool _hasSample;

    // The times between which buckets are reported, and a time in the next bucket.
    private long _low;
    private long _high;
    private long _time;

    // The nearest samples that are not NaN on both sides of the current bucket, in the direction of the query.
    private Sample? _behind;
    private Sample? _ahead;
    private bool _isNothingAhead;

    public RangeReader() => _samples = new SampleSelector(Query);

    public RangeQuery Query { get; } = new();

    /// <summary>How many rows of the open series are certain to come from empty buckets.</summary>
    public long EmptyRowsMin { get; private set; }

    /// <summary>Resets the query for a new command.</summary>
    public void Begin(bool isReverse) => Query.Reset(isReverse);

    /// <summary>Starts on a series.</summary>
    /// <param name="series">The series to read.</param>
    /// <param name="latest">The open bucket of the rule that writes the series, if the query wants it.</param>
    public void Open(SeriesView series, Sample? latest)
    {
        _series = series;
        _samples.Begin(series, latest);
        EmptyRowsMin = 0;
        _rowsLeft = Query.Aggregators.Count == 0 || TryOpenBuckets(latest) ? Query.RowsMax : 0;
    }

    /// <summary>Appends the next batch of rows. Returns whether more may follow.</summary>
    public bool ReadBatch(SampleRows rows)
    {
        for (var end = rows.StoredCount + BatchRows; _rowsLeft > 0 && rows.StoredCount < end;)
        {
            if (!(Query.Aggregators.Count == 0 ? ReadNextSample(rows) : ReadNextBucket(rows)))
            {
                _rowsLeft = 0;
            }
        }

        if (_rowsLeft == 0)
        {
            _samples.End();
        }

        return _rowsLeft > 0;
    }

    private bool TryOpenBuckets(Sample? latest)
    {
        var (isReverse, reportsEmpty) = (Query.IsReverse, Query.ReportsEmptyBuckets);
        if (_series.IsEmpty && latest is null)
        {
            return false;
        }

        // Empty buckets are reported only between the oldest and the newest sample of the series.
        _low = !reportsEmpty ? Query.From : Math.Max(Query.From, _series.IsEmpty ? latest!.Value.Time : _series.FirstTime);
        _high = Math.Min(Query.To, (latest ?? _series.Last).Time);
        if (_low > _high)
        {
            return false;
        }

        EmptyRowsMin = reportsEmpty ? Math.Max(Math.Min((_high - _low) / Query.Grid.DurationMs, Query.RowsMax) - _series.Chunks.SampleCount, 0) : 0;
        var usesNeighbours = Query.Aggregators.Contains(Aggregator.TimeWeightedAverage) || (reportsEmpty && Query.Aggregators.Contains(Aggregator.Last));
        _behind = !usesNeighbours ? null : isReverse ? _series.NumberAfter(_high) : _series.NumberBefore(_low);
        (_ahead, _isNothingAhead, _hasSample) = (null, !usesNeighbours, _samples.MoveNext());
        _time = isReverse ? _high : _low;
        return _hasSample || reportsEmpty;
    }

    private bool ReadNextSample(SampleRows rows)
    {
        if (!_samples.MoveNext())
        {
            return false;
        }

        rows.Add(_samples.Current);
        _rowsLeft--;
        return true;
    }

    /// <summary>Returns whether another bucket follows.</summary>
    private bool ReadNextBucket(SampleRows rows)
    {
        var time = Query.ReportsEmptyBuckets ? _time : _samples.Current.Time;
        var (start, last) = (Query.Grid.StartOf(time), Query.Grid.LastOf(time));
        var isEmpty = !_hasSample || _samples.Current.Time < start || _samples.Current.Time > last;
        ReadBucket(start, last, rows);
        if (Query.IsReverse ? start <= _low : last >= _high)
        {
            return false;
        }

        _time = Query.IsReverse ? start - 1 : last + 1;
        if (isEmpty && !Query.Aggregators.Contains(Aggregator.TimeWeightedAverage))
        {
            RepeatEmptyRow(rows);
        }

        return _hasSample || Query.ReportsEmptyBuckets;
    }

    /// <summary>The further empty buckets before the next sample or the end of the range have the same neighbours, and so the same values.</summary>
    private void RepeatEmptyRow(SampleRows rows)
    {
        var distanceMs = Math.Abs((Query.IsReverse ? _low : _high) - _time);
        if (_hasSample)
        {
            distanceMs = Math.Min(distanceMs, Math.Abs(_samples.Current.Time - _time));
        }

        // A sample that the filters leave out is a neighbour too.
        if (_ahead is { } ahead)
        {
            distanceMs = Math.Min(distanceMs, Math.Abs(ahead.Time - _time));
        }

        var (durationMs, width) = (Query.Grid.DurationMs, Query.Width);
        var count = Math.Min(distanceMs / durationMs, _rowsLeft);
        if (count == 0)
        {
            return;
        }

        // The run gets a stored row of its own, because the bucket before it may be cut off at either end of time.
        rows.Times.Add(BucketGrid.Add(Query.IsReverse ? _time - durationMs + 1 : _time, Query.RowOffsetMs));
        for (var column = 0; column < width; column++)
        {
            rows.Values.Add(rows.Values[^width]);
        }

        var stepMs = Query.IsReverse ? -durationMs : durationMs;
        rows.RepeatLast(count - 1, stepMs);
        _time += count * stepMs;
        _rowsLeft -= count;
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
            _rowsLeft--;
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
