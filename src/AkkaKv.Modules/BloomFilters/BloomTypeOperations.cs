using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>Implements the per-type operations, such as saving and loading, for Bloom filters.</summary>
internal sealed class BloomTypeOperations() : FilterTypeOperations<BloomLayerBitAccessor>("MBbloom--", version: 4), IPartialUndoOperations
{
    // The versions of RedisBloom's RDB encoding in which each saved field of a Bloom filter first appeared.
    private const int VersionWithBits = 1;
    private const int VersionWithOptions = 2;
    private const int VersionWithExpansion = 4;

    public override DataType Type => ModuleTypes.Bloom;

    protected override ReadOnlySpan<byte> LoadCommand => "BF.LOADCHUNK"u8;

    public override void Load(Database database, ReadOnlySpan<byte> key, RdbModuleFieldBuffer fields)
    {
        var header = new BloomScanDumpHeader
        {
            Items = fields.TakeNumber(),
            LayerCount = (uint)TakeAtMost(fields, BloomAndCuckooLimits.LayersMax),
            Options = fields.Version >= VersionWithOptions ? (BloomOptions)TakeAtMost(fields, uint.MaxValue) : BloomOptions.None,
            Expansion = fields.Version >= VersionWithExpansion ? (uint)TakeAtMost(fields, uint.MaxValue) : 2,
        };
        var heap = database.Contents.Heap;
        var root = new BloomFilterHeader { Items = header.Items, Options = header.Options, Expansion = header.Expansion };
        var layers = new BloomLayer[header.LayerCount];
        try
        {
            foreach (ref var layer in layers.AsSpan())
            {
                var data = TakeLayer(fields, out layer);
                if (!BloomAndCuckooLimits.AllowsLayer(root.Chain.Count, root.Chain.DataBytes, layer.Bytes) || !layer.IsConsistent)
                {
                    throw new InvalidDataException("a sub-filter is too large or does not fit its description");
                }

                root.Chain.Append(heap, data, new BloomLayerBitAccessor(layer));
            }

            if (header.Measure(layers) < 0)
            {
                throw new InvalidDataException("the filter's options or counts are impossible");
            }

            database.Create(key, Type, ValueLayout.Structured, MemoryMarshal.AsBytes(new ReadOnlySpan<BloomFilterHeader>(in root)));
        }
        catch
        {
            root.Chain.Free(heap);
            throw;
        }
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => BloomUndo.Apply(entry, record);

    protected override bool SaveUpToLayer(KeyValueEntry entry, int index, ModuleFieldWriter fields)
    {
        var filter = entry.ReadBloom();
        if (index == 0)
        {
            fields.Number((ulong)filter.Items);
            fields.Number((ulong)filter.LayerCount);
            fields.Number((ulong)filter.Options);
            fields.Number((ulong)filter.Expansion);
        }
        else
        {
            fields.Number(filter.LayerAt(index - 1).Items);
        }

        if (index == filter.LayerCount)
        {
            return false;
        }

        var layer = filter.LayerAt(index);
        fields.Number(layer.Capacity);
        fields.Double(layer.ErrorRate);
        fields.Number(layer.Hashes);
        fields.Double(layer.BitsPerItem);
        fields.Number(layer.Bits);
        fields.Number(layer.Log2Bits);
        return true;
    }

    protected override byte[] HeaderOf(KeyValueEntry entry)
    {
        var header = new byte[entry.ReadBloom().HeaderLength];
        entry.ReadBloom().WriteHeader(header);
        return header;
    }

    private static ReadOnlySpan<byte> TakeLayer(RdbModuleFieldBuffer fields, out BloomLayer layer)
    {
        layer = new BloomLayer
        {
            Capacity = fields.TakeNumber(),
            ErrorRate = fields.TakeDouble(),
            Hashes = (uint)TakeAtMost(fields, uint.MaxValue),
            BitsPerItem = fields.TakeDouble(),
        };
        if (fields.Version >= VersionWithBits)
        {
            layer.Bits = fields.TakeNumber();
            layer.Log2Bits = (byte)TakeAtMost(fields, byte.MaxValue);
        }
        else
        {
            layer.Bits = (ulong)(layer.Capacity * layer.BitsPerItem);
        }

        var data = fields.TakeString();
        layer.Bytes = (ulong)data.Length;
        layer.Items = fields.TakeNumber();
        return data;
    }
}
