using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>The fixed-size header of a cuckoo filter, which points to the filter's layers. It is stored in the same memory block as the filter's key.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct CuckooFilterHeader(CuckooScanDumpHeader header)
{
    public FilterLayerChain<CuckooBuckets> Chain;
    public ulong Items = header.Items;
    public ulong Deletions = header.Deletions;
    public ushort IterationsMax = header.IterationsMax;
    public ushort Expansion = header.Expansion;
}

/// <summary>A read-only view of a cuckoo filter. It is valid only as long as the keyspace entry that holds the filter.</summary>
public readonly unsafe struct CuckooView
{
    private readonly CuckooFilterHeader* _root;

    internal CuckooView(KeyValueMemoryBlock entry) => _root = (CuckooFilterHeader*)entry.ValueAddress;

    /// <summary>The number of layers (sub-filters) of the cuckoo filter.</summary>
    public int LayerCount => _root->Chain.Count;

    /// <summary>The total size of the cuckoo filter's buckets, in bytes.</summary>
    public long DataBytes => _root->Chain.DataBytes;

    /// <summary>The cuckoo filter's parameters and counters, without its buckets.</summary>
    public CuckooScanDumpHeader Header => new()
    {
        Items = _root->Items,
        Buckets = _root->Chain.Layers->Shape.Count,
        Deletions = _root->Deletions,
        LayerCount = (ulong)LayerCount,
        BucketSize = (ushort)_root->Chain.Layers->Shape.Size,
        IterationsMax = _root->IterationsMax,
        Expansion = _root->Expansion,
    };

    /// <summary>Whether the cuckoo filter reports an item as present. False positives are possible.</summary>
    public bool Contains(ReadOnlySpan<byte> item) => Contains(CuckooItem.Of(item));

    /// <summary>An upper bound on how many copies of the item the cuckoo filter holds.</summary>
    public long CountOf(ReadOnlySpan<byte> item)
    {
        var hashed = CuckooItem.Of(item);
        var count = 0L;
        for (var layer = _root->Chain.Newest; layer >= _root->Chain.Layers; layer--)
        {
            count += layer->Shape.CountOf(layer->Data, hashed);
        }

        return count;
    }

    /// <summary>
    /// Returns the cuckoo filter's bytes from <paramref name="offset"/> to the end of the sub-filter that contains that offset. The offset counts across all
    /// sub-filters; if it is out of range, the result is empty.
    /// </summary>
    public ReadOnlySpan<byte> DataFrom(long offset) => _root->Chain.From(offset);

    internal ReadOnlySpan<byte> DataOf(int index) => _root->Chain.Layers[index].Bytes;

    internal bool Contains(CuckooItem item) => FindNewest(item, item.Fingerprint) != null;

    /// <summary>
    /// Searches the item's cuckoo filter buckets for a position that holds <paramref name="content"/>, from the newest layer to the oldest. Returns null if
    /// there is none.
    /// </summary>
    internal byte* FindNewest(CuckooItem item, byte content)
    {
        for (var layer = _root->Chain.Newest; layer >= _root->Chain.Layers; layer--)
        {
            var slot = layer->Shape.Find(layer->Data, item, content);
            if (slot != null)
            {
                return slot;
            }
        }

        return null;
    }
}
