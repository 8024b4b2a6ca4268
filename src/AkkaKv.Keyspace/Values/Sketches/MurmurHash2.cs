using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values.Sketches;

/// <summary>Austin Appleby's MurmurHash2 of 32 bits. Redis places the items of its sketches by it, so saved sketches depend on every bit.</summary>
internal static class MurmurHash2
{
    private const uint Multiplier = 0x5BD1E995;

    public static uint Of(ReadOnlySpan<byte> data, uint seed)
    {
        var hash = seed ^ (uint)data.Length;
        for (; data.Length >= sizeof(uint); data = data[sizeof(uint)..])
        {
            var word = BinaryPrimitives.ReadUInt32LittleEndian(data) * Multiplier;
            hash = (hash * Multiplier) ^ ((word ^ (word >> 24)) * Multiplier);
        }

        if (!data.IsEmpty)
        {
            for (var index = 0; index < data.Length; index++)
                hash ^= (uint)data[index] << (8 * index);
            hash *= Multiplier;
        }

        hash = (hash ^ (hash >> 13)) * Multiplier;
        return hash ^ (hash >> 15);
    }
}
