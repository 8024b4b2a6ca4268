using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>What became of a sample that was written to a series.</summary>
internal enum PutOutcome
{
    Appended,

    /// <summary>The sample was inserted before the newest one, or combined with the sample at its time.</summary>
    Merged,

    /// <summary>The duplicate policy refuses the sample.</summary>
    Refused,
}

/// <summary>Changes one time series, without regard to its rules. It stays valid while other keys change, but not beyond the running command.</summary>
internal readonly unsafe struct SeriesEditor
{
    private readonly DatabaseContents _contents;
    private readonly KeyValueMemoryBlock _entry;
    private readonly SeriesHeader* _header;

    public SeriesEditor(Database database, KeyValueEntry entry)
    {
        database.LocationOf(entry).BeginPartialChange()?.SaveRules(SeriesHeader.Of(entry.Block));
        _entry = entry.Block;
        _contents = database.Contents;
        _header = SeriesHeader.Of(entry.Block);
        View = new SeriesView(entry);
    }

    public SeriesView View { get; }

    public Span<CompactionRule> Rules => _header->Rules;

    private UndoLog? Undo => _contents.Undo?.BeforePartialChange(_contents, _entry, isLarge: true);

    private NativeHeap Heap => _contents.Heap;

    private ref ChunkList Chunks => ref _header->Chunks;

    /// <summary>Adds a key with an empty series.</summary>
    public static KeyValueEntry Create(Database database, ReadOnlySpan<byte> key, in SeriesSettings settings, LabelSet labels)
    {
        var heap = database.Contents.Heap;
        var header = new SeriesHeader { Settings = settings };
        try
        {
            header.SetLabels(heap, labels.Bytes);
            return Store(database, key, &header);
        }
        catch (OutOfMemoryException) when (!database.Find(key).Exists)
        {
            header.Free(heap);
            throw;
        }
    }

    /// <summary>Adds a key that takes over the blocks of a header.</summary>
    public static KeyValueEntry Store(Database database, ReadOnlySpan<byte> key, SeriesHeader* header)
    {
        // Snapshots identify a series by its table of chunks, so an empty one needs a table too.
        header->Chunks.Reserve(database.Contents.Heap, header->Chunks.Count == 0 ? 1 : 0);
        return database.Create(key, ModuleTypes.TimeSeries, ValueLayout.Structured, new ReadOnlySpan<byte>(header, sizeof(SeriesHeader))).Entry;
    }

    public void SetSettings(in SeriesSettings settings)
    {
        Undo?.SaveSettings(_header);
        _header->Settings = settings;
    }

    public void SetLabels(LabelSet labels)
    {
        Undo?.SaveLabels(_header);
        var index = _contents.IndexOf<LabelIndex>();
        index.Remove(View);
        try
        {
            _header->SetLabels(Heap, labels.Bytes);
        }
        finally
        {
            index.Add(View);
        }
    }

    public void SetSource(ReadOnlySpan<byte> key) => EditRules()->Source.Replace(Heap, key);

    public void ClearSource() => EditRules()->Source.Free(Heap);

    public void AddRule(ReadOnlySpan<byte> destination, Aggregator aggregator, BucketGrid grid) =>
        EditRules()->AddRule(Heap, destination, new CompactionRule { Aggregator = aggregator, Grid = grid, OpenBucket = CompactionRule.NoBucket });

    public void RemoveRule(int index) => EditRules()->RemoveRule(Heap, index);

    public void RedirectRule(int index, ReadOnlySpan<byte> destination) => EditRules()->Rules[index].Destination.Replace(Heap, destination);

    public PutOutcome Put(Sample sample, DuplicatePolicy policy)
    {
        Undo?.SaveChunks(Chunks, sample.Time, sample.Time);
        var last = View.Last;
        if (View.IsEmpty || sample.Time > last.Time)
        {
            if (Chunks.Append(Heap, sample, View.Settings))
            {
                Undo?.SaveChunks(Chunks, long.MinValue, View.VisibleFrom);
                Chunks.Remove(Heap, 0, Chunks.IndexOf(View.VisibleFrom));
            }

            return PutOutcome.Appended;
        }

        // A replica gets each bucket of a rule twice, which must not cost the decoding of a chunk.
        var repeatsLast = sample.Time == last.Time && policy == DuplicatePolicy.Last
            && BitConverter.DoubleToUInt64Bits(sample.Value) == BitConverter.DoubleToUInt64Bits(last.Value);
        return repeatsLast || TryMerge(sample, policy) ? PutOutcome.Merged : PutOutcome.Refused;
    }

    /// <summary>Removes the samples between two times, which are both included. Returns their number.</summary>
    public long Remove(long from, long to)
    {
        Undo?.SaveChunks(Chunks, from, to);
        var (before, first) = (Chunks.SampleCount, Chunks.IndexOf(from));
        if (first < Chunks.Count && Chunks.All[first].FirstTime < from)
        {
            RemoveFromChunk(first, from, to);
            first = Chunks.IndexOf(from);
        }

        var end = first;
        while (end < Chunks.Count && Chunks.All[end].LastTime <= to)
        {
            end++;
        }

        Chunks.Remove(Heap, first, end - first);
        if (first < Chunks.Count && Chunks.All[first].FirstTime <= to)
        {
            RemoveFromChunk(first, from, to);
        }

        return before - Chunks.SampleCount;
    }

    private static double? Combine(double old, double value, DuplicatePolicy policy) => policy switch
    {
        DuplicatePolicy.Last => value,
        DuplicatePolicy.First => old,
        _ when double.IsNaN(old) || double.IsNaN(value) => null,
        DuplicatePolicy.Min => Math.Min(old, value),
        DuplicatePolicy.Max => Math.Max(old, value),
        DuplicatePolicy.Sum => old + value,
        _ => null,
    };

    private SeriesHeader* EditRules()
    {
        _contents.Undo?.BeforeChange(_contents, _entry);
        return _header;
    }

    private bool TryMerge(Sample sample, DuplicatePolicy policy)
    {
        var index = Chunks.IndexOf(sample.Time);
        using var room = new PooledBuffer<Sample>(Chunks.All[index].Count + 1);
        var samples = room.Span;
        var (count, isPlaced) = (0, false);
        for (var reader = new ChunkReader(Chunks.All[index]); reader.MoveNext();)
        {
            var next = reader.Current;
            if (next.Time == sample.Time)
            {
                if (Combine(next.Value, sample.Value, policy) is not { } value)
                {
                    return false;
                }

                next = next with { Value = value };
            }
            else if (next.Time > sample.Time && !isPlaced)
            {
                samples[count++] = sample;
            }

            isPlaced = next.Time >= sample.Time;
            samples[count++] = next;
        }

        Chunks.Rewrite(Heap, index, samples[..count]);
        return true;
    }

    private void RemoveFromChunk(int index, long from, long to)
    {
        using var room = new PooledBuffer<Sample>(Chunks.All[index].Count);
        var kept = room.Span;
        var count = 0;
        for (var reader = new ChunkReader(Chunks.All[index]); reader.MoveNext();)
        {
            if (reader.Current.Time < from || reader.Current.Time > to)
            {
                kept[count++] = reader.Current;
            }
        }

        if (count < kept.Length)
        {
            Chunks.Rewrite(Heap, index, kept[..count]);
        }
    }
}
