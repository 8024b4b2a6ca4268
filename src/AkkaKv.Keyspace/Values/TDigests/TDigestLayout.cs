using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.TDigests;

/// <summary>The start of a t-digest in memory. The centroids follow it, ordered by their means.</summary>
[StructLayout(LayoutKind.Sequential, Size = Size)]
internal struct TDigestHeader
{
    public const int Size = 48;

    public double Min;
    public double Max;

    /// <summary>The number of observations in the t-digest.</summary>
    public long Weight;

    /// <summary>Number of passes that have combined centroids.</summary>
    public long Compressions;

    /// <summary>The weight of <see cref="UnmergedCount"/> centroids.</summary>
    public long UnmergedWeight;

    /// <summary>The number of centroids added since the last compression. Only TDIGEST.INFO may depend on it: as in Redis, it is zero after loading.</summary>
    public int UnmergedCount;

    public int Compression;

    /// <summary>Redis's capacity for centroids and buffered values. Batches are split at this size, so that they combine as in Redis.</summary>
    public readonly int Capacity => (6 * Compression) + 10;

    public static TDigestHeader Empty(int compression) => new() { Compression = compression, Min = double.MaxValue, Max = double.MinValue };
}

/// <summary>A t-digest centroid: neighbouring observations, of which only the mean and the count are kept.</summary>
/// <param name="Mean">The mean of the centroid's observations.</param>
/// <param name="Weight">The number of observations in the centroid.</param>
/// <param name="Before">The weight of all earlier centroids, by which a rank is found without a scan.</param>
internal record struct Centroid(double Mean, double Weight, double Before = 0)
{
    public const int Size = 24;

    /// <summary>The rank that corresponds to the centroid's mean.</summary>
    public readonly double Middle => Before + (Weight / 2);
}
