using System.Globalization;
using System.Numerics;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Text;

/// <summary>
/// Parses an <see cref="ExtendedFloat"/> as Redis does with C's strtold. It accepts decimals with an optional point and exponent, hexadecimal with a binary
/// exponent (0x1.8p3), and case-insensitive "inf" or "infinity". It rejects NaN, whitespace, trailing characters, and values that overflow or underflow to
/// zero.
/// </summary>
public static class ExtendedFloatReader
{
    // So many digits fit in 128 bits, and dividing by so many decimals leaves more bits than rounding needs.
    private const int PlainLengthMax = 38;
    private const int PlainDecimalsMax = 18;

    /// <summary>Reads the whole <paramref name="text"/>; false when Redis would say "value is not a valid float".</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ExtendedFloat value)
    {
        value = default;
        if (text.IsEmpty || text.Length > ExtendedFloat.MaxTextLength)
        {
            return false;
        }

        bool negative = text[0] == '-';
        ReadOnlySpan<byte> number = text[0] is (byte)'-' or (byte)'+' ? text[1..] : text;
        if (TryReadPlain(negative, number, out value))
        {
            return true;
        }

        if (Ascii.EqualsIgnoreCase(number, "inf"u8) || Ascii.EqualsIgnoreCase(number, "infinity"u8))
        {
            value = ExtendedFloat.Infinity(negative);
            return true;
        }

        if (number is not [(>= (byte)'0' and <= (byte)'9') or (byte)'.', ..])
        {
            return false;
        }

        bool hexadecimal = number.Length > 2 && number[0] == '0' && (number[1] | 0x20) == 'x';
        if (hexadecimal)
        {
            number = number[2..];
        }

        if (!TryReadDigits(number, hexadecimal, out BigInteger digits, out int fractionDigits, out int consumed)
            || !TryReadExponent(number[consumed..], hexadecimal ? (byte)'p' : (byte)'e', out int exponent))
        {
            return false;
        }

        if (digits.IsZero)
        {
            value = ExtendedFloat.Round(negative, BigInteger.Zero, 0, false);
            return true;
        }

        return hexadecimal
            ? TryScaleBinary(negative, digits, exponent - 4L * fractionDigits, out value)
            : TryScaleDecimal(negative, digits, exponent - (long)fractionDigits, out value);
    }

    /// <summary>Divides digits by ten to the power of at most 18 decimals.</summary>
    internal static ExtendedFloat Scale(bool negative, UInt128 digits, int decimals)
    {
        int shift = (int)UInt128.LeadingZeroCount(digits);
        (UInt128 quotient, UInt128 remainder) = UInt128.DivRem(digits << shift, FixedPointFormatter.PowersOfTen[decimals]);
        return ExtendedFloat.Round(negative, quotient, -shift, remainder != 0);
    }

    /// <summary>Reads a short decimal number without an exponent, as the commands store it, without big integers.</summary>
    private static bool TryReadPlain(bool negative, ReadOnlySpan<byte> text, out ExtendedFloat value)
    {
        value = default;
        int point = text.IndexOf((byte)'.');
        int decimals = point < 0 ? 0 : text.Length - point - 1;
        if (text.Length is 0 or > PlainLengthMax || point == 0 || decimals > PlainDecimalsMax)
        {
            return false;
        }

        UInt128 digits = 0;
        for (int i = 0; i < text.Length; i++)
        {
            uint digit = (uint)(text[i] - '0');
            if (digit <= 9)
            {
                digits = (digits * 10) + digit;
            }
            else if (i != point)
            {
                return false;
            }
        }

        value = Scale(negative, digits, decimals);
        return true;
    }

    private static bool TryReadDigits(
        ReadOnlySpan<byte> text, bool hexadecimal, out BigInteger digits, out int fractionDigits, out int consumed)
    {
        StringBuilder collected = new(hexadecimal ? "0" : "");
        int point = -1;
        consumed = 0;
        for (; consumed < text.Length; consumed++)
        {
            char character = (char)text[consumed];
            if (character == '.' && point < 0)
            {
                point = consumed;
            }
            else if (hexadecimal ? char.IsAsciiHexDigit(character) : char.IsAsciiDigit(character))
            {
                collected.Append(character);
            }
            else
            {
                break;
            }
        }

        fractionDigits = point < 0 ? 0 : consumed - point - 1;
        digits = BigInteger.Zero;
        int count = consumed - (point < 0 ? 0 : 1);
        if (count == 0)
        {
            return false;
        }

        NumberStyles style = hexadecimal ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
        digits = BigInteger.Parse(collected.ToString(), style, CultureInfo.InvariantCulture);
        return true;
    }

    /// <summary>Parses an optional exponent such as "e-12". Huge exponents are clamped, because they overflow or underflow anyway.</summary>
    private static bool TryReadExponent(ReadOnlySpan<byte> text, byte letter, out int exponent)
    {
        exponent = 0;
        if (text.IsEmpty)
        {
            return true;
        }

        if ((text[0] | 0x20) != letter)
        {
            return false;
        }

        text = text[1..];
        bool negative = !text.IsEmpty && text[0] == '-';
        if (!text.IsEmpty && text[0] is (byte)'-' or (byte)'+')
        {
            text = text[1..];
        }

        if (text.IsEmpty)
        {
            return false;
        }

        foreach (byte digit in text)
        {
            if (!char.IsAsciiDigit((char)digit))
            {
                return false;
            }

            exponent = Math.Min(exponent * 10 + (digit - '0'), 10_000_000);
        }

        exponent = negative ? -exponent : exponent;
        return true;
    }

    private static bool TryScaleDecimal(bool negative, BigInteger digits, long exponent, out ExtendedFloat value)
    {
        // 80-bit floats range from about 1e-4951 to 1e+4932, so a value clearly outside that range is not worth calculating.
        double magnitude = BigInteger.Log10(digits) + exponent;
        if (magnitude is > 4940 or < -4960)
        {
            value = default;
            return false;
        }

        value = exponent >= 0
            ? ExtendedFloat.Divide(negative, digits * BigInteger.Pow(10, (int)exponent), BigInteger.One)
            : ExtendedFloat.Divide(negative, digits, BigInteger.Pow(10, (int)-exponent));
        return !value.IsInfinite && !value.IsZero;
    }

    private static bool TryScaleBinary(bool negative, BigInteger digits, long exponent, out ExtendedFloat value)
    {
        if (digits.GetBitLength() + exponent is > 17000 or < -17000)
        {
            value = default;
            return false;
        }

        value = ExtendedFloat.Round(negative, digits, (int)exponent, false);
        return !value.IsInfinite && !value.IsZero;
    }
}
