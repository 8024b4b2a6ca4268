using System.Diagnostics;
using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// Encodes scores as Redis does in compact sorted sets. Whole numbers up to 2^62 are stored as integers, so negative zero becomes 0. Other numbers are stored
/// as text with 17 significant digits (C's %.17g), and infinities as <c>inf</c> and <c>-inf</c>.
/// </summary>
internal static class ListpackScoreEncoding
{
    /// <summary>The size in bytes of a buffer that can hold any sorted set score as text.</summary>
    public const int MaxLength = 32;

    private const double IntegerScoreMax = 1L << 62;

    /// <summary>
    /// Encodes a sorted set score as a listpack element. If the encoding is text, it is written to <paramref name="scratch"/>, which must have
    /// <see cref="MaxLength"/> bytes.
    /// </summary>
    public static CollectionElement Write(double score, Span<byte> scratch)
    {
        Debug.Assert(!double.IsNaN(score));
        if (Math.Abs(score) <= IntegerScoreMax && score == (long)score)
        {
            return new CollectionElement((long)score);
        }

        return new CollectionElement(scratch[..ReplyWriter.FormatDouble(score, scratch)]);
    }

    /// <summary>Decodes a sorted set score from a listpack element. As in Redis, invalid text reads as 0, although no sorted set contains any.</summary>
    public static double Read(CollectionElement element)
    {
        if (element.IsInteger)
        {
            return element.Integer;
        }

        var text = element.Text;
        if (PlainDecimalReader.TryParse(text, out var score) || double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out score))
        {
            return score;
        }

        return text.SequenceEqual("inf"u8) ? double.PositiveInfinity : text.SequenceEqual("-inf"u8) ? double.NegativeInfinity : 0;
    }
}
