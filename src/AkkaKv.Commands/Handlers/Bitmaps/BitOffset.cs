using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>Reads bit offsets: SETBIT's and GETBIT's plain ones, and BITFIELD's "#n", which counts in widths of the field.</summary>
public static class BitOffset
{
    /// <summary>The error for an invalid bit offset.</summary>
    internal static ReadOnlySpan<byte> OutOfRange => "ERR bit offset is not an integer or out of range"u8;

    /// <summary>
    /// Parses a bit offset. Returns false if it is not an integer, is negative, or lies at or beyond <paramref name="sizeLimit"/> bytes (proto-max-bulk-len),
    /// so that no memory is allocated for a value too large to send.
    /// </summary>
    /// <param name="text">The bit offset argument as the client sent it.</param>
    /// <param name="fieldBits">The bit field's width, by which an offset of the form "#n" is multiplied; 0 if the command does not allow that form.</param>
    /// <param name="sizeLimit">The maximum value length in bytes.</param>
    /// <param name="offset">The parsed offset in bits.</param>
    public static bool TryParse(ReadOnlySpan<byte> text, int fieldBits, long sizeLimit, out long offset)
    {
        bool inFields = fieldBits > 0 && !text.IsEmpty && text[0] == '#';
        if (!DecimalNumber.TryParse(inFields ? text[1..] : text, out offset))
        {
            return false;
        }

        if (inFields)
        {
            // As in Redis, multiplying a "#n" offset by the field width is not checked for overflow: a result that wraps into the allowed range is accepted.
            offset = unchecked(offset * fieldBits);
        }

        return offset >= 0 && offset >> 3 < sizeLimit;
    }
}
