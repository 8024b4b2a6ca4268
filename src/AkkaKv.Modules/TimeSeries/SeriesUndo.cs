using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>Saves and restores the chunks, settings and labels of a series. A change of its rules copies the whole series.</summary>
internal static unsafe class SeriesUndo
{
    private const byte Rule = 0;
    private const byte Period = 1;
    private const byte Settings = 2;
    private const byte Labels = 3;

    public static void SaveSettings(this UndoLog undo, SeriesHeader* series) => undo.AddPart(Settings, series->Settings);

    public static void SaveLabels(this UndoLog undo, SeriesHeader* series) => undo.AddPart(Labels, state: false, bytes: series->Labels.Span);

    /// <summary>Saves the open buckets of the rules.</summary>
    public static void SaveRules(this UndoLog undo, SeriesHeader* series)
    {
        for (var index = 0; index < series->Rules.Length; index++)
        {
            undo.AddPart(Rule, new SavedRule(index, series->Rules[index].OpenBucket, series->Rules[index].State));
        }
    }

    /// <summary>Saves the chunks that hold the samples between two times, or would get them.</summary>
    public static void SaveChunks(this UndoLog undo, in ChunkList list, long from, long to)
    {
        var chunks = list.All;
        if (chunks.IsEmpty)
        {
            undo.AddPart(Period, new SavedPeriod(long.MinValue, long.MaxValue, Chunk: default));
            return;
        }

        var end = Math.Min(list.IndexOf(to) + 1, chunks.Length);
        for (var index = Math.Min(list.IndexOf(from), chunks.Length - 1); index < end; index++)
        {
            var first = index == 0 ? long.MinValue : chunks[index - 1].LastTime + 1;
            var last = index == chunks.Length - 1 ? long.MaxValue : chunks[index].LastTime;
            undo.AddPartOnce(((ulong)first, (ulong)last), Period, new SavedPeriod(first, last, chunks[index]), chunks[index].Data.Span);
        }
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var series = SeriesHeader.Of(entry.Block);
        switch (record.Operation)
        {
            case Rule:
                var rule = record.State<SavedRule>();
                (series->Rules[rule.Index].OpenBucket, series->Rules[rule.Index].State) = (rule.OpenBucket, rule.State);
                break;
            case Settings:
                series->Settings = record.State<SeriesSettings>();
                break;
            case Labels:
                new SeriesEditor(database, entry).SetLabels(new LabelSet(record.Bytes));
                break;
            default:
                RestorePeriod(ref series->Chunks, database.Contents.Heap, record);
                break;
        }
    }

    private static void RestorePeriod(ref ChunkList chunks, NativeHeap heap, UndoRecord record)
    {
        var saved = record.State<SavedPeriod>();
        var index = chunks.IndexOf(saved.First);
        var end = index;
        while (end < chunks.Count && chunks.All[end].FirstTime <= saved.Last)
        {
            end++;
        }

        chunks.Remove(heap, index, end - index);
        if (saved.Chunk.Count > 0)
        {
            chunks.Reserve(heap, 1);
            chunks.Insert(index, [saved.Chunk with { Data = saved.Chunk.Data.Exists ? NativeBytes.Of(heap, record.Bytes) : default }]);
        }
    }

    private readonly record struct SavedRule(int Index, long OpenBucket, BucketState State);

    /// <summary>A period and its only chunk. Chunks split but never merge, so no later one reaches into the period from outside.</summary>
    private readonly record struct SavedPeriod(long First, long Last, SampleChunk Chunk);
}
