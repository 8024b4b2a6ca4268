using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>Writes a time series as the fields of RedisTimeSeries's format 9. <see cref="SeriesLoader"/> reads them.</summary>
internal static class SeriesSaver
{
    public const ulong PlainOption = 1;
    public const ulong CompressedOption = 2;

    /// <summary>Saves about one slice, beginning at a chunk. Returns whether more follows.</summary>
    public static bool SaveSlice(KeyValueEntry entry, ref int chunk, ModuleFieldWriter fields)
    {
        var series = new SeriesView(entry);
        if (chunk == 0)
        {
            SaveHead(series, fields);
        }

        if (series.IsEmpty)
        {
            // Redis needs a chunk to append to.
            SaveChunk(SampleChunk.Empty(series.Settings.ChunkBytes, series.Settings.IsPlain), fields);
        }

        for (var bytes = 0; chunk < series.Chunks.Count && bytes < FlatValueSnapshot.SliceBytes; chunk++)
        {
            SaveChunk(series.Chunks.All[chunk], fields);
            bytes += Math.Max(series.Chunks.All[chunk].Size, SeriesSettings.ChunkBytesMin);
        }

        return chunk < series.Chunks.Count;
    }

    private static void SaveHead(SeriesView series, ModuleFieldWriter fields)
    {
        var settings = series.Settings;
        fields.String(series.Key);
        SaveNumbers(fields, settings.RetentionMs, settings.ChunkBytes, (long)(settings.IsPlain ? PlainOption : CompressedOption), series.Last.Time);
        fields.Double(series.Last.Value);
        SaveNumbers(fields, series.Chunks.SampleCount, (long)settings.Duplicates, series.HasSource ? 1 : 0);
        if (series.HasSource)
        {
            fields.String(series.Source);
        }

        SaveNumbers(fields, settings.IgnoredMs);
        fields.Double(settings.IgnoredDifference);
        SaveNumbers(fields, series.Labels.Count);
        for (var labels = series.Labels; labels.MoveNext();)
        {
            fields.String(labels.Name);
            fields.String(labels.Value);
        }

        SaveNumbers(fields, series.Rules.Length);
        foreach (ref readonly var rule in series.Rules)
        {
            fields.String(rule.Destination.Span);
            SaveNumbers(fields, rule.Grid.DurationMs, rule.Grid.Alignment, (long)rule.Aggregator, rule.OpenBucket, rule.State.Count > 0 ? 1 : 0);
            SaveState(rule, fields);
        }

        SaveNumbers(fields, Math.Max(series.Chunks.Count, 1));
    }

    private static void SaveState(in CompactionRule rule, ModuleFieldWriter fields)
    {
        var (state, isEmpty) = (rule.State, rule.State.Count == 0);
        switch (rule.Aggregator)
        {
            case Aggregator.Min or Aggregator.Max or Aggregator.Range:
                fields.Double(isEmpty || rule.Aggregator == Aggregator.Min ? double.MinValue : state.Max);
                fields.Double(isEmpty || rule.Aggregator == Aggregator.Max ? double.MaxValue : state.Min);
                break;
            case Aggregator.Count or Aggregator.CountNaN or Aggregator.CountAll:
                fields.Double(state.Count);
                break;
            case Aggregator.Sum or Aggregator.Last:
                fields.Double(state.Value);
                break;
            case Aggregator.First:
                fields.Double(state.Value);
                SaveNumbers(fields, isEmpty ? 1 : 0);
                break;
            case Aggregator.Average:
                fields.Double(state.Value);
                fields.Double(state.Count);
                SaveNumbers(fields, state.IsAverage ? 1 : 0);
                break;
            case Aggregator.TimeWeightedAverage:
                var start = Math.Max(rule.OpenBucket, 0);
                fields.Double(state.Value);
                SaveNumbers(fields, state.Previous.Time);
                fields.Double(state.Previous.Value);
                SaveNumbers(fields, start, rule.Grid.EndOf(start), state.AreaStart, state.Previous.Time, state.HasPredecessor ? 0 : 1, state.Count, 0);
                break;
            default:
                fields.Double(state.Value);
                fields.Double(state.Squares);
                SaveNumbers(fields, state.Count);
                break;
        }
    }

    private static void SaveChunk(in SampleChunk chunk, ModuleFieldWriter fields)
    {
        if (chunk.IsPlain)
        {
            SaveNumbers(fields, chunk.FirstTime, chunk.Count, chunk.Size);
        }
        else
        {
            SaveNumbers(fields, chunk.Size, chunk.Count, chunk.Bits, (long)chunk.FirstValueBits, chunk.FirstTime, chunk.LastTime, chunk.LastInterval);
            SaveNumbers(fields, (long)chunk.LastValueBits, chunk.Leading, chunk.Trailing);
        }

        // Redis appends to the string that it has read, so that must have the chunk's full size.
        using var room = new PooledBuffer<byte>(chunk.Size);
        room.Span.Clear();
        chunk.Data.Span[..Math.Min(chunk.Data.Length, chunk.Size)].CopyTo(room.Span);
        fields.String(room.Span);
    }

    private static void SaveNumbers(ModuleFieldWriter fields, params ReadOnlySpan<long> numbers)
    {
        foreach (var number in numbers)
        {
            fields.Number((ulong)number);
        }
    }
}
