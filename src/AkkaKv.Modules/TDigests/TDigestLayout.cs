using System.Runtime.InteropServices;

namespace AkkaKv.Modules.TDigests;

/// <summary>The start of a t-digest in memory. The centroids follow it, ordered by their means.</summary>
[StructLayout(LayoutKind.Sequential, Size = Size)]
internal struct TDigestHeader
{
    public const int Size = 48;

    public double Min;
    public double Max;

    /// <summary>The number of observations in the t-digest.</summary>
    public long Weight;

    /// <summary>How many times the t-digest has been compressed by merging centroids.</summary>
    public long Compressions;

    /// <summary>The total weight of the centroids added since the t-digest's last compression; see <see cref="UnmergedCount"/>.</summary>
    public long UnmergedWeight;

    /// <summary>
    /// The number of centroids added since the t-digest's last compression. It is zero after loading, as in Redis, so nothing but TDIGEST.INFO may depend on
    /// it.
    /// </summary>
    public int UnmergedCount;

    public int Compression;

    /// <summary>
    /// How many centroids and buffered values Redis's t-digest holds before it compresses. Added values are split into batches at this size, so that centroids
    /// are merged as in Redis.
    /// </summary>
    public readonly int Capacity => (6 * Compression) + 10;

    public static TDigestHeader Empty(int compression) => new() { Compression = compression, Min = double.MaxValue, Max = double.MinValue };
}

/// <summary>A t-digest centroid: neighbouring observations, of which only the mean and the count are kept.</summary>
/// <param name="Mean">The mean of the centroid's observations.</param>
/// <param name="Weight">The number of observations in the centroid.</param>
/// <param name="Before">The total weight of all earlier centroids, stored so that a rank can be found without scanning them.</param>
internal record struct Centroid(double Mean, double Weight, double Before = 0)
{
    public const int Size = 24;

    /// <summary>The estimated rank of the centroid's mean among all observations of the t-digest.</summary>
    public readonly double Middle => Before + (Weight / 2);
}
