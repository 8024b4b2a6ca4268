using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>Implements the per-type operations, such as saving and loading, for cuckoo filters.</summary>
internal sealed class CuckooTypeOperations() : FilterTypeOperations<CuckooBuckets>("MBbloomCF", version: 4), IPartialUndoOperations
{
    // The first RDB encoding version that saves a cuckoo filter's parameters. Before it, all filters had the same parameters.
    private const int VersionWithParameters = 4;

    public override DataType Type => ModuleTypes.Cuckoo;

    protected override ReadOnlySpan<byte> LoadCommand => "CF.LOADCHUNK"u8;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var hasParameters = fields.Version >= VersionWithParameters;
        var header = new CuckooScanDumpHeader
        {
            LayerCount = fields.TakeNumber(),
            Buckets = fields.TakeNumber(),
            Items = fields.TakeNumber(),
            Deletions = hasParameters ? fields.TakeNumber() : 0,
            BucketSize = (ushort)(hasParameters ? TakeAtMost(fields, ushort.MaxValue) : 2),
            IterationsMax = (ushort)(hasParameters ? TakeAtMost(fields, ushort.MaxValue) : 20),
            Expansion = (ushort)(hasParameters ? TakeAtMost(fields, ushort.MaxValue) : 1),
        };
        if (header.Measure() < 0)
        {
            throw new InvalidDataException("the filter is too large, or its parameters are impossible");
        }

        var heap = database.Contents.Heap;
        var root = new CuckooFilterHeader(header);
        try
        {
            for (var buckets = header.Buckets; (ulong)root.Chain.Count < header.LayerCount; buckets *= header.Expansion)
            {
                var savedBuckets = hasParameters ? fields.TakeNumber() : buckets;
                var data = fields.TakeString();
                if (savedBuckets != buckets || (ulong)data.Length != buckets * header.BucketSize)
                {
                    throw new InvalidDataException("a sub-filter does not have the size that the parameters give it");
                }

                root.Chain.Append(heap, data, new CuckooBuckets((uint)buckets, header.BucketSize));
            }

            database.Create(key, Type, ValueLayout.Structured, MemoryMarshal.AsBytes(new ReadOnlySpan<CuckooFilterHeader>(in root)));
        }
        catch
        {
            root.Chain.Free(heap);
            throw;
        }
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => CuckooUndo.Apply(entry, record);

    protected override bool SaveUpToLayer(KeyValueEntry entry, int index, ModuleFieldWriter fields)
    {
        var filter = entry.ReadCuckoo();
        var header = filter.Header;
        if (index == 0)
        {
            foreach (var number in (ReadOnlySpan<ulong>)[header.LayerCount, header.Buckets, header.Items, header.Deletions, header.BucketSize,
                header.IterationsMax, header.Expansion])
            {
                fields.Number(number);
            }
        }

        if (index == filter.LayerCount)
        {
            return false;
        }

        fields.Number((ulong)(filter.DataOf(index).Length / header.BucketSize));
        return true;
    }

    protected override byte[] HeaderOf(KeyValueEntry entry) => MemoryMarshal.AsBytes([entry.ReadCuckoo().Header]).ToArray();
}
