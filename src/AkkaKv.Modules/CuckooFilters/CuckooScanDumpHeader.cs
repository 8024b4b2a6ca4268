using System.Numerics;
using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>Describes a cuckoo filter, in the layout of CF.SCANDUMP's header.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Length)]
public struct CuckooScanDumpHeader
{
    /// <summary>Size of the header in bytes.</summary>
    public const int Length = 38;

    /// <summary>The number of items that were added to the cuckoo filter and not deleted.</summary>
    public ulong Items;

    /// <summary>The number of buckets in the cuckoo filter's oldest layer, a power of two.</summary>
    public ulong Buckets;

    /// <summary>The number of deletions since the cuckoo filter's last compaction.</summary>
    public ulong Deletions;

    /// <summary>The number of layers (sub-filters) of the cuckoo filter.</summary>
    public ulong LayerCount;

    /// <summary>The number of one-byte fingerprints in each bucket of the cuckoo filter.</summary>
    public ushort BucketSize;

    /// <summary>How many fingerprints an insertion may displace before it gives up.</summary>
    public ushort IterationsMax;

    /// <summary>How many times larger each new layer of the cuckoo filter is than the previous one, a power of two; 0 if the filter does not grow.</summary>
    public ushort Expansion;

    /// <summary>Creates the header of an empty cuckoo filter. As in Redis, the bucket count and the expansion factor are rounded up to powers of two.</summary>
    public static CuckooScanDumpHeader For(long capacity, int bucketSize, int iterationsMax, int expansion) => new()
    {
        Buckets = BitOperations.RoundUpToPowerOf2((ulong)(capacity / bucketSize)),
        LayerCount = 1,
        BucketSize = (ushort)bucketSize,
        IterationsMax = (ushort)iterationsMax,
        Expansion = (ushort)BitOperations.RoundUpToPowerOf2((uint)expansion),
    };

    /// <summary>Computes the size in bytes of the cuckoo filter's buckets; -1 if the header is damaged or exceeds a limit.</summary>
    /// <remarks>A fingerprint's alternate bucket can be computed from either of its two buckets only if every layer's bucket count is a power of two.</remarks>
    public readonly long Measure()
    {
        if (BucketSize is 0 or > BloomAndCuckooLimits.BucketSizeMax || IterationsMax == 0 || LayerCount == 0
            || !BitOperations.IsPow2(Buckets) || Buckets > BloomAndCuckooLimits.LayerBytesMax || (Expansion != 0 && !BitOperations.IsPow2(Expansion)))
        {
            return -1;
        }

        var (total, bytes) = (0L, Buckets * BucketSize);
        for (var index = 0; (ulong)index < LayerCount; index++, bytes *= Expansion)
        {
            if (!BloomAndCuckooLimits.AllowsLayer(index, total, bytes))
            {
                return -1;
            }

            total += (long)bytes;
        }

        return total;
    }
}
