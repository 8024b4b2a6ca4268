using System.Runtime.CompilerServices;

namespace AkkaKv.Slots;

/// <summary>
/// The hash slot of a key, 0 to 16383, by the rule of Redis Cluster: CRC16 of the key modulo 16384, or of the part between the first '{' and
/// the first '}' after it if that part is not empty, so that a user can place keys together.
/// </summary>
public static class KeySlot
{
    /// <summary>The number of hash slots in a cluster.</summary>
    public const int Count = 16384;

    private const int Slices = 4;

    /// <summary>The CRC16 lookup tables for slicing-by-4: the CRC of each byte value followed by none, one, two and three zero bytes.</summary>
    private static readonly ushort[] Table = BuildTable();

    /// <summary>Computes the hash slot of a key without placement rules. For a client's key, use <see cref="KeyPlacement.SlotOf"/>.</summary>
    public static int Of(ReadOnlySpan<byte> key) => Crc16(HashedPartOf(key)) & (Count - 1);

    /// <summary>The key's hash tag, or the whole key if it has none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static ReadOnlySpan<byte> HashedPartOf(ReadOnlySpan<byte> key)
    {
        var open = key.IndexOf((byte)'{');
        if (open >= 0)
        {
            var length = key[(open + 1)..].IndexOf((byte)'}');
            if (length > 0)
            {
                key = key.Slice(open + 1, length);
            }
        }

        return key;
    }

    /// <summary>CRC16/XMODEM: polynomial 0x1021, start 0, not reflected.</summary>
    private static ushort Crc16(ReadOnlySpan<byte> bytes)
    {
        var crc = 0;

        // Compute the CRC four bytes at a time (slicing-by-4); the four table lookups do not depend on each other.
        for (; bytes.Length >= Slices; bytes = bytes[Slices..])
        {
            crc = Table[768 + (byte)((crc >> 8) ^ bytes[0])] ^ Table[512 + (byte)(crc ^ bytes[1])] ^ Table[256 + bytes[2]] ^ Table[bytes[3]];
        }

        foreach (var value in bytes)
        {
            crc = ((crc << 8) ^ Table[((crc >> 8) ^ value) & 0xFF]) & 0xFFFF;
        }

        return (ushort)crc;
    }

    private static ushort[] BuildTable()
    {
        var table = new ushort[Slices * 256];
        for (var i = 0; i < table.Length; i++)
        {
            var crc = (i % 256) << 8;
            for (var bit = 0; bit < 8 * (1 + (i / 256)); bit++)
            {
                crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
            }

            table[i] = (ushort)crc;
        }

        return table;
    }
}
