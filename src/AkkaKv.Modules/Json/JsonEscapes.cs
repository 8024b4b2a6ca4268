using System.Buffers;

namespace AkkaKv.Modules.Json;

/// <summary>The bytes that JSON text cannot have inside a string. As in Redis, nothing else is escaped on output.</summary>
internal static class JsonEscapes
{
    /// <summary>Bytes of the longest escape, <c>\u001f</c>.</summary>
    public const int LongestEscape = 6;

    /// <summary>The bytes that must be escaped in a JSON string: the quote, the backslash and the control characters.</summary>
    public static readonly SearchValues<byte> BytesToEscape = SearchValues.Create(
        [(byte)'"', (byte)'\\', .. Enumerable.Range(0, ' ').Select(code => (byte)code)]);

    /// <summary>The letter of a byte's short JSON escape, such as n for a line feed; 0 if the byte needs a <c>\u</c> escape.</summary>
    public static byte LetterOf(byte code) => code switch
    {
        (byte)'"' or (byte)'\\' => code,
        (byte)'\b' => (byte)'b',
        (byte)'\f' => (byte)'f',
        (byte)'\n' => (byte)'n',
        (byte)'\r' => (byte)'r',
        (byte)'\t' => (byte)'t',
        _ => 0,
    };

    /// <summary>The byte that a JSON escape's letter stands for, such as a line feed for n; -1 if the letter is not a short escape.</summary>
    public static int CodeOf(byte letter) => letter switch
    {
        (byte)'"' or (byte)'\\' or (byte)'/' => letter,
        (byte)'b' => '\b',
        (byte)'f' => '\f',
        (byte)'n' => '\n',
        (byte)'r' => '\r',
        (byte)'t' => '\t',
        _ => -1,
    };

    /// <summary>The length in bytes of a string after JSON escaping, not counting the quotes.</summary>
    public static long EscapedLength(ReadOnlySpan<byte> text)
    {
        long length = text.Length;
        for (int at; (at = text.IndexOfAny(BytesToEscape)) >= 0; text = text[(at + 1)..])
        {
            length += LetterOf(text[at]) == 0 ? LongestEscape - 1 : 1;
        }

        return length;
    }
}
