using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>Parses entry ids as Redis does: "ms-sequence", "ms" alone and, where allowed, "-" and "+" for the ends and "(" before an exclusive bound.</summary>
internal static class StreamIdText
{
    private const int LengthMax = 127;

    private static ReadOnlySpan<byte> Invalid => "ERR Invalid stream ID specified as stream command argument"u8;

    /// <summary>Parses a stream entry id given as numbers, without "*", "-" or "+". On failure, writes the error reply and returns false.</summary>
    /// <param name="context">The running stream command.</param>
    /// <param name="index">The index of the argument with the entry id.</param>
    /// <param name="id">Receives the entry id; a missing sequence number is 0.</param>
    public static bool TryReadId(this CommandContext context, int index, out StreamId id)
    {
        if (TryParse(context.Args[index], isStrict: true, 0, out id, out bool hasSequence) && hasSequence)
        {
            return true;
        }

        return context.Refuse(Invalid);
    }

    /// <summary>As <see cref="TryReadId"/>, with "-" for the smallest id and "+" for the largest.</summary>
    public static bool TryReadIdOrEnd(this CommandContext context, int index, out StreamId id)
    {
        if (TryParse(context.Args[index], isStrict: false, 0, out id, out bool hasSequence) && hasSequence)
        {
            return true;
        }

        return context.Refuse(Invalid);
    }

    /// <summary>
    /// Parses the id for a new stream entry like <see cref="TryReadId"/>, and also accepts "ms-*" for the next sequence number in that millisecond.
    /// </summary>
    public static bool TryReadNewId(this CommandContext context, int index, out StreamId id, out bool hasSequence)
    {
        if (TryParse(context.Args[index], isStrict: true, 0, out id, out hasSequence))
        {
            return true;
        }

        return context.Refuse(Invalid);
    }

    /// <summary>Parses the start of a stream range: "-" or an entry id. A "(" before the id excludes it from the range.</summary>
    public static bool TryReadIntervalStart(this CommandContext context, int index, out StreamId id)
    {
        if (!TryReadIntervalId(context, index, 0, out id, out bool isExcluded))
        {
            return false;
        }

        if (!isExcluded || id.TryNext(out id))
        {
            return true;
        }

        return context.Refuse("ERR invalid start ID for the interval"u8);
    }

    /// <summary>Parses the end of a stream range. An id without a sequence number means the last possible id in that millisecond.</summary>
    public static bool TryReadIntervalEnd(this CommandContext context, int index, out StreamId id)
    {
        if (!TryReadIntervalId(context, index, ulong.MaxValue, out id, out bool isExcluded))
        {
            return false;
        }

        if (!isExcluded || id.TryPrevious(out id))
        {
            return true;
        }

        return context.Refuse("ERR invalid end ID for the interval"u8);
    }

    /// <summary>Parses a whole text as an entry id. As in C, a zero byte ends the text.</summary>
    /// <param name="text">The text of the entry id.</param>
    /// <param name="isStrict">Whether "-" and "+" are refused.</param>
    /// <param name="missingSequence">The sequence number to use if the id has none.</param>
    /// <param name="id">Receives the parsed entry id.</param>
    /// <param name="hasSequence">False if the sequence number is "*".</param>
    internal static bool TryParse(ReadOnlySpan<byte> text, bool isStrict, ulong missingSequence, out StreamId id, out bool hasSequence)
    {
        id = default;
        hasSequence = true;
        if (text.Length > LengthMax)
        {
            return false;
        }

        text = CString.Of(text);
        if (text.SequenceEqual("-"u8) || text.SequenceEqual("+"u8))
        {
            id = text[0] == '-' ? StreamId.Min : StreamId.Max;
            return !isStrict;
        }

        int dash = text.IndexOf((byte)'-');
        if (!TryParseNumber(dash < 0 ? text : text[..dash], out ulong ms))
        {
            return false;
        }

        ulong sequence = missingSequence;
        if (dash >= 0)
        {
            ReadOnlySpan<byte> rest = text[(dash + 1)..];
            hasSequence = !rest.SequenceEqual("*"u8);
            sequence = 0;
            if (hasSequence && !TryParseNumber(rest, out sequence))
            {
                return false;
            }
        }

        id = new StreamId(ms, sequence);
        return true;
    }

    private static bool TryReadIntervalId(CommandContext context, int index, ulong missingSequence, out StreamId id, out bool isExcluded)
    {
        ReadOnlySpan<byte> text = context.Args[index];
        isExcluded = text.Length > 1 && text[0] == '(';
        if (TryParse(isExcluded ? text[1..] : text, isExcluded, missingSequence, out id, out bool hasSequence) && hasSequence)
        {
            return true;
        }

        return context.Refuse(Invalid);
    }

    /// <summary>Tries Redis's strict number format first, then that of C's strtoull, which allows leading blanks, a sign and leading zeros.</summary>
    private static bool TryParseNumber(ReadOnlySpan<byte> text, out ulong value)
    {
        value = 0;
        if (DecimalNumber.TryParse(text, out long signed))
        {
            value = (ulong)signed;
            return signed >= 0;
        }

        text = text.TrimStart(" \t\n\v\f\r"u8);
        bool isNegative = !text.IsEmpty && text[0] == '-';
        if (!text.IsEmpty && text[0] is (byte)'-' or (byte)'+')
        {
            text = text[1..];
        }

        foreach (byte character in text)
        {
            uint digit = (uint)(character - '0');
            if (digit > 9 || value > (ulong.MaxValue - digit) / 10)
            {
                return false;
            }

            value = (value * 10) + digit;
        }

        value = isNegative ? 0 - value : value;
        return !text.IsEmpty;
    }
}
