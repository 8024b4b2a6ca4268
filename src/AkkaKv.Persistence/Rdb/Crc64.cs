using System.Buffers.Binary;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// The checksum at the end of RDB files and DUMP payloads: CRC-64 with the Jones polynomial 0xad93d23594c935a9, reflected,
/// initial value 0, no final inversion. "123456789" gives 0xe9c6d914c4b8d9ca.
/// </summary>
public static class Crc64
{
    /// <summary>The CRC-64 Jones polynomial 0xad93d23594c935a9 with its bits reversed, because the CRC register shifts right.</summary>
    internal const ulong ReflectedPolynomial = 0x95ac9329ac4bc9b5;

    private const int Slices = 8;

    /// <summary>
    /// Lookup tables for the slicing-by-8 CRC algorithm, which processes eight bytes at a time. Table k holds the CRC of each byte value followed by k zero
    /// bytes.
    /// </summary>
    private static readonly ulong[] Tables = BuildTables();

    /// <summary>Extends the checksum <paramref name="crc"/> with <paramref name="data"/> and returns the result. Pass 0 to start a new checksum.</summary>
    public static ulong Append(ulong crc, ReadOnlySpan<byte> data)
    {
        if (Crc64Folding.IsSupported && data.Length >= Crc64Folding.LengthMin)
        {
            data = data[Crc64Folding.Append(ref crc, data)..];
        }

        return AppendByTable(crc, data);
    }

    /// <summary>
    /// Updates the CRC of a block of <paramref name="length"/> bytes after its first bytes were overwritten. A CRC is linear, so the unchanged bytes need not
    /// be read again.
    /// </summary>
    public static ulong ReplaceBeginning(ulong crc, long length, ReadOnlySpan<byte> before, ReadOnlySpan<byte> after)
    {
        var difference = Append(0, before) ^ Append(0, after);

        // Each byte after the replaced ones multiplies the difference between the old and new CRC by x to the power of 8. Apply all those factors by repeated
        // squaring.
        var factor = 1UL << (63 - 8);
        for (var following = length - before.Length; following > 0; following >>= 1, factor = Multiply(factor, factor))
        {
            if ((following & 1) != 0)
            {
                difference = Multiply(difference, factor);
            }
        }

        return crc ^ difference;
    }

    private static ulong Multiply(ulong first, ulong second)
    {
        var product = 0UL;
        for (var bit = 1UL << 63; bit != 0; bit >>= 1)
        {
            if ((first & bit) != 0)
            {
                product ^= second;
            }

            second = (second & 1) != 0 ? (second >> 1) ^ ReflectedPolynomial : second >> 1;
        }

        return product;
    }

    /// <summary>The table-driven form of <see cref="Append"/>, for short inputs and for processors without carry-less multiplication.</summary>
    internal static ulong AppendByTable(ulong crc, ReadOnlySpan<byte> data)
    {
        ReadOnlySpan<ulong> tables = Tables;
        while (data.Length >= Slices)
        {
            crc ^= BinaryPrimitives.ReadUInt64LittleEndian(data);
            crc = tables[(7 * 256) + (int)(crc & 0xff)]
                ^ tables[(6 * 256) + (int)((crc >> 8) & 0xff)]
                ^ tables[(5 * 256) + (int)((crc >> 16) & 0xff)]
                ^ tables[(4 * 256) + (int)((crc >> 24) & 0xff)]
                ^ tables[(3 * 256) + (int)((crc >> 32) & 0xff)]
                ^ tables[(2 * 256) + (int)((crc >> 40) & 0xff)]
                ^ tables[(1 * 256) + (int)((crc >> 48) & 0xff)]
                ^ tables[(int)(crc >> 56)];
            data = data[Slices..];
        }

        foreach (var value in data)
        {
            crc = tables[(int)((crc ^ value) & 0xff)] ^ (crc >> 8);
        }

        return crc;
    }

    private static ulong[] BuildTables()
    {
        var tables = new ulong[Slices * 256];
        for (var index = 0; index < 256; index++)
        {
            var crc = (ulong)index;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc & 1) != 0 ? (crc >> 1) ^ ReflectedPolynomial : crc >> 1;
            }

            tables[index] = crc;
        }

        for (var slice = 1; slice < Slices; slice++)
        {
            for (var index = 0; index < 256; index++)
            {
                var previous = tables[((slice - 1) * 256) + index];
                tables[(slice * 256) + index] = tables[(int)(previous & 0xff)] ^ (previous >> 8);
            }
        }

        return tables;
    }
}
