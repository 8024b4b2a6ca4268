using System.Numerics;

namespace AkkaKv.Protocol;

/// <summary>
/// Reads the common form of a double, such as <c>-12.375</c>, several times faster than .NET's general parser and with the same result. A small sorted set
/// stores its scores as such text, and a search reads many of them.
/// </summary>
public static class PlainDecimalReader
{
    private const int DecimalsMax = 19;

    // One more digit still fits in 64 bits below this.
    private const ulong DigitsLimit = 1_000_000_000_000_000_000;
    private const int ExponentBias = 1023;
    private const int FractionBits = 52;

    /// <summary>For each number of decimals, 2^(63 + Bits) divided by that power of ten and rounded down, which has exactly 64 bits.</summary>
    private static readonly (ulong Reciprocal, int Bits)[] Divisors = [.. Enumerable.Range(0, DecimalsMax + 1).Select(DivisorOf)];

    /// <summary>Reads all of the text. False if it has another form, too many digits, or lies too near the middle of two doubles to be rounded here.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out double value)
    {
        value = 0;
        bool negative = !text.IsEmpty && text[0] == '-';
        text = negative ? text[1..] : text;
        ulong digits = 0;
        int point = -1;
        for (int i = 0; i < text.Length; i++)
        {
            uint digit = (uint)(text[i] - '0');
            if (digit <= 9 && digits < DigitsLimit)
            {
                digits = (digits * 10) + digit;
            }
            else if (text[i] == '.' && point < 0 && i > 0)
            {
                point = i;
            }
            else
            {
                return false;
            }
        }

        int decimals = point < 0 ? 0 : text.Length - point - 1;
        if (text.IsEmpty || decimals > DecimalsMax || (digits != 0 && !TryDivide(digits, decimals, out value)))
        {
            return false;
        }

        value = negative ? -value : value;
        return true;
    }

    private static bool TryDivide(ulong digits, int decimals, out double value)
    {
        (ulong reciprocal, int bits) = Divisors[decimals];
        int zeros = BitOperations.LeadingZeroCount(digits);

        // The exact quotient is less than 2 above this one. If both ends of that range round to the same double, so does everything between them.
        long quotient = (long)(Math.BigMul(digits << zeros, reciprocal, out _) >> 1);
        value = quotient * BitConverter.Int64BitsToDouble((long)(ExponentBias + 2 - zeros - bits) << FractionBits);
        return (double)quotient == (double)(quotient + 2);
    }

    private static (ulong Reciprocal, int Bits) DivisorOf(int decimals)
    {
        ulong power = FixedPointFormatter.PowersOfTen[decimals];
        int bits = 64 - BitOperations.LeadingZeroCount(power - 1);
        return ((ulong)((UInt128.One << (63 + bits)) / power), bits);
    }
}
