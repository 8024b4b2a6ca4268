namespace AkkaKv.Modules.TimeSeries;

/// <summary>Rows that follow a stored row with the same values, at equal distances.</summary>
/// <param name="Row">The stored row.</param>
/// <param name="Count">How many rows follow it.</param>
/// <param name="StepMs">The distance from one row's time to the next; negative in a reverse range.</param>
internal readonly record struct RepeatedRows(int Row, long Count, long StepMs);

/// <summary>
/// The result of a <see cref="RangeQuery"/>: a time for each stored row, and the values of all stored rows in one list. A long run of equal empty buckets is
/// stored as one row and a count.
/// </summary>
internal sealed class SampleRows
{
    private List<RepeatedRows>? _repeats;
    private long _repeatedCount;

    public List<long> Times { get; } = [];

    public List<double> Values { get; } = [];

    public int StoredCount => Times.Count;

    /// <summary>The number of rows, including the repeated ones.</summary>
    public long Count => StoredCount + _repeatedCount;

    /// <summary>The number of values in a row.</summary>
    public int Width => Values.Count / Math.Max(StoredCount, 1);

    public void Add(Sample sample)
    {
        Times.Add(sample.Time);
        Values.Add(sample.Value);
    }

    /// <summary>Repeats the last stored row, which has not been repeated yet.</summary>
    public void RepeatLast(long count, long stepMs)
    {
        if (count > 0)
        {
            _repeats ??= [];
            _repeats.Add(new RepeatedRows(StoredCount - 1, count, stepMs));
            _repeatedCount += count;
        }
    }

    /// <summary>The rows that follow a stored row. Ask for each stored row once, in order, with a <paramref name="next"/> that starts at 0.</summary>
    public RepeatedRows RepeatsOf(int row, ref int next) => next < _repeats?.Count && _repeats[next].Row == row ? _repeats[next++] : default;

    public void Clear()
    {
        ReusedLists.Clear(Times);
        ReusedLists.Clear(Values);
        _repeats?.Clear();
        _repeatedCount = 0;
    }
}
