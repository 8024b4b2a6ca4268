using System.Numerics;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Values.Filters;

namespace AkkaKv.Keyspace.Values.CuckooFilters;

/// <summary>Describes a cuckoo filter, in the layout of CF.SCANDUMP's header.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Length)]
public struct CuckooHeader
{
    /// <summary>Size of the header in bytes.</summary>
    public const int Length = 38;

    /// <summary>The largest bucket, as in Redis.</summary>
    public const int BucketSizeMax = byte.MaxValue;

    /// <summary>Items that were added and not deleted.</summary>
    public ulong Items;

    /// <summary>Buckets of the oldest layer, a power of two.</summary>
    public ulong Buckets;

    /// <summary>Deletions since the last compaction.</summary>
    public ulong Deletions;

    /// <summary>The number of layers.</summary>
    public ulong LayerCount;

    /// <summary>Fingerprints in a bucket, of one byte each.</summary>
    public ushort BucketSize;

    /// <summary>How many fingerprints an insertion may displace before it gives up.</summary>
    public ushort IterationsMax;

    /// <summary>The factor between the sizes of two layers, a power of two; 0 if the filter does not grow.</summary>
    public ushort Expansion;

    /// <summary>The header of an empty filter, rounded as Redis does.</summary>
    public static CuckooHeader For(long capacity, int bucketSize, int iterationsMax, int expansion) => new()
    {
        Buckets = BitOperations.RoundUpToPowerOf2((ulong)(capacity / bucketSize)),
        LayerCount = 1,
        BucketSize = (ushort)bucketSize,
        IterationsMax = (ushort)iterationsMax,
        Expansion = (ushort)BitOperations.RoundUpToPowerOf2((uint)expansion),
    };

    /// <summary>Bytes of all buckets; -1 if the header is damaged or exceeds a limit.</summary>
    /// <remarks>A fingerprint's two buckets lead to each other only if every layer has a power of two of them.</remarks>
    public readonly long Measure()
    {
        if (BucketSize is 0 or > BucketSizeMax || IterationsMax == 0 || LayerCount == 0
            || !BitOperations.IsPow2(Buckets) || Buckets > FilterLimits.LayerBytesMax || (Expansion != 0 && !BitOperations.IsPow2(Expansion)))
        {
            return -1;
        }

        var (total, bytes) = (0L, Buckets * BucketSize);
        for (var index = 0; (ulong)index < LayerCount; index++, bytes *= Expansion)
        {
            if (!FilterLimits.AllowsLayer(index, total, bytes))
            {
                return -1;
            }

            total += (long)bytes;
        }

        return total;
    }
}
