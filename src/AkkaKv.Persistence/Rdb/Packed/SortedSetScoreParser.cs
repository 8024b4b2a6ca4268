using System.Buffers.Text;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Persistence.Rdb.Packed;

/// <summary>
/// Parses the sorted set scores that an RDB stores as text. It accepts a decimal number, with or without an exponent, or an infinity, as C's strtod reads them.
/// </summary>
internal static class SortedSetScoreParser
{
    /// <summary>Parses the whole text as a sorted set's score. Returns false for anything else, including "nan".</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double score)
    {
        var unsigned = text is [(byte)'+' or (byte)'-', ..] ? text[1..] : text;
        if (unsigned.SequenceEqual("inf"u8) || unsigned.SequenceEqual("infinity"u8))
        {
            score = text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
            return true;
        }

        // The score must start with a digit or a decimal point after its sign, which rejects words that .NET parses as numbers and C does not.
        return Utf8Parser.TryParse(text, out score, out var used) && used == text.Length && unsigned[0] is (>= (byte)'0' and <= (byte)'9') or (byte)'.'
            && !double.IsNaN(score);
    }

    /// <summary>Reads a sorted set's score from a listpack entry.</summary>
    public static bool TryRead(CollectionElement element, out double score)
    {
        if (!element.IsInteger)
        {
            return TryParse(element.Text, out score);
        }

        score = element.Integer;
        return true;
    }
}
