using System.Buffers.Binary;
using System.Buffers.Text;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Reads RDB strings in any of their encodings. A result is valid only until the next call, so each string of a record needs its own reader.</summary>
internal sealed class RdbStringReader(RdbLimits limits)
{
    private const int LongestIntegerText = 11;
    private const int LargestKept = 1 << 20;

    private readonly byte[] _integer = new byte[LongestIntegerText];
    private byte[] _decompressed = [];

    /// <summary>Reads a string from RDB data. Its declared length is checked before memory is allocated.</summary>
    /// <exception cref="RdbRefusedException">The string is too long, or damaged.</exception>
    public bool TryRead(ref RdbCursor cursor, out ReadOnlySpan<byte> value) => TryRead(ref cursor, limits.StringLengthMax, out value);

    /// <summary>
    /// Reads the RDB string that holds one node (a packed run of elements) of a list or stream. Its length limit is separate, because it may be longer than a
    /// string value.
    /// </summary>
    public bool TryReadNode(ref RdbCursor cursor, out ReadOnlySpan<byte> value) => TryRead(ref cursor, limits.NodeLengthMax, out value);

    private bool TryRead(ref RdbCursor cursor, long lengthMax, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!cursor.TryLength(out var length, out var isEncoding))
        {
            return false;
        }

        if (!isEncoding)
        {
            CheckLength(length, lengthMax);
            return cursor.TryBytes((long)length, out value);
        }

        switch ((byte)length)
        {
            case RdbStringEncoding.Int8 or RdbStringEncoding.Int16 or RdbStringEncoding.Int32:
                if (!cursor.TryBytes(1L << (int)length, out var integer))
                {
                    return false;
                }

                value = Integer(integer);
                return true;
            case RdbStringEncoding.Lzf:
                return TryCompressed(ref cursor, lengthMax, out value);
            default:
                throw new RdbRefusedException($"unknown string encoding {length}");
        }
    }

    private ReadOnlySpan<byte> Integer(ReadOnlySpan<byte> bytes)
    {
        var value = bytes.Length switch
        {
            1 => (sbyte)bytes[0],
            2 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
            _ => BinaryPrimitives.ReadInt32LittleEndian(bytes),
        };
        Utf8Formatter.TryFormat(value, _integer, out var length);
        return _integer.AsSpan(0, length);
    }

    private bool TryCompressed(ref RdbCursor cursor, long lengthMax, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!cursor.TryNumber(out var compressedLength) || !cursor.TryNumber(out var length))
        {
            return false;
        }

        CheckLength(compressedLength, lengthMax);
        CheckLength(length, lengthMax);
        if (length > compressedLength * Lzf.MaxExpansion)
        {
            throw new RdbRefusedException($"a compressed string of {compressedLength} bytes that claims to hold {length}");
        }

        if (!cursor.TryBytes((long)compressedLength, out var compressed))
        {
            return false;
        }

        if (_decompressed.Length < (int)length || _decompressed.Length > Math.Max(LargestKept, (int)length))
        {
            _decompressed = new byte[Math.Max((int)length, 256)];
        }

        var target = _decompressed.AsSpan(0, (int)length);
        if (!Lzf.TryDecompress(compressed, target))
        {
            throw new RdbRefusedException("a compressed string that does not decompress");
        }

        value = target;
        return true;
    }

    private static void CheckLength(ulong length, long lengthMax)
    {
        if (length > (ulong)lengthMax)
        {
            throw new RdbRefusedException($"a string of {length} bytes, the limit is {lengthMax}");
        }
    }
}
