using System.Numerics;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>
/// Maps an element to a register and a value: the position of the lowest set bit in the rest of its hash. The hash is MurmurHash64A with Redis's seed, so that
/// HyperLogLogs from both servers can be merged.
/// </summary>
internal static class HyperLogLogElementHash
{
    private const ulong Seed = 0xadc83b19;

    /// <summary>
    /// Hashes an element to a HyperLogLog register index and a value from 1 to 51. Adding the element raises that register to at least this value.
    /// </summary>
    public static (int Register, byte Value) Of(ReadOnlySpan<byte> element)
    {
        ulong hash = MurmurHash.Of64(element, Seed);
        ulong pattern = (hash >> HyperLogLogFormat.IndexBits) | (1UL << HyperLogLogFormat.PatternBits);
        return ((int)(hash & (HyperLogLogFormat.RegisterCount - 1)), (byte)(BitOperations.TrailingZeroCount(pattern) + 1));
    }
}
