using System.Numerics;

namespace AkkaKv.Protocol;

/// <summary>
/// Finds short decimal digits for a double by Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with Integers", 2010).
/// </summary>
/// <remarks>
/// .NET's round-trip format always finds the shortest digits. Grisu2, which Redis uses, sometimes finds a longer or a neighbouring form (1e23 has sixteen
/// nines). Both read back as the same double, but only this one gives the same replies and digests as Redis.
/// </remarks>
internal static class Grisu2DoubleFormatter
{
    private const int FractionBits = 52;
    private const ulong HiddenBit = 1UL << FractionBits;
    private const int ExponentBias = 1075;

    // The table of cached powers holds every eighth power of ten.
    private const int FirstPower = -348;
    private const int PowerStep = 8;
    private const int PowerCount = 87;

    // The smallest and largest number of fractional bits that a double may have after scaling by a power of ten. In the Grisu paper these are gamma and alpha,
    // negated.
    private const int ScaledBitsMin = 32;
    private const int ScaledBitsMax = 60;

    private const double DigitsPerBit = 0.30102999566398114;

    private static readonly (ulong Significand, int Exponent)[] Powers =
        [.. Enumerable.Range(0, PowerCount).Select(i => PowerOfTen(FirstPower + (i * PowerStep)))];

    /// <summary>
    /// Converts a positive, finite double to decimal digits. The result times ten to the power of <paramref name="exponent"/> parses back to the same double.
    /// </summary>
    public static ulong ToDecimal(double value, out int exponent)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(value);
        int biased = (int)(bits >> FractionBits);
        ulong significand = (bits & (HiddenBit - 1)) | (biased == 0 ? 0 : HiddenBit);

        // Every number between the midpoints to this double's two neighbours parses back to this double. For a power of two, the lower neighbour is only half
        // as far away as the upper neighbour.
        int shift = BitOperations.LeadingZeroCount(significand);
        int binaryExponent = Math.Max(biased, 1) - ExponentBias - shift;
        ulong exact = significand << shift;
        ulong halfGap = 1UL << (shift - 1);
        ulong lowerGap = significand == HiddenBit ? halfGap / 2 : halfGap;

        int index = PowerFor(binaryExponent);
        ulong power = Powers[index].Significand;
        exponent = -(FirstPower + (index * PowerStep));

        // Each scaled bound may be off by one after rounding, so narrow the interval by one at both ends. Every number in it then still parses back to the same
        // double.
        ulong upper = Multiply(exact + halfGap, power) - 1;
        ulong lower = Multiply(exact - lowerGap, power) + 1;
        return Shorten(upper, upper - lower, upper - Multiply(exact, power), ScaledBits(binaryExponent, index), ref exponent);
    }

    /// <summary>
    /// Generates decimal digits from the upper bound of the double's rounding interval until the remainder is within that interval. All values are fixed-point
    /// numbers with <paramref name="bits"/> fractional bits.
    /// </summary>
    private static ulong Shorten(ulong upper, ulong width, ulong toExact, int bits, ref int exponent)
    {
        ulong one = 1UL << bits;
        ulong digits = upper >> bits;
        ulong rest = upper & (one - 1);
        ulong unit = one;
        while (rest <= width && digits >= 10 && (digits % 10 * unit) + rest <= width)
        {
            rest += digits % 10 * unit;
            digits /= 10;
            unit *= 10;
            exponent++;
        }

        while (rest > width)
        {
            rest *= 10;
            width *= 10;
            toExact *= 10;
            digits = (digits * 10) + (rest >> bits);
            rest &= one - 1;
            exponent--;
        }

        // Of the decimal numbers of this length that parse back to the double, choose the one nearest to the double's exact value.
        while (rest < toExact && width - rest >= unit && (rest + unit < toExact || toExact - rest > rest + unit - toExact))
        {
            digits--;
            rest += unit;
        }

        return digits;
    }

    /// <summary>
    /// Chooses the cached power of ten by which Grisu scales a double with this binary exponent. Where two powers would do, it must choose the same one as
    /// Redis, because the choice affects the last digit of some values.
    /// </summary>
    private static int PowerFor(int binaryExponent)
    {
        int index = ((int)(-(binaryExponent + PowerCount) * DigitsPerBit) - FirstPower) / PowerStep;
        while (ScaledBits(binaryExponent, index) is var bits and (< ScaledBitsMin or > ScaledBitsMax))
        {
            index += bits > ScaledBitsMax ? 1 : -1;
        }

        return index;
    }

    private static int ScaledBits(int binaryExponent, int index) => -(binaryExponent + Powers[index].Exponent + 64);

    /// <summary>The upper 64 bits of a 128-bit product, rounded.</summary>
    private static ulong Multiply(ulong left, ulong right) => Math.BigMul(left, right, out ulong low) + (low >> 63);

    /// <summary>A power of ten as 64 significant bits, rounded, and a binary exponent.</summary>
    private static (ulong Significand, int Exponent) PowerOfTen(int power)
    {
        const int Precision = 1280;
        BigInteger magnitude = BigInteger.Pow(10, Math.Abs(power));
        BigInteger scaled = power >= 0 ? magnitude << Precision : (BigInteger.One << Precision) / magnitude;
        int excess = (int)scaled.GetBitLength() - 64;
        return ((ulong)(((scaled >> (excess - 1)) + 1) >> 1), excess - Precision);
    }
}
