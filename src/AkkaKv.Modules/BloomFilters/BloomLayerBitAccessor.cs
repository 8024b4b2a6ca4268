using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>
/// The two hashes of an item in a Bloom filter. The item's ith bit position is (first + i * step) modulo the number of bits in the filter layer, where the sum
/// wraps at 64 bits.
/// </summary>
internal readonly record struct BloomHash(ulong First, ulong Step)
{
    private const ulong WideSeed = 0xc6a4a7935bd1e995;
    private const uint NarrowSeed = 0x9747b28c;

    public static BloomHash Of(ReadOnlySpan<byte> item, BloomOptions options)
    {
        if ((options & BloomOptions.WideHash) != 0)
        {
            var wide = MurmurHash.Of64(item, WideSeed);
            return new(wide, MurmurHash.Of64(item, wide));
        }

        var narrow = MurmurHash.Of32(item, NarrowSeed);
        return new(narrow, MurmurHash.Of32(item, narrow));
    }
}

/// <summary>Tests and sets an item's bits in one layer (sub-filter) of a scalable Bloom filter.</summary>
internal unsafe struct BloomLayerBitAccessor(BloomLayer layer)
{
    // A full Bloom filter layer has half of its bits set, so testing four bits rejects fifteen of sixteen absent items. The four bits are read without a branch
    // between them, so that their cache misses overlap.
    private const int Group = 4;

    private readonly ulong _bits = layer.UsedBits;
    private readonly ulong _reciprocal = ulong.MaxValue / layer.UsedBits;

    public BloomLayer Layer = layer;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly bool AreAllSet(byte* data, BloomHash hash)
    {
        var (next, step) = (hash.First, hash.Step);
        var left = (int)Layer.Hashes;
        for (; left >= Group; left -= Group, next += Group * step)
        {
            if ((Bit(data, next) & Bit(data, next + step) & Bit(data, next + (2 * step)) & Bit(data, next + (3 * step)) & 1) == 0)
            {
                return false;
            }
        }

        var all = 1;
        for (; left > 0; left--, next += step)
        {
            all &= Bit(data, next);
        }

        return all != 0;
    }

    public readonly void SetAll(byte* data, BloomHash hash)
    {
        var next = hash.First;
        for (var left = Layer.Hashes; left > 0; left--, next += hash.Step)
        {
            var position = PositionOf(next);
            data[position >> 3] |= (byte)(1 << (int)(position & 7));
        }
    }

    /// <summary>
    /// Computes <paramref name="hash"/> modulo the Bloom filter layer's number of bits without a division, by Barrett reduction. The estimated quotient is at
    /// most one too small.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly ulong PositionOf(ulong hash)
    {
        var quotient = Math.BigMul(hash, _reciprocal, out _);
        var excess = (long)(hash - (quotient * _bits) - _bits);
        return (ulong)(excess + ((excess >> 63) & (long)_bits));
    }

    /// <summary>Reads the Bloom filter bit for a hash, and returns it as the lowest bit of the result.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int Bit(byte* data, ulong hash)
    {
        var position = PositionOf(hash);
        return data[position >> 3] >> (int)(position & 7);
    }
}
