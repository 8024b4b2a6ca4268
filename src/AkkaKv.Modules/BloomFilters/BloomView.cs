using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>The fixed-size header of a Bloom filter, which points to the filter's layers. It is stored in the same memory block as the filter's key.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct BloomFilterHeader
{
    public FilterLayerChain<BloomLayerBitAccessor> Chain;
    public ulong Items;
    public BloomOptions Options;
    public uint Expansion;
}

/// <summary>Reads a Bloom filter in place. Valid as long as its entry.</summary>
public readonly unsafe struct BloomView
{
    private readonly BloomFilterHeader* _root;

    internal BloomView(KeyValueMemoryBlock entry) => _root = (BloomFilterHeader*)entry.ValueAddress;

    /// <summary>Number of items added, excluding those that the filter reported as already present.</summary>
    public long Items => (long)_root->Items;

    /// <summary>The number of layers (sub-filters) of the Bloom filter.</summary>
    public int LayerCount => _root->Chain.Count;

    /// <summary>The total size of the Bloom filter's bit arrays, in bytes.</summary>
    public long DataBytes => _root->Chain.DataBytes;

    /// <summary>Whether the Bloom filter grows when it is full.</summary>
    public bool IsScaling => (_root->Options & BloomOptions.NonScaling) == 0;

    /// <summary>The factor by which each new layer of the Bloom filter exceeds the capacity of the previous one.</summary>
    public long Expansion => _root->Expansion;

    /// <summary>The width in bits of the item hashes that the Bloom filter uses.</summary>
    public int HashWidth => (_root->Options & BloomOptions.WideHash) != 0 ? 64 : 32;

    /// <summary>The length in bytes of the Bloom filter header that <see cref="WriteHeader"/> writes.</summary>
    public int HeaderLength => BloomScanDumpHeader.Length + (LayerCount * BloomLayer.Length);

    internal BloomOptions Options => _root->Options;

    /// <summary>Gets the parameters of a Bloom filter layer; index 0 is the oldest.</summary>
    public BloomLayer LayerAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)LayerCount);
        return _root->Chain.Layers[index].Shape.Layer;
    }

    /// <summary>Whether the Bloom filter reports an item as present. False positives occur at the filter's error rate.</summary>
    public bool Contains(ReadOnlySpan<byte> item) => Contains(BloomHash.Of(item, _root->Options));

    /// <summary>
    /// Treats the Bloom filter's bit arrays as one byte sequence, and returns the bytes from <paramref name="offset"/> to the end of the bit array that
    /// contains it; empty if the offset is out of range.
    /// </summary>
    public ReadOnlySpan<byte> DataFrom(long offset) => _root->Chain.From(offset);

    /// <summary>Writes the Bloom filter's header, which is everything but the bit arrays, in BF.SCANDUMP's format.</summary>
    public void WriteHeader(Span<byte> header)
    {
        MemoryMarshal.Write(
            header, new BloomScanDumpHeader { Items = _root->Items, LayerCount = (uint)LayerCount, Options = _root->Options, Expansion = _root->Expansion });
        var layers = MemoryMarshal.Cast<byte, BloomLayer>(header[BloomScanDumpHeader.Length..]);
        for (var index = 0; index < LayerCount; index++)
        {
            layers[index] = LayerAt(index);
        }
    }

    internal bool Contains(BloomHash hash)
    {
        // Check the Bloom filter's newest layer first: it is the largest, so it is the most likely to contain the item.
        var oldest = _root->Chain.Layers;
        for (var layer = _root->Chain.Newest; layer >= oldest; layer--)
        {
            if (layer->Shape.AreAllSet(layer->Data, hash))
            {
                return true;
            }
        }

        return false;
    }
}
