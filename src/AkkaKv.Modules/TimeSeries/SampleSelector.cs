namespace AkkaKv.Modules.TimeSeries;

/// <summary>Enumerates the samples that pass the filters of a <see cref="RangeQuery"/>, in its direction.</summary>
/// <remarks>Chunks can be decoded only forwards, so a reverse query buffers one chunk at a time.</remarks>
internal sealed class SampleSelector(RangeQuery query)
{
    private readonly List<Sample> _buffer = [];
    private SeriesView _series;
    private SampleReader _reader;
    private Sample? _latest;
    private long _from;
    private int _nextChunk;
    private int _taken;

    public Sample Current { get; private set; }

    /// <summary>Starts on a series. <paramref name="latest"/> is a further sample, later than all stored ones.</summary>
    public void Begin(SeriesView series, Sample? latest)
    {
        (_series, _from, _taken) = (series, Math.Max(query.From, series.VisibleFrom), 0);
        _reader = series.Read(_from, query.To);
        _nextChunk = Math.Min(series.Chunks.IndexOf(query.To), series.Chunks.Count - 1);
        _latest = latest is { Time: var time } && time >= _from && time <= query.To && (query.Times.Count == 0 || query.Times.BinarySearch(time) >= 0)
            ? latest
            : null;
        _buffer.Clear();
        if (query.Times.Count > 0)
        {
            BufferListedTimes();
        }
    }

    public void End() => ReusedLists.Clear(_buffer);

    public bool MoveNext()
    {
        while (query.IsReverse ? TakeLatest() || TakeStored() : TakeStored() || TakeLatest())
        {
            if (query.Values is not var (min, max) || (Current.Value >= min && Current.Value <= max))
            {
                return true;
            }
        }

        return false;
    }

    private bool TakeLatest()
    {
        if (_latest is not { } latest)
        {
            return false;
        }

        (Current, _latest) = (latest, null);
        return true;
    }

    private bool TakeStored()
    {
        if (!query.IsReverse && query.Times.Count == 0)
        {
            var hasNext = _reader.MoveNext();
            Current = _reader.Current;
            return hasNext;
        }

        while (_taken == _buffer.Count)
        {
            if (query.Times.Count > 0 || _nextChunk < 0 || _series.Chunks.All[_nextChunk].LastTime < _from)
            {
                return false;
            }

            BufferChunk(_series.Chunks.All[_nextChunk--]);
        }

        Current = query.IsReverse ? _buffer[^++_taken] : _buffer[_taken++];
        return true;
    }

    private void BufferChunk(in SampleChunk chunk)
    {
        _buffer.Clear();
        _taken = 0;
        foreach (var sample in _series.Read(Math.Max(_from, chunk.FirstTime), Math.Min(query.To, chunk.LastTime)))
        {
            _buffer.Add(sample);
        }
    }

    private void BufferListedTimes()
    {
        var reached = -1L;
        foreach (var time in query.Times)
        {
            if (time > reached && time >= _from)
            {
                _reader.SkipTo(time);
                if (!_reader.MoveNext())
                {
                    return;
                }

                reached = _reader.Current.Time;
            }

            if (time == reached && (_buffer.Count == 0 || _buffer[^1].Time != time))
            {
                _buffer.Add(_reader.Current);
            }
        }
    }
}
