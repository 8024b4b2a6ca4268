using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RESTORE payloads of vector sets. A payload must either be rejected without side effects, or produce a set that can be searched, changed and emptied.
/// After every change, a dump of that set must be restorable.
/// </summary>
internal sealed class VectorSetFuzzTarget : IFuzzTarget
{
    public const string TargetName = "vectorset";

    private const int FooterSize = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["\x02\0", "\x02\x01", "\x02\x02", "\x02\x10", "\x05\0", "\x02\x80\x01\0\0\x01", "\xFF\xFF\xFF\xFF", "\x80\x7F", "\xC0\x7F"];

    private Database Database => _store[0];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        Database.Remove("key"u8);
        int dimensions = random.Next(1, 5);
        Database.CreateVectorSet(
            "key"u8, new VectorSetParameters(dimensions, (Quantization)random.Next(3), VectorSetParameters.MMin, random.Next(4) == 0 ? dimensions + 1 : 0));
        for (int elements = random.Next(1, 12); elements > 0; elements--)
        {
            Add("key"u8, (byte)random.Next(256));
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

        if (Database.Find("key"u8).Type != ModuleTypes.VectorSet)
        {
            return;
        }

        for (byte round = 0; round < 3; round++)
        {
            Database.Remove("copy"u8);
            Require(DumpPayload.TryLoad(Dump("key"u8), Database, "copy"u8), "what was restored, changed and dumped is refused");
            Change("key"u8, round);
        }

        VectorSetEditor set = Database.EditVectorSet(Database.Find("key"u8));
        while (set.View.Count > 0)
        {
            Require(set.Remove(set.View.ElementAt(0).Name.ToArray()), "an element is not found by its name");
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

    private static float[] VectorOf(VectorSetView set, byte number) =>
        [.. Enumerable.Range(2, set.Shape.Dimensions).Select(index => (number * index % 7) - 3f)];

    private byte[] Dump(ReadOnlySpan<byte> key) => DumpPayload.Create(Database.Find(key), compress: false).ToArray();

    private void Add(ReadOnlySpan<byte> key, byte number)
    {
        VectorSetEditor set = Database.EditVectorSet(Database.Find(key));
        set.Add([number], VectorOf(set.View, number), ef: 8, number % 5 == 0 ? "{}"u8 : default);
    }

    private void Change(ReadOnlySpan<byte> key, byte number)
    {
        VectorSetEditor set = Database.EditVectorSet(Database.Find(key));
        VectorMatches nearest = set.View.Search(VectorOf(set.View, number), ef: 1);
        Require(nearest.Count == 1, "a search finds nothing");
        set.Remove(nearest[0].Name.ToArray());
        Add(key, number);
    }
}
