using System.Buffers.Text;

namespace AkkaKv.Protocol;

/// <summary>Formats doubles as Redis does since 7.2: with the fewest digits that read back as the same value.</summary>
public static class ShortestDoubleFormatter
{
    /// <summary>A buffer size in bytes that fits the text of any double.</summary>
    public const int MaxLength = 32;

    // The largest whole-valued double that Redis formats as a plain integer.
    private const double WholeMax = 1L << 62;

    // The limits on a number's trailing zeros, decimal places and magnitude that decide whether Redis writes the number with an exponent.
    private const int TrailingZerosMax = 7;
    private const int DecimalsMax = 6;
    private const int PlainMagnitudeMax = 3;

    /// <summary>Formats a double for a reply, and returns the length.</summary>
    public static int Format(double value, Span<byte> destination) =>
        value == 0 ? FormatDigits(value, destination) : FormatArgument(double.IsNaN(value) ? Math.Abs(value) : value, destination);

    /// <summary>
    /// Formats a number that a script passes as a command argument, and returns the length. Unlike in replies, negative zero is written without a sign, and NaN
    /// may be written with one.
    /// </summary>
    public static int FormatArgument(double value, Span<byte> destination) =>
        Math.Abs(value) <= WholeMax && value == (long)value ? FormatInteger((long)value, destination) : FormatDigits(value, destination);

    /// <summary>Writes a double with no special case for whole numbers (<c>1e+8</c>), as DEBUG DIGEST hashes scores; returns the length.</summary>
    public static int FormatDigits(double value, Span<byte> destination)
    {
        int sign = double.IsNegative(value) ? Copy("-"u8, destination) : 0;
        if (value == 0 || !double.IsFinite(value))
        {
            return sign + Copy(value == 0 ? "0"u8 : double.IsNaN(value) ? "nan"u8 : "inf"u8, destination[sign..]);
        }

        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        ulong significand = Grisu2DoubleFormatter.ToDecimal(Math.Abs(value), out int exponent);
        Utf8Formatter.TryFormat(significand, digits, out int count);
        return sign + Arrange(digits[..count], exponent, destination[sign..]);
    }

    /// <summary>Writes <paramref name="digits"/> times ten to the power of <paramref name="exponent"/>.</summary>
    private static int Arrange(ReadOnlySpan<byte> digits, int exponent, Span<byte> text)
    {
        int wholeDigits = digits.Length + exponent;
        int magnitude = wholeDigits - 1;
        if (exponent is >= 0 and <= TrailingZerosMax)
        {
            text[digits.Length..wholeDigits].Fill((byte)'0');
            digits.CopyTo(text);
            return wholeDigits;
        }

        if (exponent < 0 && (-exponent <= DecimalsMax || Math.Abs(magnitude) <= PlainMagnitudeMax))
        {
            if (wholeDigits > 0)
            {
                return WithPoint(digits, wholeDigits, text);
            }

            int first = 2 - wholeDigits;
            text[..first].Fill((byte)'0');
            text[1] = (byte)'.';
            return first + Copy(digits, text[first..]);
        }

        int length = digits.Length == 1 ? Copy(digits, text) : WithPoint(digits, 1, text);
        length += Copy(magnitude < 0 ? "e-"u8 : "e+"u8, text[length..]);
        return length + FormatInteger(Math.Abs(magnitude), text[length..]);
    }

    private static int WithPoint(ReadOnlySpan<byte> digits, int wholeDigits, Span<byte> text)
    {
        digits[..wholeDigits].CopyTo(text);
        text[wholeDigits] = (byte)'.';
        digits[wholeDigits..].CopyTo(text[(wholeDigits + 1)..]);
        return digits.Length + 1;
    }

    private static int FormatInteger(long value, Span<byte> text)
    {
        Utf8Formatter.TryFormat(value, text, out int length);
        return length;
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> text)
    {
        source.CopyTo(text);
        return source.Length;
    }
}
