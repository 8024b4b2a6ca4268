using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Search.Documents;

/// <summary>Parses numbers from hash fields and formats numbers for search results, in the same way as Redis's search module.</summary>
internal static class SearchNumberFormat
{
    /// <summary>The buffer size that suffices for any number written by <see cref="Format"/>.</summary>
    public const int LengthMax = 32;

    // The length limit in bytes for a text that is parsed as a number, as in Redis.
    private const int InputLengthMax = 5 * 1024;
    private const double TwoToThe63 = 9223372036854775808.0;

    /// <summary>Writes a whole number with all its digits, and any other as <c>%.12g</c> of C does. Returns the length.</summary>
    public static int Format(double value, Span<byte> destination)
    {
        if (!double.IsFinite(value))
        {
            ReadOnlySpan<byte> name = double.IsNaN(value) ? "nan"u8 : value > 0 ? "inf"u8 : "-inf"u8;
            name.CopyTo(destination);
            return name.Length;
        }

        int length;
        if (value is >= -TwoToThe63 and < TwoToThe63 && double.IsInteger(value))
        {
            ((long)value).TryFormat(destination, out length, default, CultureInfo.InvariantCulture);
        }
        else
        {
            value.TryFormat(destination, out length, "g12", CultureInfo.InvariantCulture);
        }

        return length;
    }

    /// <summary>The output of <see cref="Format"/> as an array.</summary>
    public static byte[] ToBytes(double value)
    {
        Span<byte> text = stackalloc byte[LengthMax];
        return text[..Format(value, text)].ToArray();
    }

    /// <summary>Reads all of <paramref name="text"/> as a number or an infinity. Blanks, NaN and numbers beyond a double are refused.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double value)
    {
        value = 0;
        return text.Length <= InputLengthMax && DoubleReader.TryParse(text, out value);
    }
}
