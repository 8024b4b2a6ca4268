using System.Diagnostics;
using System.Globalization;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// Encodes scores as Redis does in compact sorted sets. Whole numbers up to 2^62 are stored as integers, so negative zero becomes 0. Other numbers are stored
/// as text with 17 significant digits (C's %.17g), and infinities as <c>inf</c> and <c>-inf</c>.
/// </summary>
internal static class ScoreText
{
    /// <summary>Bytes that are enough for any score.</summary>
    public const int MaxLength = 32;

    private const double WholeLimit = 1L << 62;

    /// <summary>The element that stands for a score; its text is in <paramref name="scratch"/>, of <see cref="MaxLength"/> bytes.</summary>
    public static Element Write(double score, Span<byte> scratch)
    {
        Debug.Assert(!double.IsNaN(score));
        if (Math.Abs(score) <= WholeLimit && score == (long)score)
        {
            return new Element((long)score);
        }

        if (double.IsInfinity(score))
        {
            var name = score > 0 ? "inf"u8 : "-inf"u8;
            name.CopyTo(scratch);
            return new Element(scratch[..name.Length]);
        }

        score.TryFormat(scratch, out var length, "g17", CultureInfo.InvariantCulture);
        return new Element(scratch[..length]);
    }

    /// <summary>The score that an element encodes. Invalid text, which no sorted set contains, reads as 0, as in Redis.</summary>
    public static double Read(Element element)
    {
        if (element.IsInteger)
        {
            return element.Integer;
        }

        var text = element.Text;
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var score))
        {
            return score;
        }

        return text.SequenceEqual("inf"u8) ? double.PositiveInfinity : text.SequenceEqual("-inf"u8) ? double.NegativeInfinity : 0;
    }
}
