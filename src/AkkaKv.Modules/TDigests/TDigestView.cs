using System.Runtime.InteropServices;
using AkkaKv.Keyspace;

namespace AkkaKv.Modules.TDigests;

/// <summary>
/// A read-only view of a t-digest. <see cref="TDigestEditor"/> modifies a digest, and <see cref="TDigestEstimates"/> computes estimates from it.
/// </summary>
public readonly ref struct TDigestView
{
    /// <summary>
    /// The maximum compression parameter of a t-digest. A digest's number of centroids is about half its compression, and at most six times its compression.
    /// </summary>
    public const int CompressionMax = 1_000_000;

    /// <summary>The maximum number of values that a t-digest can count. Saved digests store weights as doubles, which are exact up to this number.</summary>
    public const long ObservationsMax = 1L << 53;

    private readonly Span<byte> _bytes;

    /// <summary>Opens an entry's t-digest for reading. The entry may come from the database or a snapshot.</summary>
    public TDigestView(KeyValueEntry entry) => _bytes = entry.Block.Value;

    /// <summary>The t-digest's compression parameter. A higher value gives smaller centroids.</summary>
    public int Compression => Head.Compression;

    /// <summary>
    /// The t-digest's capacity: the number of centroids that Redis would reserve memory for. AkkaKv allocates memory only for the centroids in use.
    /// </summary>
    public int Capacity => Head.Capacity;

    /// <summary>The number of values that were added to the t-digest.</summary>
    public long Observations => Head.Weight;

    /// <summary>The number of times that the t-digest has been compressed by merging its centroids.</summary>
    public long Compressions => Head.Compressions;

    /// <summary>The count and total weight of the t-digest's merged centroids: those that resulted from its last compression or were loaded with it.</summary>
    public (int Count, long Weight) Merged => (Centroids.Length - Head.UnmergedCount, Head.Weight - Head.UnmergedWeight);

    /// <summary>The count and weight of the centroids added since the t-digest's last compression.</summary>
    public (int Count, long Weight) Unmerged => (Head.UnmergedCount, Head.UnmergedWeight);

    /// <summary>The smallest value added to the t-digest; NaN if the digest is empty.</summary>
    public double Min => Observations == 0 ? double.NaN : Head.Min;

    /// <summary>The largest value added to the t-digest; NaN if the digest is empty.</summary>
    public double Max => Observations == 0 ? double.NaN : Head.Max;

    internal ref TDigestHeader Head => ref MemoryMarshal.AsRef<TDigestHeader>(_bytes);

    internal Span<Centroid> Centroids => MemoryMarshal.Cast<byte, Centroid>(_bytes[TDigestHeader.Size..]);

    internal static int SizeOf(int centroids) => TDigestHeader.Size + (centroids * Centroid.Size);
}
