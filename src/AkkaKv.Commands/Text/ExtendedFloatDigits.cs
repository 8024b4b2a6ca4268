using System.Globalization;
using System.Numerics;

namespace AkkaKv.Commands.Text;

/// <summary>Writes an <see cref="ExtendedFloat"/> with 17 significant digits, as C's <c>%.17Lg</c> does.</summary>
internal static class ExtendedFloatDigits
{
    private const int Digits = 17;
    private const int PlainExponentMin = -4;

    private static readonly BigInteger Limit = BigInteger.Pow(10, Digits);

    public static string Format(ExtendedFloat value)
    {
        string sign = value.IsNegative ? "-" : "";
        if (value.IsInfinite || value.IsZero)
        {
            return sign + (value.IsZero ? "0" : "inf");
        }

        // The estimate of the decimal exponent is never too high.
        (ulong mantissa, int binaryExponent) = value.Parts;
        int exponent = (int)Math.Floor(((BitOperations.Log2(mantissa) + binaryExponent) * Math.Log10(2)) - 1e-9);
        BigInteger rounded;
        while ((rounded = Scale(mantissa, binaryExponent, Digits - 1 - exponent)) >= Limit)
        {
            exponent++;
        }

        string digits = rounded.ToString(CultureInfo.InvariantCulture);
        return sign + exponent switch
        {
            < PlainExponentMin or >= Digits => WithPoint(digits, 1) + exponent.ToString("'e+'00;'e-'00", CultureInfo.InvariantCulture),
            < 0 => WithPoint(new string('0', -exponent) + digits, 1),
            _ => WithPoint(digits, exponent + 1),
        };
    }

    private static string WithPoint(string digits, int whole) => digits.Insert(whole, ".").TrimEnd('0').TrimEnd('.');

    /// <summary>Multiplies by powers of two and ten, and rounds to the nearest integer, ties to even.</summary>
    private static BigInteger Scale(ulong mantissa, int twos, int tens)
    {
        BigInteger numerator = ((BigInteger)mantissa << Math.Max(twos, 0)) * BigInteger.Pow(10, Math.Max(tens, 0));
        BigInteger denominator = BigInteger.Pow(10, Math.Max(-tens, 0)) << Math.Max(-twos, 0);
        BigInteger quotient = BigInteger.DivRem(numerator, denominator, out BigInteger remainder);
        int half = (2 * remainder).CompareTo(denominator);
        return half > 0 || (half == 0 && !quotient.IsEven) ? quotient + 1 : quotient;
    }
}
