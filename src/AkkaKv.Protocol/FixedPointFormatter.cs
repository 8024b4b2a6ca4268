using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// Writes a binary floating point number of ordinary size with a given number of decimals, exactly, in 128-bit arithmetic. Trailing zeros and the sign of a
/// zero are left out. The methods return the length, or 0 for a number that the caller must format in its general way: a huge or tiny one, or a tie.
/// </summary>
public static class FixedPointFormatter
{
    /// <summary>A buffer size in bytes that fits any result: a sign, 20 digits, a point and 19 decimals.</summary>
    public const int MaxLength = 41;

    private const int FractionBits = 52;
    private const int ExponentBias = 1075;

    /// <summary>The powers of ten that fit in 64 bits.</summary>
    public static ReadOnlySpan<ulong> PowersOfTen =>
    [
        1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000, 10_000_000_000,
        100_000_000_000, 1_000_000_000_000, 10_000_000_000_000, 100_000_000_000_000, 1_000_000_000_000_000,
        10_000_000_000_000_000, 100_000_000_000_000_000, 1_000_000_000_000_000_000, 10_000_000_000_000_000_000,
    ];

    /// <summary>Writes a double with 17 significant digits, like C's <c>%.17g</c>, in at most 23 bytes.</summary>
    public static int FormatSignificant(double value, Span<byte> destination)
    {
        double size = Math.Abs(value);
        if (size is not (>= 0.001 and < 1e15))
        {
            return 0;
        }

        int decimals = size < 0.01 ? 19 : size < 0.1 ? 18 : 17;
        for (int digits = 0; (ulong)(long)size >= PowersOfTen[digits]; digits++)
        {
            decimals--;
        }

        return Format(value, decimals, destination);
    }

    /// <summary>Returns any double with exactly 1 to 19 decimals, like .NET's format F, which computes with big integers.</summary>
    public static string ToPaddedString(double value, int decimals)
    {
        Span<byte> digits = stackalloc byte[MaxLength];
        digits.Fill((byte)'0');
        int length = double.IsNegative(value) ? 0 : value == 0 ? 1 : Format(value, decimals, digits);
        if (length == 0)
        {
            return value.ToString("F" + decimals.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        }

        int point = digits[..length].IndexOf((byte)'.') is >= 0 and int found ? found : length;
        digits[point] = (byte)'.';
        return Encoding.ASCII.GetString(digits[..(point + 1 + decimals)]);
    }

    /// <summary>Writes a double with up to 19 decimals.</summary>
    public static int Format(double value, int decimals, Span<byte> destination)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(Math.Abs(value));
        const ulong HiddenBit = 1UL << FractionBits;
        return Format(value < 0, (bits & (HiddenBit - 1)) | HiddenBit, (int)(bits >> FractionBits) - ExponentBias, decimals, destination);
    }

    /// <summary>Writes mantissa * 2^exponent with up to 19 decimals.</summary>
    public static int Format(bool negative, ulong mantissa, int exponent, int decimals, Span<byte> destination)
    {
        if (exponent is >= 0 or <= -128)
        {
            return 0;
        }

        int shift = -exponent;
        ulong whole = shift < 64 ? mantissa >> shift : 0;
        ulong high = Math.BigMul(mantissa - (whole << shift), PowersOfTen[decimals], out ulong low);
        UInt128 scaled = new(high, low);
        UInt128 dropped = scaled << (128 - shift);
        UInt128 half = new(1UL << 63, 0);
        if (dropped == half)
        {
            return 0;
        }

        ulong fraction = (ulong)(scaled >> shift) + (dropped > half ? 1UL : 0);
        if (fraction == PowersOfTen[decimals])
        {
            (whole, fraction) = (whole + 1, 0);
        }

        destination[0] = (byte)'-';
        int sign = negative && (whole | fraction) != 0 ? 1 : 0;
        Utf8Formatter.TryFormat(whole, destination[sign..], out int length);
        length += sign;
        if (fraction == 0)
        {
            return length;
        }

        destination[length++] = (byte)'.';
        Utf8Formatter.TryFormat(fraction, destination[length..], out _, new StandardFormat('D', (byte)decimals));
        return length + 1 + destination.Slice(length, decimals).LastIndexOfAnyExcept((byte)'0');
    }
}
