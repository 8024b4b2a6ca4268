using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>The operations of time series.</summary>
/// <remarks>
/// Unlike Redis's, a DUMP has the rules and the source, so slot moves and restores need no other form. Such a link is harmless under another name, because it
/// is in force only while both ends name each other.
/// </remarks>
internal sealed unsafe class TimeSeriesTypeOperations()
    : ModuleTypeOperations("TSDB-TYPE", version: 9), IFlatStructureOperations, IIndexedValueOperations, IPartialUndoOperations
{
    private const int DigestedSamplesMax = 256;

    public override DataType Type => ModuleTypes.TimeSeries;

    public override int OldestVersion => SeriesLoader.ChunksVersion;

    public override bool IsTimeSeries => true;

    public override bool TryGetLinkedKey(KeyValueEntry entry, int index, out ReadOnlySpan<byte> key)
    {
        var series = new SeriesView(entry);
        key = index < series.Rules.Length ? series.Rules[index].Destination.Span : series.Source;
        return index < series.Rules.Length + (series.HasSource ? 1 : 0);
    }

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields) => SeriesLoader.Load(database, key, fields);

    public void AddToIndex(DatabaseContents contents, KeyValueMemoryBlock entry)
    {
        if (SeriesHeader.Of(entry)->Labels.Exists)
        {
            contents.IndexOf<LabelIndex>().Add(new SeriesView(new KeyValueEntry(entry)));
        }
    }

    public void RemoveFromIndex(DatabaseContents contents, KeyValueMemoryBlock entry)
    {
        if (SeriesHeader.Of(entry)->Labels.Exists)
        {
            contents.IndexOf<LabelIndex>().Remove(new SeriesView(new KeyValueEntry(entry)));
        }
    }

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => SeriesHeader.Of(entry)->FreeSome(heap, ref budget);

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        var target = SeriesHeader.Of(copy);
        *target = default;
        try
        {
            target->CopyFrom(heap, *SeriesHeader.Of(entry));
        }
        catch (OutOfMemoryException)
        {
            target->Free(heap);
            throw;
        }
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) => SeriesHeader.Of(entry)->Chunks.Address;

    public long CostOf(KeyValueMemoryBlock entry) => SeriesHeader.Of(entry)->Cost;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        var header = SeriesHeader.Of(entry);
        if (cursor.Position == 0)
        {
            header->CompactHead(heap);
        }

        var end = Math.Min((int)cursor.Position + CompactionCursor.BlocksPerStep, header->Chunks.Count);
        for (var index = (int)cursor.Position; index < end; index++)
        {
            header->Chunks.All[index].Data.Compact(heap);
        }

        cursor.Advance(end < header->Chunks.Count ? (ulong)end : 0);
        return cursor.Part > 0;
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => SeriesUndo.Apply(database, entry, record);

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        var series = new SeriesView(entry);
        DigestReplicated(entry, ref digest);
        digest.Mix(series.Source);
        foreach (ref readonly var rule in series.Rules)
        {
            var open = rule.State.Result(rule.Aggregator);
            digest.Mix(rule.Destination.Span);
            digest.Mix(MemoryMarshal.AsBytes<long>([rule.Grid.DurationMs, rule.Grid.Alignment, (long)rule.Aggregator, rule.OpenBucket, BitsOf(open)]));
        }
    }

    /// <summary>Leaves out the links, which Redis drops in a RESTORE, and the hidden samples, which depend on the borders of chunks.</summary>
    internal override void DigestReplicated(KeyValueEntry entry, ref ValueDigest digest)
    {
        var series = new SeriesView(entry);
        var (retentionMs, ignoredMs, ignoredDifference, chunkBytes, isPlain, policy) = series.Settings;
        digest.Mix(MemoryMarshal.AsBytes<long>([retentionMs, ignoredMs, BitsOf(ignoredDifference), chunkBytes, isPlain ? 1 : 0, (long)policy]));
        digest.Mix(series.Labels.Bytes);
        Span<long> words = stackalloc long[2 * DigestedSamplesMax];
        var count = 0;
        foreach (var sample in series.Read(series.VisibleFrom, long.MaxValue))
        {
            (words[count], words[count + 1]) = (sample.Time, BitsOf(sample.Value));
            count = (count + 2) % words.Length;
            if (count == 0)
            {
                digest.Mix(MemoryMarshal.AsBytes(words));
            }
        }

        digest.Mix(MemoryMarshal.AsBytes(words[..count]));
    }

    protected override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        for (var chunk = 0; SeriesSaver.SaveSlice(entry, ref chunk, fields);)
        {
            // The call in the loop's condition does the work.
        }
    }

    protected override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        for (var chunk = 0; SeriesSaver.SaveSlice(value.Entry, ref chunk, fields);)
        {
            yield return null;
        }
    }

    /// <summary>The bits of NaN depend on the processor that computed it.</summary>
    private static long BitsOf(double value) => double.IsNaN(value) ? -1 : BitConverter.DoubleToInt64Bits(value);
}
