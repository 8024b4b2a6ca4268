using System.Buffers;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>
/// Finds values in the JSON attributes of a vector set element. The attributes may be any bytes, because they are not validated when set. As in Redis, parsing
/// stops at the wanted field, and earlier fields are parsed only enough to skip them. A position of -1 means that the text is malformed.
/// </summary>
internal static class AttributeReader
{
    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789+-.eE"u8);

    /// <summary>Returns the position in the JSON text of the value of the first top-level member with the given name; -1 if there is none.</summary>
    public static int Find(ReadOnlySpan<byte> json, ReadOnlySpan<byte> name)
    {
        for (int at = AfterPunctuation(json, 0, '{'); Is(json, at, '"');)
        {
            int nameEnd = EndOfString(json, at);
            int value = AfterPunctuation(json, nameEnd, ':');
            if (value < 0 || json[(at + 1)..(nameEnd - 1)].SequenceEqual(name))
            {
                return value;
            }

            at = AfterPunctuation(json, EndOfValue(json, value), ',');
        }

        return -1;
    }

    /// <summary>
    /// Reads the JSON value at a position and returns where it ends; strings keep their escapes. Filters do not support objects, so an object, or an array that
    /// contains one, returns -1.
    /// </summary>
    public static int Read(ReadOnlySpan<byte> json, int at, out FilterValue value)
    {
        if (!Is(json, at, '['))
        {
            return ReadScalar(json, at, out value);
        }

        int end = EndOfScalarArrays(json, at);
        value = new(FilterValueKind.AttributeList, at, end - at);
        return end;
    }

    /// <summary>
    /// Skips the expected punctuation character and the blanks around it in the JSON text. Returns the position after them, or -1 if the character is missing.
    /// </summary>
    public static int AfterPunctuation(ReadOnlySpan<byte> json, int at, char mark)
    {
        at = at < 0 ? at : AfterBlanks(json, at);
        return Is(json, at, mark) ? AfterBlanks(json, at + 1) : -1;
    }

    public static int AfterBlanks(ReadOnlySpan<byte> text, int at)
    {
        while (at < text.Length && text[at] is (byte)' ' or (>= (byte)'\t' and <= (byte)'\r'))
        {
            at++;
        }

        return at;
    }

    public static int After(ReadOnlySpan<byte> text, int at, SearchValues<byte> bytes) =>
        text[at..].IndexOfAnyExcept(bytes) is >= 0 and var length ? at + length : text.Length;

    /// <summary>Returns the position just after the closing quote of the string that starts at <paramref name="at"/>; -1 if the string is not closed.</summary>
    public static int EndOfString(ReadOnlySpan<byte> text, int at)
    {
        byte quote = text[at++];
        while (at < text.Length && text[at..].IndexOfAny(quote, (byte)'\\') is >= 0 and var length)
        {
            at += length + 1;
            if (text[at - 1] == quote)
            {
                return at;
            }

            at++;
        }

        return -1;
    }

    /// <summary>
    /// Unescapes a string and returns its new length. As in Redis, only <c>\n</c>, <c>\r</c> and <c>\t</c> are special; any other escape stands for the
    /// character after the backslash.
    /// </summary>
    public static int Unescape(ReadOnlySpan<byte> text, Span<byte> room)
    {
        int length = 0;
        for (int at = 0; at < text.Length; at++)
        {
            room[length++] = text[at] != '\\' ? text[at] : text[++at] switch
            {
                (byte)'n' => (byte)'\n',
                (byte)'r' => (byte)'\r',
                (byte)'t' => (byte)'\t',
                var other => other,
            };
        }

        return length;
    }

    private static bool Is(ReadOnlySpan<byte> json, int at, char mark) => (uint)at < (uint)json.Length && json[at] == mark;

    private static int ReadScalar(ReadOnlySpan<byte> json, int at, out FilterValue value)
    {
        int end = EndOfScalar(json, at);
        value = default;
        switch (end < 0 ? 0 : json[at])
        {
            case '"':
                value = new(FilterValueKind.PlainText, at + 1, end - at - 2);
                return end;
            case 't' or 'f' or 'n':
                value = json[at] == 'n' ? default : FilterValue.Of(json[at] == 't');
                return end == json.Length || AfterBlanks(json, end) > end || ",]}"u8.Contains(json[end]) ? end : -1;
            case '-' or '+' or (>= '0' and <= '9') when DoubleReader.TryParseLimit(json[at..end], out double number):
                value = FilterValue.Of(number);
                return end;
            default:
                return -1;
        }
    }

    /// <summary>
    /// Validates a JSON array of scalars and nested arrays, and returns the position after it, or -1. It counts the nesting depth instead of recursing, so that
    /// deep nesting cannot overflow the stack.
    /// </summary>
    private static int EndOfScalarArrays(ReadOnlySpan<byte> json, int at)
    {
        for (int depth = 0; at >= 0; at = AfterPunctuation(json, at, ','))
        {
            bool hasOpened = false;
            for (; Is(json, at, '['); at = AfterBlanks(json, at + 1))
            {
                (depth, hasOpened) = (depth + 1, true);
            }

            at = hasOpened && Is(json, at, ']') ? at : ReadScalar(json, at, out _);
            while (at >= 0 && Is(json, at = AfterBlanks(json, at), ']'))
            {
                at++;
                if (--depth == 0)
                {
                    return at;
                }
            }
        }

        return -1;
    }

    private static int EndOfValue(ReadOnlySpan<byte> json, int at)
    {
        if (!Is(json, at, '[') && !Is(json, at, '{'))
        {
            return EndOfScalar(json, at);
        }

        (byte open, byte close) = (json[at], json[at] == '[' ? (byte)']' : (byte)'}');
        for (int depth = 0; at >= 0 && json[at..].IndexOfAny(open, close, (byte)'"') is >= 0 and var length;)
        {
            byte found = json[at += length];
            at = found == '"' ? EndOfString(json, at) : at + 1;
            depth += found == open ? 1 : found == close ? -1 : 0;
            if (depth == 0)
            {
                return at;
            }
        }

        return -1;
    }

    private static int EndOfScalar(ReadOnlySpan<byte> json, int at)
    {
        ReadOnlySpan<byte> rest = json[at..];
        return rest switch
        {
            [(byte)'"', ..] => EndOfString(json, at),
            _ when rest.StartsWith("true"u8) || rest.StartsWith("null"u8) => at + "true".Length,
            _ when rest.StartsWith("false"u8) => at + "false".Length,
            _ => After(json, at, NumberBytes) is var end && end > at ? end : -1,
        };
    }
}
