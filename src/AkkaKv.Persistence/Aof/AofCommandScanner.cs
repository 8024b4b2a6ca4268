using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Aof;

/// <summary>The kind of item at a position in a file of commands.</summary>
public enum AofItemKind
{
    /// <summary>A complete command in an append-only file.</summary>
    Command,

    /// <summary>A line that begins with #, such as a timestamp.</summary>
    Annotation,

    /// <summary>A command or annotation line of the append-only file that is cut off before its end.</summary>
    Incomplete,
}

/// <summary>
/// Finds the commands in an append-only file. Each declared length is checked against the limits without allocating memory for it. The commands found are
/// complete and well-formed, so the request parser reads them without an error.
/// </summary>
public static class AofCommandScanner
{
    /// <summary>The maximum length of a length line or an annotation, as in Redis.</summary>
    public const int LineMax = 128;

    /// <summary>Finds the kind and length of the next command or annotation in an append-only file.</summary>
    /// <param name="bytes">The bytes read so far, starting at the next command or annotation.</param>
    /// <param name="length">The length of the command or annotation in bytes; its minimum length if it is incomplete.</param>
    /// <exception cref="AofFormatException">The bytes do not begin a valid command or annotation.</exception>
    public static AofItemKind Scan(ReadOnlySpan<byte> bytes, out long length)
    {
        var position = 0;
        if (!bytes.IsEmpty && bytes[0] == '#')
        {
            return TryLine(bytes, ref position, out _) ? Found(AofItemKind.Annotation, position, out length) : Incomplete(bytes.Length + 1, out length);
        }

        if (!TryLength(bytes, ref position, (byte)'*', out var count))
        {
            return Incomplete(bytes.Length + 1, out length);
        }

        if (count is < 1 or > RequestLimits.MultibulkMax)
        {
            throw new AofFormatException(string.Create(CultureInfo.InvariantCulture, $"a command of {count} arguments"));
        }

        for (; count > 0; count--)
        {
            if (!TryLength(bytes, ref position, (byte)'$', out var size))
            {
                return Incomplete(Math.Max(bytes.Length + 1, position + (count * RequestLimits.ItemBytesMin)), out length);
            }

            if (size is < 0 or > RequestLimits.BulkLengthDefaultMax)
            {
                throw new AofFormatException(string.Create(CultureInfo.InvariantCulture, $"an argument of {size} bytes"));
            }

            var end = position + size + 2;
            if (end > bytes.Length)
            {
                return Incomplete(end, out length);
            }

            if (bytes[(int)end - 2] != '\r' || bytes[(int)end - 1] != '\n')
            {
                throw new AofFormatException("an argument does not end where its length says");
            }

            position = (int)end;
        }

        return Found(AofItemKind.Command, position, out length);
    }

    /// <summary>
    /// Whether an incomplete item at the end of a file looks like an interrupted write. It does not if another command begins after it: then a length in the
    /// middle of the file is damaged, and truncating there would lose intact commands.
    /// </summary>
    /// <param name="rest">
    /// The bytes of the append-only file from the start of the incomplete command or annotation. They need not extend to the end of the file.
    /// </param>
    public static bool LooksTorn(ReadOnlySpan<byte> rest)
    {
        // Look for the start of another command after the incomplete one. The incomplete command's own header cannot match, because the search requires a
        // preceding CRLF.
        for (var at = rest.IndexOf("\r\n*"u8); at >= 0;)
        {
            rest = rest[(at + 2)..];
            if (BeginsLikeCommand(rest))
            {
                return false;
            }

            at = rest.IndexOf("\r\n*"u8);
        }

        return true;
    }

    private static bool BeginsLikeCommand(ReadOnlySpan<byte> bytes)
    {
        try
        {
            var position = 0;
            return TryLength(bytes, ref position, (byte)'*', out var count) && count is > 0 and <= RequestLimits.MultibulkMax
                && TryLength(bytes, ref position, (byte)'$', out var size) && size is > 0 and <= RequestLimits.BulkLengthDefaultMax;
        }
        catch (AofFormatException)
        {
            return false;
        }
    }

    private static AofItemKind Found(AofItemKind item, int position, out long length)
    {
        length = position;
        return item;
    }

    private static AofItemKind Incomplete(long needed, out long length)
    {
        length = needed;
        return AofItemKind.Incomplete;
    }

    private static bool TryLength(ReadOnlySpan<byte> bytes, ref int position, byte kind, out long value)
    {
        value = 0;
        if (position < bytes.Length && bytes[position] != kind)
        {
            throw new AofFormatException(string.Create(CultureInfo.InvariantCulture, $"'{(char)kind}' expected, found the byte 0x{bytes[position]:x2}"));
        }

        if (!TryLine(bytes, ref position, out var line))
        {
            return false;
        }

        if (!DecimalNumber.TryParse(line[1..], out value))
        {
            throw new AofFormatException("a length is not a number");
        }

        return true;
    }

    private static bool TryLine(ReadOnlySpan<byte> bytes, ref int position, out ReadOnlySpan<byte> line)
    {
        line = default;
        if (position >= bytes.Length)
        {
            return false;
        }

        var rest = bytes[position..];
        var end = rest[..Math.Min(rest.Length, LineMax)].IndexOf((byte)'\n');
        if (end < 0 && rest.Length < LineMax)
        {
            return false;
        }

        if (end < 1 || rest[end - 1] != '\r')
        {
            throw new AofFormatException("a length line or annotation does not end with CRLF");
        }

        line = rest[..(end - 1)];
        position += end + 1;
        return true;
    }
}
