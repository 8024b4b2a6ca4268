using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>Reads, edits and creates a cuckoo filter in a database.</summary>
public static class CuckooValueAccessor
{
    /// <summary>Opens an entry's cuckoo filter for reading. The entry may come from the database or a snapshot.</summary>
    public static CuckooView ReadCuckoo(this KeyValueEntry entry) => new(entry.Block);

    /// <summary>Opens an entry's cuckoo filter for editing.</summary>
    public static CuckooEditor EditCuckoo(this Database database, KeyValueEntry entry) => new(database.LocationOf(entry));

    /// <summary>
    /// Adds a new key with an empty cuckoo filter that the given header describes. The header must be one that <see cref="CuckooScanDumpHeader.Measure"/>
    /// accepts.
    /// </summary>
    public static CuckooEditor CreateCuckoo(this Database database, ReadOnlySpan<byte> key, CuckooScanDumpHeader header)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(header.Measure());
        var heap = database.Contents.Heap;
        var root = new CuckooFilterHeader(header);
        try
        {
            for (var buckets = header.Buckets; (ulong)root.Chain.Count < header.LayerCount; buckets *= header.Expansion)
            {
                root.Chain.Append(heap, (int)buckets * header.BucketSize, new CuckooBuckets((uint)buckets, header.BucketSize));
            }

            return new CuckooEditor(
                database.Create(key, ModuleTypes.Cuckoo, ValueLayout.Structured, MemoryMarshal.AsBytes(new ReadOnlySpan<CuckooFilterHeader>(in root))));
        }
        catch
        {
            root.Chain.Free(heap);
            throw;
        }
    }
}
