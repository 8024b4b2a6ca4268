using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values;

/// <summary>
/// Austin Appleby's MurmurHash2 (public domain). Redis's probabilistic types are built on it, so saved values depend on every bit of its results.
/// </summary>
public static class MurmurHash
{
    /// <summary>Computes the 64-bit MurmurHash64A of the data.</summary>
    public static ulong Of64(ReadOnlySpan<byte> data, ulong seed)
    {
        const ulong multiplier = 0xc6a4a7935bd1e995;
        const int shift = 47;
        var hash = seed ^ ((ulong)data.Length * multiplier);
        for (; data.Length >= sizeof(ulong); data = data[sizeof(ulong)..])
        {
            var word = BinaryPrimitives.ReadUInt64LittleEndian(data) * multiplier;
            hash = (hash ^ ((word ^ (word >> shift)) * multiplier)) * multiplier;
        }

        if (!data.IsEmpty)
        {
            hash = (hash ^ Tail(data)) * multiplier;
        }

        hash = (hash ^ (hash >> shift)) * multiplier;
        return hash ^ (hash >> shift);
    }

    /// <summary>Computes the 32-bit MurmurHash2 of the data.</summary>
    public static uint Of32(ReadOnlySpan<byte> data, uint seed)
    {
        const uint multiplier = 0x5bd1e995;
        var hash = seed ^ (uint)data.Length;
        for (; data.Length >= sizeof(uint); data = data[sizeof(uint)..])
        {
            var word = BinaryPrimitives.ReadUInt32LittleEndian(data) * multiplier;
            hash = (hash * multiplier) ^ ((word ^ (word >> 24)) * multiplier);
        }

        if (!data.IsEmpty)
        {
            hash = (hash ^ (uint)Tail(data)) * multiplier;
        }

        hash = (hash ^ (hash >> 13)) * multiplier;
        return hash ^ (hash >> 15);
    }

    /// <summary>Reads the last one to seven bytes of the hash input as a little-endian number, using overlapping reads instead of a loop.</summary>
    private static ulong Tail(ReadOnlySpan<byte> data)
    {
        var length = data.Length;
        if (length >= sizeof(uint))
        {
            return BinaryPrimitives.ReadUInt32LittleEndian(data)
                | ((ulong)BinaryPrimitives.ReadUInt32LittleEndian(data[^sizeof(uint)..]) << (8 * (length - sizeof(uint))));
        }

        return data[0] | ((ulong)data[length / 2] << (8 * (length / 2))) | ((ulong)data[length - 1] << (8 * (length - 1)));
    }
}
