using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Modules.Filters;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes Bloom and cuckoo filters, as LOADCHUNK headers and as RESTORE payloads. An accepted filter must accept a chunk and new items, find those items, and
/// survive DUMP and RESTORE unchanged.
/// </summary>
internal sealed class BloomAndCuckooFuzzTarget : IFuzzTarget
{
    public const string TargetName = "filter";

    // The size limit in bytes of a fuzzed Bloom or cuckoo filter. In a real server, maxmemory limits the size.
    private const long BytesMax = 64 * 1024;
    private const int Items = 40;
    private const int PayloadLengthMin = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["\0\0\0\0\0\0\0\0", "\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF", "\x02\0", "\x02\x81\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF", "\0\0\0\0\0\0\xF8\x7F",
            "\x01\0\0\0\0\0\0\0"];

    private static ReadOnlySpan<byte> Key => "key"u8;

    private Database Database => _store[0];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        byte[] input = new byte[BloomValueAccessor.NewHeaderLength];
        if (random.Next(2) == 0)
        {
            BloomValueAccessor.WriteNewHeader(input, random.Next(1, 100), Math.Pow(0.5, random.Next(2, 30)), random.Next(1, 4), isScaling: random.Next(4) > 0);
        }
        else
        {
            input = MemoryMarshal.AsBytes([CuckooScanDumpHeader.For(random.Next(8, 100), random.Next(1, 5), random.Next(1, 30), random.Next(4))]).ToArray();
        }

        if (random.Next(2) == 0 && TryCreate(input))
        {
            Use(Database.Find(Key));
            input = DumpPayload.Create(Database.Find(Key), compress: false).ToArray();
            Database.Remove(Key);
        }

        return input;
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (!TryCreate(input) && (input.Length < PayloadLengthMin || !DumpPayload.TryLoad(input, Database, Key)))
        {
            return;
        }

        try
        {
            Use(Database.Find(Key));
            string digest = DataDigest.OfValue(Database.Find(Key));
            byte[] payload = DumpPayload.Create(Database.Find(Key), compress: true).ToArray();
            Database.Remove(Key);
            if (!DumpPayload.TryLoad(payload, Database, Key) || DataDigest.OfValue(Database.Find(Key)) != digest)
            {
                throw new FuzzFindingException("a filter that was accepted and used is not restored from its dump");
            }
        }
        finally
        {
            Database.Remove(Key);
            while (_store.ReclaimCount > 0)
            {
                _store.ReclaimSome(1_000_000);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    private static void UseBloom(BloomEditor filter)
    {
        for (int number = 0; number < Items; number++)
        {
            byte[] item = BitConverter.GetBytes(number);
            if (filter.Add(item) == FilterInsertResult.NeedsLayer && filter.NextLayerBytes is > 0 and <= BytesMax)
            {
                filter.Grow();
            }

            Expect(filter.Add(item) is FilterInsertResult.Full or FilterInsertResult.NeedsLayer || filter.View.Contains(item));
        }
    }

    private static void UseCuckoo(CuckooEditor filter)
    {
        List<byte[]> added = [];
        for (int number = 0; number < Items; number++)
        {
            byte[] item = BitConverter.GetBytes(number);
            FilterInsertResult outcome = filter.Add(item, onlyIfAbsent: false);
            if (outcome == FilterInsertResult.Added)
            {
                added.Add(item);
            }
            else if (outcome == FilterInsertResult.NeedsLayer && filter.NextLayerBytes is > 0 and <= BytesMax)
            {
                filter.Grow();
            }
        }

        filter.Compact(allLayers: true);
        foreach (byte[] item in added)
        {
            Expect(filter.View.Contains(item));
        }

        foreach (byte[] item in added.Take(Items / 4))
        {
            filter.Delete(item);
        }
    }

    private static void Expect(bool isFound)
    {
        if (!isFound)
        {
            throw new FuzzFindingException("a filter misses an item that it has taken");
        }
    }

    /// <summary>
    /// Creates a Bloom or cuckoo filter with the fuzz input as its header, then overwrites the filter's last byte. Returns false if the header is rejected.
    /// </summary>
    private bool TryCreate(byte[] input)
    {
        if (BloomValueAccessor.Measure(input) is > 0 and <= BytesMax and var bits)
        {
            Database.CreateBloom(Key, input).Overwrite(bits - 1, input.AsSpan(0, 1));
        }
        else if (input.Length == CuckooScanDumpHeader.Length && MemoryMarshal.Read<CuckooScanDumpHeader>(input) is var header
            && header.Measure() is > 0 and <= BytesMax and var slots)
        {
            Database.CreateCuckoo(Key, header).Overwrite(slots - 1, input.AsSpan(0, 1));
        }

        return Database.Find(Key).Exists;
    }

    private void Use(KeyValueEntry entry)
    {
        if (entry.Type == ModuleTypes.Bloom)
        {
            UseBloom(Database.EditBloom(entry));
        }
        else if (entry.Type == ModuleTypes.Cuckoo)
        {
            UseCuckoo(Database.EditCuckoo(entry));
        }
    }
}
