using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RESTORE payloads of arrays. A payload must either be rejected without side effects, or produce an array whose dump restores the same array, and
/// which can be emptied.
/// </summary>
internal sealed class ArrayFuzzTarget : IFuzzTarget
{
    public const string TargetName = "array";

    private const int FooterSize = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["\x01", "\x02", "\x03", "\x02\0\0\0\0\0\0\xF8\x7F", "\x81\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFE"];

    private Database Database => _store[0];

    private ArrayEditor Edited => new(Database, "key"u8, Database.Find("key"u8));

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        Database.Remove("key"u8);
        for (int elements = random.Next(1, 12); elements > 0; elements--)
        {
            Edited.Set((ulong)random.NextInt64() >> random.Next(64), new byte[random.Next(10)]);
        }

        Edited.Seek((ulong)random.Next(3));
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

        if (Database.Find("key"u8).Type != DataType.Array)
        {
            return;
        }

        Require(DumpPayload.TryLoad(Dump(), Database, "copy"u8), "what was restored and dumped is refused");
        Require(DataDigest.OfValue(Database.Find("key"u8)) == DataDigest.OfValue(Database.Find("copy"u8)), "a dump restores another array");
        long count = Edited.View.Count;
        Require(count > 0 && Edited.Remove(0, ArrayView.IndexMax) == count, "an element cannot be deleted");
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
}
