using System.Globalization;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Parses a number in JSON text. A number with no fraction or exponent becomes an integer if it fits in 64 bits; any other number becomes the nearest double.
/// </summary>
internal static class JsonNumberReader
{
    // The largest number of decimal digits that always fits in a signed 64-bit integer.
    private const int SafeDigits = 18;

    /// <summary>Reads the number at <paramref name="at"/> and advances past it. Returns null, or an error message for the new position.</summary>
    public static string? Read(ReadOnlySpan<byte> text, ref int at, JsonBuilder builder, FloatPrecision rounding, bool keepsAllDigits)
    {
        var start = at;
        var isNegative = text[at] == '-';
        at += isNegative ? 1 : 0;
        var digits = 0L;
        var wholeDigits = ReadDigits(text, ref at, ref digits);
        if (wholeDigits == 0)
        {
            return Missing(text, at);
        }

        if (wholeDigits > 1 && text[at - wholeDigits] == '0')
        {
            at -= wholeDigits - 1;
            return Missing(text, at);
        }

        var scale = 0;
        if (Skip(text, ref at, '.', '.') && (scale = ReadDigits(text, ref at, ref digits)) == 0)
        {
            return Missing(text, at);
        }

        var hasExponent = Skip(text, ref at, 'e', 'E');
        if (hasExponent)
        {
            Skip(text, ref at, '+', '-');
            if (ReadDigits(text, ref at, ref digits) == 0)
            {
                return Missing(text, at);
            }
        }

        var number = text[start..at];
        var isPlain = !hasExponent && rounding == FloatPrecision.AsWritten;
        if (isPlain && (wholeDigits + scale <= SafeDigits ? TryWriteShort(builder, isNegative, digits, scale) : scale == 0 && TryWriteLong(builder, number)))
        {
            return null;
        }

        var value = double.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture);
        var rounded = rounding.Round(value);
        if (!double.IsFinite(rounded))
        {
            at--;
            return double.IsFinite(value) ? $"value out of range for {rounding}" : "number out of range";
        }

        if (keepsAllDigits || rounding is FloatPrecision.AsWritten or FloatPrecision.F64)
        {
            builder.Float(rounded);
        }
        else
        {
            rounding.AppendShortest(rounded, builder);
        }

        return null;
    }

    private static bool TryWriteShort(JsonBuilder builder, bool isNegative, long digits, int scale)
    {
        // Negative zero must be stored as a float, because the integer and decimal encodings would lose its sign.
        if (isNegative && digits == 0)
        {
            return false;
        }

        if (scale == 0)
        {
            builder.Integer(isNegative ? -digits : digits);
        }
        else if (digits <= int.MaxValue && scale <= JsonBinaryFormat.DecimalScaleMax)
        {
            builder.Decimal((int)(isNegative ? -digits : digits), scale);
        }
        else
        {
            return false;
        }

        return true;
    }

    private static bool TryWriteLong(JsonBuilder builder, ReadOnlySpan<byte> number)
    {
        if (long.TryParse(number, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var signed))
        {
            builder.Integer(signed);
        }
        else if (ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var unsigned))
        {
            builder.Integer(unsigned);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>
    /// Reads consecutive decimal digits, accumulates their value in <paramref name="digits"/>, and returns how many were read. The value overflows silently if
    /// there are too many digits.
    /// </summary>
    private static int ReadDigits(ReadOnlySpan<byte> text, ref int at, ref long digits)
    {
        var start = at;
        for (; at < text.Length && char.IsAsciiDigit((char)text[at]); at++)
        {
            digits = unchecked((digits * 10) + (text[at] - '0'));
        }

        return at - start;
    }

    private static bool Skip(ReadOnlySpan<byte> text, ref int at, char one, char other)
    {
        var isThere = at < text.Length && (text[at] == one || text[at] == other);
        at += isThere ? 1 : 0;
        return isThere;
    }

    private static string Missing(ReadOnlySpan<byte> text, int at) => at == text.Length ? "EOF while parsing a value" : "invalid number";
}
