using System.Runtime.CompilerServices;

namespace AkkaKv.Protocol;

/// <summary>
/// A fast path for the router: finds where a short, complete, well-formed frame ends, without recording its arguments. Anything else is left to
/// <see cref="RequestParser"/> and <see cref="ReplyScanner"/>. It must agree with them on the end of every frame that it accepts.
/// </summary>
public static class ShortFrameScanner
{
    /// <summary>The scan result for bytes that are not a short, complete, well-formed RESP frame.</summary>
    public const int Unknown = -1;

    private const int DigitsMax = 4;

    /// <summary>
    /// Returns the end offset of the request that begins at <paramref name="start"/>, or <see cref="Unknown"/> if the request is not short, complete and
    /// well-formed.
    /// </summary>
    /// <param name="bytes">The received bytes to scan.</param>
    /// <param name="start">The offset of the request's first byte.</param>
    /// <param name="name">The request's command name.</param>
    /// <param name="count">The request's argument count, including the command name.</param>
    public static int FindRequestEnd(ReadOnlySpan<byte> bytes, int start, out ReadOnlySpan<byte> name, out int count)
    {
        name = default;
        var position = start;
        count = ReadLength(bytes, ref position, (byte)'*');
        for (var index = 0; index < count; index++)
        {
            var length = ReadLength(bytes, ref position, (byte)'$');
            if (length < 0 || length + 2 > bytes.Length - position)
            {
                return Unknown;
            }

            if (index == 0)
            {
                name = bytes.Slice(position, length);
            }

            position += length + 2;
        }

        return count > 0 ? position : Unknown;
    }

    /// <summary>
    /// Returns the end offset of the bulk string or <c>+OK</c> reply that begins at <paramref name="start"/>; <see cref="Unknown"/> if the reply is anything
    /// else or incomplete.
    /// </summary>
    public static int FindReplyEnd(ReadOnlySpan<byte> bytes, int start)
    {
        if (bytes[start..].StartsWith("+OK\r\n"u8))
        {
            return start + "+OK\r\n"u8.Length;
        }

        var length = ReadLength(bytes, ref start, (byte)'$');
        return length < 0 || length + 2 > bytes.Length - start ? Unknown : start + length + 2;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadLength(ReadOnlySpan<byte> bytes, ref int position, byte type)
    {
        var line = bytes[position..];
        if (line.Length < 4 || line[0] != type || !char.IsAsciiDigit((char)line[1]))
        {
            return Unknown;
        }

        // In a RESP length, no digit may follow a leading zero.
        var (value, end) = (line[1] - '0', 2);
        while (value > 0 && end <= DigitsMax && end < line.Length - 2 && char.IsAsciiDigit((char)line[end]))
        {
            value = (value * 10) + (line[end++] - '0');
        }

        if (line[end] != '\r' || line[end + 1] != '\n')
        {
            return Unknown;
        }

        position += end + 2;
        return value;
    }
}
