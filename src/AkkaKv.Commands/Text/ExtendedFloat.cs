using System.Numerics;
using System.Runtime.CompilerServices;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Text;

/// <summary>
/// The 80-bit floating point number that Redis calculates INCRBYFLOAT with (C's long double on x86: 64 bits of mantissa, 15 of
/// exponent). A double would answer 3.0 + 1.1 differently, and the result is stored and replicated as text, so it must be the same.
/// Exact arithmetic on integers, rounded once to the nearest, ties to even, as the processor does. Ordinary numbers fit in 128 bits, and allocate nothing.
/// </summary>
public readonly struct ExtendedFloat
{
    /// <summary>The longest number text that Redis parses, in bytes.</summary>
    public const int MaxTextLength = 5 * 1024 - 1;

    private const int MantissaBits = 64;
    private const ulong TopBit = 1UL << (MantissaBits - 1);
    private const int MinExponent = -16445;
    private const int MaxExponent = 16320;

    private readonly ulong _mantissa;
    private readonly int _exponent;
    private readonly bool _negative;

    private ExtendedFloat(bool negative, ulong mantissa, int exponent, bool isInfinite = false)
    {
        _negative = negative;
        _mantissa = mantissa;
        _exponent = exponent;
        IsInfinite = isInfinite;
    }

    /// <summary>The largest finite 80-bit floating point number.</summary>
    public static ExtendedFloat MaxValue => new(false, ulong.MaxValue, MaxExponent);

    /// <summary>Whether the number is infinite, because "inf" was parsed or a sum overflowed.</summary>
    public bool IsInfinite { get; }

    internal bool IsZero => _mantissa == 0 && !IsInfinite;

    internal bool IsNegative => _negative;

    /// <summary>The magnitude is the mantissa times two to the power of the exponent.</summary>
    internal (ulong Mantissa, int Exponent) Parts => (_mantissa, _exponent);

    private int Rank => _mantissa != 0 ? _exponent : IsInfinite ? int.MaxValue : int.MinValue;

    /// <summary>Drops the fraction. Returns false if the result does not fit in 64 bits.</summary>
    internal bool TryTruncate(out long value)
    {
        Int128 magnitude = IsZero || _exponent <= -MantissaBits ? 0 : _exponent <= 0 ? _mantissa >> -_exponent : Int128.MaxValue;
        Int128 whole = _negative ? -magnitude : magnitude;
        value = (long)whole;
        return !IsInfinite && whole == value;
    }

    /// <summary>The exact value of magnitude * 2^exponent, which must be far from the limits of the range.</summary>
    internal static ExtendedFloat Of(bool negative, ulong magnitude, int exponent = 0)
    {
        int room = BitOperations.LeadingZeroCount(magnitude);
        return new ExtendedFloat(negative, magnitude << room, magnitude == 0 ? 0 : exponent - room);
    }

    /// <summary>A finite number with the same sign and exponent. The mantissa must have its top bit.</summary>
    internal ExtendedFloat WithMantissa(ulong mantissa) => new(_negative, mantissa, _exponent);

    internal static ExtendedFloat Infinity(bool negative) => new(negative, 0, 0, isInfinite: true);

    /// <summary>
    /// Divides the numerator by the denominator and rounds to the nearest 80-bit floating point number. The numerator must not be negative, and the denominator
    /// must be positive.
    /// </summary>
    internal static ExtendedFloat Divide(bool negative, BigInteger numerator, BigInteger denominator)
    {
        // Compute the quotient with two more bits than the mantissa holds. That is enough for correct rounding, given whether the remainder is zero.
        long shift = MantissaBits + 2 - (numerator.GetBitLength() - denominator.GetBitLength());
        BigInteger quotient = shift >= 0
            ? BigInteger.DivRem(numerator << (int)shift, denominator, out BigInteger remainder)
            : BigInteger.DivRem(numerator, denominator << (int)-shift, out remainder);
        return Round(negative, quotient, (int)-shift, !remainder.IsZero);
    }

    /// <summary>
    /// Rounds magnitude * 2^exponent to the nearest 80-bit floating point number. <paramref name="more"/> is the sticky bit: true if non-zero low bits were
    /// already dropped from the magnitude.
    /// </summary>
    internal static ExtendedFloat Round<T>(bool negative, T magnitude, int exponent, bool more)
        where T : IBinaryInteger<T>
    {
        if (T.IsZero(magnitude))
        {
            return new ExtendedFloat(negative, 0, 0);
        }

        int surplus = Math.Max(BitLength(magnitude) - MantissaBits, MinExponent - exponent);
        if (surplus > 0)
        {
            magnitude = RoundedShift(magnitude, surplus, more);
            exponent += surplus;
        }

        int bits = BitLength(magnitude);
        if (bits > MantissaBits)
        {
            magnitude >>= 1;
            exponent++;
        }

        // Normalise the result: shift the mantissa left until its top bit is set, but stop at the minimum exponent, which leaves a subnormal number.
        int room = Math.Min(MantissaBits - bits, exponent - MinExponent);
        if (room > 0)
        {
            magnitude <<= room;
            exponent -= room;
        }

        return exponent > MaxExponent ? Infinity(negative) : new ExtendedFloat(negative, ulong.CreateTruncating(magnitude), exponent);
    }

    /// <summary>
    /// Adds two 80-bit floating point numbers and rounds the result, which is infinite on overflow. The caller must reject infinite operands.
    /// </summary>
    public static ExtendedFloat operator +(ExtendedFloat left, ExtendedFloat right)
    {
        if (left.IsInfinite || right.IsInfinite)
        {
            return left.IsInfinite ? left : right;
        }

        if (left._mantissa == 0 || right._mantissa == 0)
        {
            return left._mantissa != 0 ? left
                : right._mantissa != 0 ? right
                : new ExtendedFloat(left._negative && right._negative, 0, 0);
        }

        if (AddSmaller(left._mantissa, right._mantissa, left._exponent - right._exponent, left._negative != right._negative) is not 0 and var mantissa)
        {
            return new ExtendedFloat(left._negative, mantissa, left._exponent);
        }

        int exponent = Math.Min(left._exponent, right._exponent);
        return Math.Abs(left._exponent - right._exponent) < MantissaBits ? Add<UInt128>(left, right, exponent) : Add<BigInteger>(left, right, exponent);
    }

    /// <summary>Negates an 80-bit floating point number.</summary>
    public static ExtendedFloat operator -(ExtendedFloat value) => new(!value._negative, value._mantissa, value._exponent, value.IsInfinite);

    /// <summary>Whether this number is less than <paramref name="other"/>; either may be infinite.</summary>
    public bool IsBelow(ExtendedFloat other)
    {
        if (_negative != other._negative)
        {
            return _negative && !(IsZero && other.IsZero);
        }

        // Mantissas are normalised, so the greater exponent has the greater magnitude.
        int order = Rank != other.Rank ? Rank.CompareTo(other.Rank) : _mantissa.CompareTo(other._mantissa);
        return _negative ? order > 0 : order < 0;
    }

    /// <summary>
    /// Writes the number as Redis shows it to people: up to 17 digits after the point, no exponent, no zeros at the end, never "-0".
    /// </summary>
    /// <param name="scratch">Holds the text of an ordinary number; <see cref="FixedPointFormatter.MaxLength"/> bytes.</param>
    /// <exception cref="InvalidOperationException">The 80-bit floating point number to be formatted is infinite.</exception>
    public ReadOnlySpan<byte> ToHumanText(Span<byte> scratch)
    {
        if (IsInfinite)
        {
            throw new InvalidOperationException("An infinite value has no decimal form.");
        }

        const int Decimals = 17;
        int length = FixedPointFormatter.Format(_negative, _mantissa, IsZero ? -1 : _exponent, Decimals, scratch);
        if (length > 0)
        {
            return scratch[..length];
        }

        BigInteger scaled = _mantissa * BigInteger.Pow(10, Decimals);
        scaled = _exponent >= 0 ? scaled << _exponent : RoundedShift(scaled, -_exponent, false);
        string digits = scaled.ToString().PadLeft(Decimals + 1, '0');
        string whole = digits[..^Decimals];
        string fraction = digits[^Decimals..].TrimEnd('0');
        string text = fraction.Length == 0 ? whole : whole + "." + fraction;
        return System.Text.Encoding.ASCII.GetBytes(_negative && text != "0" ? "-" + text : text);
    }

    /// <summary>
    /// Multiplies this number by 1000 in 80-bit floating point, then rounds the product up to an integer. Returns false if the result does not fit in 64 bits.
    /// </summary>
    public bool TryGetCeilingTimes1000(out long value)
    {
        ExtendedFloat product = Round(_negative, (UInt128)_mantissa * 1000, _exponent, false);
        value = 0;
        if (IsInfinite || product.IsInfinite || (product._mantissa != 0 && product._exponent >= 0))
        {
            return false;
        }

        int shift = -product._exponent;
        ulong whole = shift < MantissaBits ? product._mantissa >> shift : 0;
        bool hasFraction = shift < MantissaBits ? whole << shift != product._mantissa : product._mantissa != 0;
        value = _negative ? -(long)whole : (long)(whole + (hasFraction ? 1UL : 0));
        return _negative || value >= 0;
    }

    /// <summary>
    /// Adds to a mantissa, or subtracts, that of a number whose exponent is lower by <paramref name="shift"/>. That needs only 64 bits as long as the exponent
    /// stays, as that of a running total mostly does. Returns 0 otherwise.
    /// </summary>
    private static ulong AddSmaller(ulong total, ulong other, int shift, bool subtracts)
    {
        (ulong whole, ulong fraction) = (other >> shift, other << (MantissaBits - shift));
        ulong step = whole + Unsafe.BitCast<bool, byte>((fraction | ((total ^ whole) & 1)) > TopBit);
        ulong sum = subtracts ? total - step : total + step;

        // A step is at most the top bit, so a sum that has wrapped around fails this test too.
        return shift is > 0 and < MantissaBits && total > TopBit && sum > TopBit ? sum : 0;
    }

    private static ExtendedFloat Add<T>(ExtendedFloat left, ExtendedFloat right, int exponent)
        where T : IBinaryInteger<T>
    {
        T a = T.CreateTruncating(left._mantissa) << (left._exponent - exponent);
        T b = T.CreateTruncating(right._mantissa) << (right._exponent - exponent);
        return left._negative == right._negative ? Round(left._negative, a + b, exponent, false)
            : a > b ? Round(left._negative, a - b, exponent, false)
            : Round(right._negative && a != b, b - a, exponent, false);
    }

    private static int BitLength<T>(T magnitude)
        where T : IBinaryInteger<T> => T.IsZero(magnitude) ? 0 : int.CreateTruncating(T.Log2(magnitude)) + 1;

    /// <summary>Rounds magnitude / 2^shift to the nearest integer. Ties go to even, unless the sticky bit is set.</summary>
    private static T RoundedShift<T>(T magnitude, int shift, bool more)
        where T : IBinaryInteger<T>
    {
        T kept = magnitude >> shift;
        T cut = magnitude - (kept << shift);
        int comparedToHalf = cut.CompareTo(T.One << (shift - 1));
        bool up = comparedToHalf > 0 || (comparedToHalf == 0 && (more || T.IsOddInteger(kept)));
        return up ? kept + T.One : kept;
    }
}
