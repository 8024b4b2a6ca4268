using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Numerics;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// The checksum line <c>#SUM3:LENGTH:CRC:CHECK</c> that precedes each block of an incremental AOF file or an AOF manifest. Redis skips it like any line that
/// begins with #. LENGTH is the block's size in bytes, in decimal; CRC is the block's CRC-32C; CHECK is the CRC-32C of the line's file offset, LENGTH and CRC.
/// </summary>
/// <remarks>
/// The checksum line precedes its block so that a reader can tell an interrupted write (a valid line, then too few bytes) from commands appended by Redis or an
/// older release (no line). The line's CHECK field keeps a damaged LENGTH field from looking like an interrupted write, and detects blocks that have moved
/// within the file.
/// </remarks>
/// <param name="Length">The length of the block, in bytes.</param>
/// <param name="Crc">The CRC-32C of the block.</param>
public readonly record struct AofChecksum(long Length, uint Crc)
{
    /// <summary>The maximum length of a checksum line.</summary>
    public const int LineLengthMax = 48;

    private static readonly StandardFormat Hexadecimal = new('x', 8);

    private static ReadOnlySpan<byte> Prefix => "#SUM3:"u8;

    /// <summary>Whether the bytes begin like a checksum line, valid or not.</summary>
    public static bool Begins(ReadOnlySpan<byte> bytes) => bytes.StartsWith(Prefix);

    /// <summary>Parses a checksum line, including its line end. Returns false if the line is damaged or was written at another file offset.</summary>
    public static bool TryRead(ReadOnlySpan<byte> line, long offset, out AofChecksum checksum)
    {
        checksum = default;
        if (!Begins(line) || !Utf8Parser.TryParse(line[Prefix.Length..], out long length, out var digits) || length < 0)
        {
            return false;
        }

        if (line[(Prefix.Length + digits)..] is not [(byte)':', .. var rest] || !Utf8Parser.TryParse(rest, out uint crc, out _, 'x'))
        {
            return false;
        }

        checksum = new AofChecksum(length, crc);
        Span<byte> expected = stackalloc byte[LineLengthMax];
        return line.SequenceEqual(expected[..checksum.Write(expected, offset)]);
    }

    /// <summary>
    /// Returns this checksum updated with further bytes of the same append-only file block. Start from the struct's default value, which is the checksum of an
    /// empty block.
    /// </summary>
    public AofChecksum With(ReadOnlySpan<byte> bytes)
    {
        var (crc, length) = (~Crc, Length + bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (var last in bytes)
        {
            crc = BitOperations.Crc32C(crc, last);
        }

        return new AofChecksum(length, ~crc);
    }

    /// <summary>Writes the checksum line and returns its length.</summary>
    /// <param name="line">The destination buffer, of at least <see cref="LineLengthMax"/> bytes.</param>
    /// <param name="offset">The file offset at which the checksum line will be stored.</param>
    public int Write(Span<byte> line, long offset)
    {
        var check = ~BitOperations.Crc32C(BitOperations.Crc32C(BitOperations.Crc32C(uint.MaxValue, (ulong)offset), (ulong)Length), Crc);
        Prefix.CopyTo(line);
        Utf8Formatter.TryFormat(Length, line[Prefix.Length..], out var digits);
        var length = Prefix.Length + digits;
        length += WriteField(line[length..], Crc);
        length += WriteField(line[length..], check);
        "\r\n"u8.CopyTo(line[length..]);
        return length + 2;
    }

    private static int WriteField(Span<byte> target, uint value)
    {
        target[0] = (byte)':';
        Utf8Formatter.TryFormat(value, target[1..], out var digits, Hexadecimal);
        return 1 + digits;
    }
}
