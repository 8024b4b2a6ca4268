using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.CountMinSketches;
using AkkaKv.Modules.TDigests;
using AkkaKv.Modules.TopK;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RESTORE payloads of count-min sketches, top-k lists and t-digests. Each is refused without side effects, or gives a usable value that stays
/// byte-identical to a restored copy under the same changes.
/// </summary>
internal sealed class SketchFuzzTarget : IFuzzTarget
{
    public const string TargetName = "sketch";

    private const int FooterSize = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["\x02\0", "\x02\x01", "\x05\x01\0", "\xFF\xFF\xFF\xFF", "\xF0\x7F", "\xF8\x7F", "\xEF\x7F", "\xEF\xFF", "\xF0\x3F", "\x30\x43"];

    private Database Database => _store[0];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        Database.Remove("key"u8);
        switch (random.Next(3))
        {
            case 0:
                CountMinEditor.Create(Database, "key"u8, random.Next(1, 6), random.Next(1, 4));
                break;
            case 1:
                TopKEditor.Create(Database, "key"u8, random.Next(1, 6), random.Next(1, 4), random.Next(1, 3), decay: 0.9);
                break;
            default:
                TDigestEditor.Create(Database, "key"u8, random.Next(1, 30));
                break;
        }

        for (int changes = random.Next(12); changes > 0; changes--)
        {
            Change("key"u8, (byte)random.Next(256));
        }

        return Dump("key"u8);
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

        if (Database.Find("key"u8).Type is not (ModuleTypes.CountMin or ModuleTypes.TopK or ModuleTypes.TDigest))
        {
            return;
        }

        for (byte round = 0; round < 3; round++)
        {
            Database.Remove("copy"u8);
            Require(DumpPayload.TryLoad(Dump("key"u8), Database, "copy"u8), "what was restored, changed and dumped is refused");
            Change("key"u8, round);
            Change("copy"u8, round);
            Require(Dump("key"u8).AsSpan().SequenceEqual(Dump("copy"u8)), "the same change makes a value and its copy differ");
        }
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

    private static void Read(TDigestView digest)
    {
        for (int step = 0; step <= 16 && digest.Observations > 0; step++)
        {
            double value = digest.Quantile(step / 16.0);
            Require(value >= digest.Min && value <= digest.Max, "a quantile lies outside the observations");
            Require(digest.FractionBelow(value) is >= 0 and <= 1, "a fraction lies outside 0 to 1");
        }

        digest.TrimmedMean(0.1, 0.9);
    }

    private byte[] Dump(ReadOnlySpan<byte> key) => DumpPayload.Create(Database.Find(key), compress: false).ToArray();

    private void Change(ReadOnlySpan<byte> key, byte number)
    {
        KeyValueEntry entry = Database.Find(key);
        ReadOnlySpan<byte> item = [number, number, number];
        if (entry.Type == ModuleTypes.CountMin)
        {
            var sketch = new CountMinEditor(Database, entry);
            sketch.TryMerge([new SketchMergeSource(entry, 2)]);
            Require(sketch.Add(item, number) == new CountMinView(entry).Estimate(item), "an increment and a query disagree");
        }
        else if (entry.Type == ModuleTypes.TopK)
        {
            var list = new TopKView(entry);
            list.Estimate(item);
            foreach (long position in list.Rank(new long[list.K]))
            {
                list.Contains(list.ItemAt((int)position));
            }

            new TopKEditor(Database, entry).Add(item[..(number % 4)], 1 + (number * 300u), out _);
        }
        else
        {
            Read(new TDigestView(entry));
            if (new TDigestView(entry).Observations < TDigestView.ObservationsMax - 1)
            {
                new TDigestEditor(Database, entry).Add([number, -0.5 * number]);
            }

            entry = Database.Find(key);
            if (number % 2 == 1)
            {
                TDigestEditor.Merge(Database, key, new TDigestView(entry).Compression, [entry, entry]);
            }
        }
    }
}
