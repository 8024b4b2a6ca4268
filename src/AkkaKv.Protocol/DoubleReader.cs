using System.Globalization;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// Reads a double as C's strtod does: decimal with optional point and exponent, hexadecimal with a binary exponent (0x1.8p3), "inf", "infinity" and "nan" in
/// any case.
/// </summary>
public static class DoubleReader
{
    // The maximum number of hexadecimal digits that fit in 64 bits. Any further digits of a number affect the result only by whether they are all zero.
    private const int HexDigitsMax = 16;
    private const int ExponentMax = 100_000;

    /// <summary>
    /// Parses all of <paramref name="text"/> as a double. Returns false where Redis replies "value is not a valid float": for blanks, trailing characters, NaN
    /// or non-numeric text, overflow, and underflow to zero.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double value)
    {
        value = 0;
        return !text.IsEmpty && !IsBlank(text[0])
            && Read(text, out value, out bool outOfRange) == text.Length
            && !outOfRange && !double.IsNaN(value);
    }

    /// <summary>
    /// Parses the minimum or maximum of a sorted set score range. Parsing is lenient: leading blanks are skipped, an empty text is 0, a zero byte ends the
    /// text, and overflow gives infinity.
    /// </summary>
    public static bool TryParseLimit(ReadOnlySpan<byte> text, out double value)
    {
        text = CString.Of(text);
        return Read(text, out value, out _) == text.Length && !double.IsNaN(value);
    }

    /// <summary>
    /// Parses the numeric value by which SORT orders an element. It is as lenient as the parsing of a score range's bounds, except that overflow and underflow
    /// are refused.
    /// </summary>
    public static bool TryParseWeight(ReadOnlySpan<byte> text, out double value)
    {
        text = CString.Of(text);
        return Read(text, out value, out bool outOfRange) == text.Length && !outOfRange && !double.IsNaN(value);
    }

    /// <summary>
    /// Whether all Redis-compatible servers parse this valid number the same way. Servers that do not use strtod treat hexadecimal numbers, leading blanks,
    /// zero bytes and empty text differently.
    /// </summary>
    public static bool IsPortable(ReadOnlySpan<byte> text) => !text.IsEmpty && !IsBlank(text[0]) && !text.ContainsAny((byte)'x', (byte)'X', (byte)0);

    /// <summary>Parses the longest prefix that is a number. Returns its length, or 0 if there is none.</summary>
    private static int Read(ReadOnlySpan<byte> text, out double value, out bool outOfRange)
    {
        outOfRange = false;
        if (PlainDecimalReader.TryParse(text, out value))
        {
            return text.Length;
        }

        int at = 0;
        while (at < text.Length && IsBlank(text[at]))
        {
            at++;
        }

        bool negative = at < text.Length && text[at] == '-';
        if (at < text.Length && text[at] is (byte)'-' or (byte)'+')
        {
            at++;
        }

        ReadOnlySpan<byte> number = text[at..];
        int length = ReadName(number, out value);
        if (length == 0)
        {
            length = ReadHexadecimal(number, out value, out outOfRange);
        }

        if (length == 0)
        {
            length = ReadDecimal(number, out value, out outOfRange);
        }

        value = negative ? -value : value;
        return length == 0 ? 0 : at + length;
    }

    private static int ReadName(ReadOnlySpan<byte> text, out double value)
    {
        value = 0;
        if (text.Length < 3 || !char.IsAsciiLetter((char)text[0]))
        {
            return 0;
        }

        if (Ascii.EqualsIgnoreCase(text[..3], "nan"u8))
        {
            value = double.NaN;
            return 3;
        }

        if (!Ascii.EqualsIgnoreCase(text[..3], "inf"u8))
        {
            return 0;
        }

        value = double.PositiveInfinity;
        return text.Length >= 8 && Ascii.EqualsIgnoreCase(text[..8], "infinity"u8) ? 8 : 3;
    }

    private static int ReadDecimal(ReadOnlySpan<byte> text, out double value, out bool outOfRange)
    {
        int at = CountDigits(text);
        int digits = at;
        if (at < text.Length && text[at] == '.')
        {
            int fraction = CountDigits(text[(at + 1)..]);
            digits += fraction;
            at += fraction + 1;
        }

        value = 0;
        outOfRange = false;
        if (digits == 0)
        {
            return 0;
        }

        bool isZero = !text[..at].ContainsAnyInRange((byte)'1', (byte)'9');
        at += CountExponent(text[at..], (byte)'e');
        double.TryParse(text[..at], NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out value);
        outOfRange = double.IsInfinity(value) || (value == 0 && !isZero);
        return at;
    }

    private static int ReadHexadecimal(ReadOnlySpan<byte> text, out double value, out bool outOfRange)
    {
        value = 0;
        outOfRange = false;
        if (text.Length < 3 || text[0] != '0' || (text[1] | 0x20) != 'x')
        {
            return 0;
        }

        ulong mantissa = 0;
        int used = 0, exponent = 0, digits = 0, at = 2;
        bool hasPoint = false, hasMore = false;
        for (; at < text.Length; at++)
        {
            if (text[at] == '.' && !hasPoint)
            {
                hasPoint = true;
                continue;
            }

            if (!char.IsAsciiHexDigit((char)text[at]))
            {
                break;
            }

            digits++;
            ulong digit = (ulong)(text[at] <= '9' ? text[at] - '0' : (text[at] | 0x20) - 'a' + 10);
            if (used < HexDigitsMax)
            {
                mantissa = (mantissa << 4) | digit;
                used += mantissa == 0 ? 0 : 1;
                exponent -= hasPoint ? 4 : 0;
            }
            else
            {
                hasMore |= digit != 0;
                exponent += hasPoint ? 0 : 4;
            }
        }

        if (digits == 0)
        {
            return 0;
        }

        int exponentLength = CountExponent(text[at..], (byte)'p');
        if (exponentLength > 0)
        {
            exponent += ReadExponent(text.Slice(at + 1, exponentLength - 1));
        }

        // Set the mantissa's lowest bit if nonzero digits were dropped. The 64-bit mantissa has more precision than a double, so the conversion then rounds
        // once and correctly.
        value = Math.ScaleB((double)(mantissa | (hasMore ? 1ul : 0)), exponent);
        outOfRange = double.IsInfinity(value) || (value == 0 && mantissa != 0);
        return at + exponentLength;
    }

    /// <summary>Returns the length of the exponent, such as "e-12", at the start of the text; 0 if there is none or it has no digits.</summary>
    private static int CountExponent(ReadOnlySpan<byte> text, byte letter)
    {
        if (text.Length < 2 || (text[0] | 0x20) != letter)
        {
            return 0;
        }

        int sign = text[1] is (byte)'-' or (byte)'+' ? 1 : 0;
        int digits = CountDigits(text[(1 + sign)..]);
        return digits == 0 ? 0 : 1 + sign + digits;
    }

    private static int ReadExponent(ReadOnlySpan<byte> text)
    {
        int exponent = 0;
        foreach (byte digit in text)
        {
            if (digit is not ((byte)'-' or (byte)'+'))
            {
                exponent = Math.Min((exponent * 10) + (digit - '0'), ExponentMax);
            }
        }

        return text[0] == '-' ? -exponent : exponent;
    }

    private static int CountDigits(ReadOnlySpan<byte> text)
    {
        int other = text.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        return other < 0 ? text.Length : other;
    }

    private static bool IsBlank(byte character) => character is (byte)' ' or (>= 9 and <= 13);
}
