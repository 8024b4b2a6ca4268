using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>What BITFIELD does when a result does not fit its type.</summary>
public enum OverflowPolicy
{
    /// <summary>OVERFLOW WRAP, the default: an overflowing result keeps its low bits.</summary>
    Wrap,

    /// <summary>OVERFLOW SAT: an overflowing result becomes the type's minimum or maximum.</summary>
    Saturate,

    /// <summary>OVERFLOW FAIL: an overflowing result is not written, and the reply is null.</summary>
    Fail,
}

/// <summary>An integer type of BITFIELD: i1 to i64, u1 to u63. Sixty-four unsigned bits do not fit a RESP integer.</summary>
/// <param name="Signed">Whether the highest bit is the sign (two's complement).</param>
/// <param name="Bits">The bit field's width, 1 to 64 bits.</param>
public readonly record struct BitFieldType(bool Signed, int Bits)
{
    private Int128 Highest => Signed ? (Int128.One << (Bits - 1)) - 1 : (Int128.One << Bits) - 1;

    private Int128 Lowest => Signed ? -(Int128.One << (Bits - 1)) : 0;

    /// <summary>Parses a bit field type such as "i16" or "u8".</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out BitFieldType type)
    {
        type = default;
        if (text.Length < 2 || text[0] is not ((byte)'i' or (byte)'u') || !DecimalNumber.TryParse(text[1..], out long bits))
        {
            return false;
        }

        bool signed = text[0] == 'i';
        if (bits < 1 || bits > (signed ? 64 : 63))
        {
            return false;
        }

        type = new BitFieldType(signed, (int)bits);
        return true;
    }

    /// <summary>Converts a bit field's raw bits, right-aligned in <paramref name="pattern"/>, to an integer. A signed type is sign-extended.</summary>
    public long FromPattern(ulong pattern) => Signed ? (long)(pattern << (64 - Bits)) >> (64 - Bits) : (long)pattern;

    /// <summary>
    /// Interprets the value argument of BITFIELD SET as Redis does, before overflow handling. For an unsigned type, a negative number is reinterpreted as an
    /// unsigned 64-bit one. For a signed type, a very negative number counts as too high, because Redis's range check (maximum minus value) overflows 64 bits.
    /// </summary>
    public Int128 FromArgument(long argument) =>
        !Signed ? (ulong)argument
        : Bits < 64 && argument <= Highest + long.MinValue ? argument + (Int128.One << 64)
        : argument;

    /// <summary>
    /// Converts <paramref name="exact"/> to this BITFIELD integer type, and returns true if it is in range. If it is not, <paramref name="value"/> is the
    /// wrapped or saturated result, which the caller must not store under <see cref="OverflowPolicy.Fail"/>.
    /// </summary>
    public bool TryFit(Int128 exact, OverflowPolicy policy, out long value)
    {
        if (exact >= Lowest && exact <= Highest)
        {
            value = (long)exact;
            return true;
        }

        value = policy == OverflowPolicy.Saturate
            ? (long)(exact > Highest ? Highest : Lowest)
            : FromPattern((ulong)exact & (ulong.MaxValue >> (64 - Bits)));
        return false;
    }
}
