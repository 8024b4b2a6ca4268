using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RESTORE payloads of time series. A payload must either be rejected without side effects, or produce a series that can be queried, changed and
/// emptied, and whose dump restores the same series.
/// </summary>
internal sealed class TimeSeriesFuzzTarget : IFuzzTarget
{
    public const string TargetName = "timeseries";

    private const int FooterSize = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);
    private readonly RangeReader _reader = new();

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["\x02\0", "\x02\x01", "\x02\x0D", "\x02\x30", "\x05\0", "\x02\x81\x7F\xFF\xFF\xFF\xFF\xFF\xFF\xFF", "\xFF\xFF"];

    private Database Database => _store[0];

    private SeriesEditor Series => new(Database, Database.Find("key"u8));

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        Database.Remove("key"u8);
        var settings = new SeriesSettings(random.Next(2) * 500, 0, 0, SeriesSettings.ChunkBytesMin, IsPlain: random.Next(4) == 0, DuplicatePolicy.Last);
        SeriesEditor.Create(Database, "key"u8, settings, new LabelSet("\u0001\0\0\0a\u0001\0\0\0b"u8));
        Series.AddRule("sum"u8, (Aggregator)random.Next(1, 16), new BucketGrid(10, 3));
        for (int samples = random.Next(20); samples > 0; samples--)
        {
            Series.Put(new Sample(random.Next(1000), random.Next(2) == 0 ? 1 : random.NextDouble()), DuplicatePolicy.Last);
        }

        return Dump();
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        Database.Remove("key"u8);
        Database.Remove("copy"u8);
        _store.ReclaimSome(int.MaxValue);
        if (input.Length < FooterSize || !DumpPayload.TryLoad(input, Database, "key"u8))
        {
            Require(Database.Count == 0, "refused, and a key is left");
            return;
        }

        if (Database.Find("key"u8).Type != ModuleTypes.TimeSeries)
        {
            return;
        }

        Require(CountRows(isReverse: false) == Series.View.CountVisible() && CountRows(isReverse: true) == Series.View.CountVisible(), "a range lacks samples");
        Series.Put(new Sample(Series.View.Last.Time / 2, 0.1), DuplicatePolicy.Last);
        Series.Put(new Sample(BucketGrid.Add(Series.View.Last.Time, 3), 0.2), DuplicatePolicy.Last);
        Require(DumpPayload.TryLoad(Dump(), Database, "copy"u8), "what was restored, changed and dumped is refused");
        Require(DataDigest.OfValue(Database.Find("key"u8)) == DataDigest.OfValue(Database.Find("copy"u8)), "a dump restores another series");
        long stored = Series.View.Chunks.SampleCount;
        Require(Series.Remove(0, long.MaxValue) == stored && Series.View.IsEmpty, "a sample cannot be deleted");
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    private static void Require(bool condition, string finding)
    {
        if (!condition)
        {
            throw new FuzzFindingException(finding);
        }
    }

    private byte[] Dump() => DumpPayload.Create(Database.Find("key"u8), compress: false).ToArray();

    private long CountRows(bool isReverse)
    {
        var rows = new SampleRows();
        _reader.Begin(isReverse);
        _reader.Query.Aggregators.AddRange([Aggregator.CountAll, Aggregator.TimeWeightedAverage]);
        _reader.Query.Grid = new BucketGrid(1, 0);
        _reader.Open(Series.View, latest: null);
        for (var hasMore = true; hasMore;)
        {
            hasMore = _reader.ReadBatch(rows);
        }

        return rows.Count;
    }
}
