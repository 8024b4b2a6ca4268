using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>A Bloom filter's option flags, with their numeric values in RDB files.</summary>
[Flags]
internal enum BloomOptions : uint
{
    None = 0,

    /// <summary>
    /// The Bloom filter option that keeps layer sizes from being rounded up to a power of two. Only filters created by early RedisBloom versions lack it.
    /// </summary>
    ExactSize = 1,

    /// <summary>Items are hashed to 64 bits instead of 32. Only Bloom filters of early RedisBloom versions lack this option.</summary>
    WideHash = 4,
    NonScaling = 8,
}

/// <summary>
/// The first fields of the Bloom filter header that BF.SCANDUMP returns, in the same byte layout. A <see cref="BloomLayer"/> for each layer follows.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = 1, Size = Length)]
internal struct BloomScanDumpHeader
{
    public const int Length = 20;

    public ulong Items;
    public uint LayerCount;
    public BloomOptions Options;
    public uint Expansion;

    /// <summary>
    /// The size in bytes of the Bloom filter that this header and <paramref name="layers"/> describe; -1 if they are inconsistent or exceed a limit.
    /// </summary>
    public readonly long Measure(ReadOnlySpan<BloomLayer> layers)
    {
        const BloomOptions known = BloomOptions.ExactSize | BloomOptions.WideHash | BloomOptions.NonScaling;
        if (layers.IsEmpty || layers.Length != LayerCount || (Options & ~known) != 0 || (Expansion == 0 && (Options & BloomOptions.NonScaling) == 0))
        {
            return -1;
        }

        var (bytes, items) = (0L, 0UL);
        for (var index = 0; index < layers.Length; index++)
        {
            if (!BloomAndCuckooLimits.AllowsLayer(index, bytes, layers[index].Bytes) || !layers[index].IsConsistent)
            {
                return -1;
            }

            bytes += (long)layers[index].Bytes;
            items += layers[index].Items;
        }

        return items == Items ? bytes : -1;
    }
}
