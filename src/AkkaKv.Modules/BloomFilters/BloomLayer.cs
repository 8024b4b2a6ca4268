using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>Describes one layer of a Bloom filter, in the layout of BF.SCANDUMP's header.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Length)]
public struct BloomLayer
{
    internal const int Length = 53;

    // ln 2 and its square, rounded as in Redis. More digits would make some Bloom filters differ in size from Redis's.
    private const double Ln2 = 0.693147180559945;
    private const double Ln2Squared = 0.480453013918201;

    // The maximum number of hash functions in a Bloom filter layer. It is the number that the smallest representable error rate needs.
    private const int HashesMax = 1075;

    // The limit on a Bloom layer's capacity: more items than any layer holds, but small enough that no sum over the layers overflows.
    private const ulong CapacityMax = 1UL << 48;

    /// <summary>The length of the Bloom layer's bit array, in bytes.</summary>
    public ulong Bytes;

    /// <summary>The number of bits that the Bloom layer uses, if <see cref="Log2Bits"/> is 0.</summary>
    public ulong Bits;

    /// <summary>The number of items added to the Bloom layer.</summary>
    public ulong Items;

    /// <summary>The layer's false positive rate when it is full.</summary>
    public double ErrorRate;

    /// <summary>The number of bits per item that the Bloom filter layer needs to reach its false positive rate.</summary>
    public double BitsPerItem;

    /// <summary>The number of bits that each item sets in the Bloom layer.</summary>
    public uint Hashes;

    /// <summary>The number of items at which the Bloom layer is full.</summary>
    public ulong Capacity;

    /// <summary>The base-2 logarithm of the number of bits that the Bloom layer uses; 0 if <see cref="Bits"/> gives that number.</summary>
    public byte Log2Bits;

    /// <summary>The number of bits that the Bloom layer uses, which is the modulus for an item's hashes.</summary>
    public readonly ulong UsedBits => Log2Bits == 0 ? Bits : 1UL << Log2Bits;

    /// <summary>Whether the Bloom layer's parameters agree with each other, and every probe lies inside its bit array.</summary>
    internal readonly bool IsConsistent =>
        Log2Bits < 64 && UsedBits > 0 && UsedBits <= Bytes * 8 && Bits <= Bytes * 8
        && ErrorRate is > 0 and < 1
        && Hashes is > 0 and <= HashesMax && Hashes == Math.Ceiling(Ln2 * BitsPerItem)
        && Capacity is > 0 and <= CapacityMax && Items <= Capacity;

    /// <summary>
    /// Computes the parameters of an empty Bloom filter layer, sized as in Redis. The result has a size of 0 bytes if the layer would be too large.
    /// </summary>
    internal static BloomLayer For(double capacity, double errorRate, BloomOptions options)
    {
        var bitsPerItem = -(Math.Log(errorRate) / Ln2Squared);
        var needed = capacity * bitsPerItem;
        if (!(needed <= 8.0 * BloomAndCuckooLimits.LayerBytesMax))
        {
            return default;
        }

        var layer = new BloomLayer
        {
            Capacity = (ulong)capacity,
            ErrorRate = errorRate,
            BitsPerItem = bitsPerItem,
            Hashes = (uint)Math.Ceiling(Ln2 * bitsPerItem),
        };
        var bits = Math.Max((ulong)needed, 1);
        if ((options & BloomOptions.ExactSize) == 0)
        {
            layer.Log2Bits = (byte)(Math.ILogB(needed) + 1);
            bits = 1UL << layer.Log2Bits;
            layer.Capacity += (ulong)(Math.Floor(bits - needed) / bitsPerItem);
        }

        layer.Bytes = (bits + 63) / 64 * 8;
        layer.Bits = layer.Bytes * 8;
        return layer;
    }
}
