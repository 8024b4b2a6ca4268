using AkkaKv.Keyspace;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>Reads a time series. It stays valid while other keys change, but not beyond the running command.</summary>
internal readonly unsafe struct SeriesView(KeyValueEntry entry)
{
    private readonly SeriesHeader* _header = SeriesHeader.Of(entry.Block);

    public ReadOnlySpan<byte> Key => entry.Key;

    public ref readonly SeriesSettings Settings => ref _header->Settings;

    public ref readonly ChunkList Chunks => ref _header->Chunks;

    public LabelSet Labels => new(_header->Labels.Span);

    /// <summary>The stored rules. A rule is in force only while its destination names this series as its <see cref="Source"/>.</summary>
    public ReadOnlySpan<CompactionRule> Rules => _header->Rules;

    public bool HasSource => _header->Source.Exists;

    public ReadOnlySpan<byte> Source => _header->Source.Span;

    public bool IsEmpty => Chunks.Count == 0;

    /// <summary>The newest sample; zeros if there is none.</summary>
    public Sample Last => IsEmpty ? default : Chunks.All[^1].Last;

    /// <summary>The time before which retention hides samples. They stay in memory until their whole chunk can be dropped.</summary>
    public long VisibleFrom => Settings.RetentionMs == 0 ? 0 : Math.Max(0, Last.Time - Settings.RetentionMs);

    /// <summary>The time of the oldest visible sample; 0 if there is none.</summary>
    public long FirstTime
    {
        get
        {
            var samples = Read(VisibleFrom, long.MaxValue);
            return samples.MoveNext() ? samples.Current.Time : 0;
        }
    }

    /// <summary>The stored samples between two times, which are both included.</summary>
    public SampleReader Read(long from, long to) => new(&_header->Chunks, from, to);

    /// <summary>The stored value at a time, if there is one.</summary>
    public double? ValueAt(long time)
    {
        if (IsEmpty || time >= Last.Time)
        {
            return !IsEmpty && time == Last.Time ? Last.Value : null;
        }

        var samples = Read(time, time);
        return samples.MoveNext() ? samples.Current.Value : null;
    }

    public long CountVisible()
    {
        var (from, count) = (VisibleFrom, Chunks.SampleCount);
        var index = Chunks.IndexOf(from);
        foreach (ref var chunk in Chunks.All[..index])
        {
            count -= chunk.Count;
        }

        for (var hidden = Read(IsEmpty ? 0 : Chunks.All[index].FirstTime, from - 1); hidden.MoveNext();)
        {
            count--;
        }

        return count;
    }

    /// <summary>The index of the rule with a destination, or -1.</summary>
    public int IndexOfRule(ReadOnlySpan<byte> destination)
    {
        for (var index = 0; index < Rules.Length; index++)
        {
            if (destination.SequenceEqual(Rules[index].Destination.Span))
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>The first visible sample after a time that is not NaN.</summary>
    public Sample? NumberAfter(long time)
    {
        foreach (var sample in Read(Math.Max(time, VisibleFrom), long.MaxValue))
        {
            if (sample.Time > time && !double.IsNaN(sample.Value))
            {
                return sample;
            }
        }

        return null;
    }

    /// <summary>The last visible sample before a time that is not NaN.</summary>
    public Sample? NumberBefore(long time)
    {
        Sample? found = null;
        for (var index = Math.Min(Chunks.IndexOf(time), Chunks.Count - 1); index >= 0 && found is null; index--)
        {
            ref var chunk = ref Chunks.All[index];
            foreach (var sample in Read(Math.Max(chunk.FirstTime, VisibleFrom), Math.Min(chunk.LastTime, time - 1)))
            {
                found = double.IsNaN(sample.Value) ? found : sample;
            }
        }

        return found;
    }
}

/// <summary>Enumerates the samples in a range of time. It decodes only the chunks that overlap the range.</summary>
internal unsafe struct SampleReader(ChunkList* chunks, long from, long to)
{
    private long _from = from;
    private int _nextChunk = chunks->IndexOf(from);
    private ChunkReader _chunk;

    public readonly Sample Current => _chunk.Current;

    public readonly SampleReader GetEnumerator() => this;

    public bool MoveNext()
    {
        while (true)
        {
            while (_chunk.MoveNext())
            {
                if (_chunk.Current.Time >= _from)
                {
                    return _chunk.Current.Time <= to;
                }
            }

            if (_nextChunk == chunks->Count || _from > to || chunks->All[_nextChunk].FirstTime > to)
            {
                return false;
            }

            _chunk = new ChunkReader(chunks->All[_nextChunk++]);
        }
    }

    /// <summary>Makes the next step pass over the samples before a later time.</summary>
    public void SkipTo(long time)
    {
        _from = time;
        if (chunks->IndexOf(time) is var index && index >= _nextChunk)
        {
            (_nextChunk, _chunk) = (index, default);
        }
    }
}
