using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>
/// Reads a time series of RedisTimeSeries's formats 2 to 9. It decodes every chunk once, and derives from the samples whatever the file repeats about them.
/// </summary>
internal sealed unsafe class SeriesLoader(RdbModuleFieldBuffer fields, NativeHeap heap)
{
    // The first versions of the format that have a field.
    public const int ChunksVersion = 2;
    private const int PolicyVersion = 3;
    private const int OverflowVersion = 4;
    private const int AlignmentVersion = 6;
    private const int NoResetFlagVersion = 7;
    private const int IgnoreVersion = 8;
    private const int ValidFlagVersion = 9;

    /// <summary>Redis lets a chunk outgrow its setting when it inserts samples.</summary>
    private const int StoredChunkBytesMax = 16 * SeriesSettings.ChunkBytesMax;

    /// <exception cref="InvalidDataException">The fields are not a time series.</exception>
    public static void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var header = default(SeriesHeader);
        try
        {
            new SeriesLoader(fields, database.Contents.Heap).Read(ref header);
            SeriesEditor.Store(database, key, &header);
        }
        catch (Exception e) when (e is InvalidDataException || (e is OutOfMemoryException && !database.Find(key).Exists))
        {
            header.Free(database.Contents.Heap);
            throw;
        }
    }

    private static void Require(bool condition, string defect)
    {
        if (!condition)
        {
            throw new InvalidDataException($"a time series has {defect}");
        }
    }

    private static long CountOf(double number)
    {
        Require(number is >= 0 and <= long.MaxValue / 2 && double.IsInteger(number), "a rule with an impossible count");
        return (long)number;
    }

    private void Read(ref SeriesHeader header)
    {
        fields.TakeString();
        var (retention, chunkBytes, options) = (Take(), Take(int.MaxValue), fields.TakeNumber());
        _ = (fields.TakeNumber(), fields.TakeDouble(), fields.TakeNumber());
        var policy = (DuplicatePolicy)(fields.Version >= PolicyVersion ? Take((long)DuplicatePolicy.Sum) : 0);
        if (Take(1) == 1)
        {
            header.Source.Replace(heap, fields.TakeString());
        }

        var (ignoredMs, ignoredDifference) = fields.Version >= IgnoreVersion ? (Take(), fields.TakeDouble()) : (0, 0);
        Require(ignoredDifference >= 0, "a negative IGNORE");

        // Older versions allowed any size.
        var size = (int)Math.Clamp(chunkBytes & ~7, SeriesSettings.ChunkBytesMin, SeriesSettings.ChunkBytesMax);
        header.Settings = new SeriesSettings(retention, ignoredMs, ignoredDifference, size, (options & SeriesSaver.PlainOption) != 0, policy);
        header.SetLabels(heap, ReadLabels());
        for (var rules = Take(); rules > 0; rules--)
        {
            header.AddRule(heap, fields.TakeString(), ReadRule());
        }

        for (var chunks = Take(); chunks > 0; chunks--)
        {
            ReadChunk(ref header.Chunks, header.Settings.IsPlain);
        }

        Require(fields.IsEmpty, "more fields than its format");
    }

    private ReadOnlySpan<byte> ReadLabels()
    {
        var labels = new ArrayBufferWriter<byte>();
        for (var texts = 2 * Take(int.MaxValue); texts > 0; texts--)
        {
            var text = fields.TakeString();
            Require(text.Length <= LabelSet.BytesMax - labels.WrittenCount - sizeof(int), "more than 16 MB of labels");
            labels.Advance(LabelSet.Write(text, labels.GetSpan(LabelSet.SizeOf(text))));
        }

        return labels.WrittenSpan;
    }

    private CompactionRule ReadRule()
    {
        var grid = new BucketGrid(Take(), fields.Version >= AlignmentVersion ? Take() : 0);
        var (aggregator, open) = ((Aggregator)Take((long)Aggregator.CountAll), (long)fields.TakeNumber());
        Require(grid.DurationMs > 0 && aggregator != Aggregator.None && open >= CompactionRule.NoBucket, "a rule outside the limits");
        var hasSamples = (fields.Version < ValidFlagVersion || fields.TakeNumber() != 0) && open >= 0;
        var state = ReadState(aggregator);
        return new CompactionRule
        {
            Grid = grid,
            Aggregator = aggregator,
            OpenBucket = open < 0 ? open : grid.StartOf(open),
            State = hasSamples && state.Count > 0 ? state : new BucketState(state.HasPredecessor ? state.Previous : null),
        };
    }

    private BucketState ReadState(Aggregator aggregator)
    {
        var state = new BucketState { Count = 1, Value = fields.TakeDouble() };
        switch (aggregator)
        {
            case Aggregator.Min or Aggregator.Max or Aggregator.Range:
                (state.Max, state.Min) = (state.Value, fields.TakeDouble());
                state.Count = TakeFlagIf(fields.Version < AlignmentVersion) ? 0 : 1;
                break;
            case Aggregator.Sum or Aggregator.Last or Aggregator.Count or Aggregator.CountNaN or Aggregator.CountAll:
                TakeFlagIf(fields.Version is >= PolicyVersion and < NoResetFlagVersion);
                state.Count = aggregator is Aggregator.Sum or Aggregator.Last ? 1 : CountOf(state.Value);
                break;
            case Aggregator.First:
                state.Count = TakeFlagIf(fields.Version >= PolicyVersion) ? 0 : 1;
                break;
            case Aggregator.Average:
                (state.Count, state.IsAverage) = (CountOf(fields.TakeDouble()), TakeFlagIf(fields.Version >= OverflowVersion));
                break;
            case Aggregator.TimeWeightedAverage:
                state.Previous = new Sample((long)fields.TakeNumber(), fields.TakeDouble());
                (_, _, state.AreaStart, _) = (fields.TakeNumber(), fields.TakeNumber(), (long)fields.TakeNumber(), fields.TakeNumber());
                (state.HasPredecessor, state.Count, _) = (fields.TakeNumber() == 0, Take(long.MaxValue / 2), fields.TakeNumber());
                break;
            default:
                (state.Squares, state.Count) = (fields.TakeDouble(), Take(long.MaxValue / 2));
                break;
        }

        return state;
    }

    private void ReadChunk(ref ChunkList chunks, bool isPlain)
    {
        var chunk = SampleChunk.Empty(0, isPlain);
        if (isPlain)
        {
            (_, chunk.Count, chunk.Size) = (fields.TakeNumber(), (int)Take(StoredChunkBytesMax / 16), (int)Take(StoredChunkBytesMax));
            chunk.Bits = chunk.Count * SampleChunk.PlainSampleBits;
        }
        else
        {
            (chunk.Size, chunk.Count, chunk.Bits) = ((int)Take(StoredChunkBytesMax), (int)Take(int.MaxValue), (int)Take(8 * StoredChunkBytesMax));
            (chunk.FirstValueBits, chunk.FirstTime) = (fields.TakeNumber(), Take());
            _ = (fields.TakeNumber(), fields.TakeNumber(), fields.TakeNumber(), fields.TakeNumber(), fields.TakeNumber());
        }

        var data = fields.TakeString();
        Require(data.Length == chunk.Size && chunk.Bits <= 8 * chunk.Size, "a chunk of another size than it states");
        if (chunk.Count == 0)
        {
            return;
        }

        chunks.Reserve(heap, 1);
        chunk.Data = NativeBytes.Of(heap, data[..((chunk.Bits + 7) / 8)], SampleChunk.BytesOf(chunk.Bits));
        var previous = chunks.Count == 0 ? -1 : chunks.All[^1].LastTime;
        chunks.Add(chunk);
        Verify(ref chunks.All[^1], previous);
    }

    private static void Verify(ref SampleChunk chunk, long previous)
    {
        var (reader, bits) = (new ChunkReader(chunk), chunk.Bits);
        for (var index = 0; reader.MoveNext(); index++)
        {
            Require(reader.Current.Time > previous, "samples that are not in order");
            previous = reader.Current.Time;
            chunk.FirstTime = index == 0 ? previous : chunk.FirstTime;
        }

        reader.CopyEndTo(ref chunk);
        Require(chunk.Bits == bits, "a chunk with more bits than samples");

        // Redis leaves the beginning of a sample that did not fit.
        if (bits % 8 != 0)
        {
            chunk.Data.Span[bits / 8] &= (byte)((1 << (bits % 8)) - 1);
        }
    }

    private bool TakeFlagIf(bool isPresent) => isPresent && fields.TakeNumber() != 0;

    private long Take(long max = long.MaxValue)
    {
        var number = fields.TakeNumber();
        Require(number <= (ulong)max, "a number outside the limits");
        return (long)number;
    }
}
