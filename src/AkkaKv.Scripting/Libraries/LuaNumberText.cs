using System.Buffers.Text;
using System.Runtime.CompilerServices;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>Writes numbers as Lua 5.1 does, which is C's <c>%.14g</c>.</summary>
internal static class LuaNumberText
{
    public const int LengthMax = 32;

    private const int MantissaBits = 52;

    private static ReadOnlySpan<uint> PowersOfTen => [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000];

    /// <summary>Writes a number and returns its length. Needs one free slot on the Lua stack.</summary>
    public static int Write(nint state, double value, Span<byte> destination)
    {
        long whole = (long)value;
        if (whole == value && Math.Abs(value) < 1e14 && (whole != 0 || !double.IsNegative(value)))
        {
            Utf8Formatter.TryFormat(whole, destination, out int length);
            return length;
        }

        return WriteByLua(state, value, destination);
    }

    public static void Push(nint state, double value)
    {
        Span<byte> text = stackalloc byte[LengthMax];
        PushBytes(state, text[..Write(state, value, text)]);
    }

    /// <summary>Writes 0, or a number whose size is from 1e-9 up to 1e9, with at most nine decimals, exactly as C's <c>%f</c>. Returns the length.</summary>
    public static int WriteFixed(double value, int decimals, Span<byte> destination)
    {
        // The value is a mantissa divided by a power of two, so scaling and rounding it can be done in integers. A tie goes to the even neighbour.
        int shift = value == 0 ? 1 : MantissaBits - Math.ILogB(value);
        UInt128 scaled = (UInt128)(ulong)Math.ScaleB(Math.Abs(value), shift) * PowersOfTen[decimals];
        ulong rounded = (ulong)((scaled + (UInt128.One << (shift - 1)) - 1 + ((scaled >> shift) & 1)) >> shift);

        int length = 0;
        if (value < 0)
        {
            destination[length++] = (byte)'-';
        }

        (ulong whole, ulong fraction) = Math.DivRem(rounded, PowersOfTen[decimals]);
        Utf8Formatter.TryFormat(whole, destination[length..], out int written);
        length += written;
        if (decimals == 0)
        {
            return length;
        }

        // The leading 1 preserves the fraction's leading zeros, and makes way for the point.
        Utf8Formatter.TryFormat(PowersOfTen[decimals] + fraction, destination[length..], out written);
        destination[length] = (byte)'.';
        return length + written;
    }

    /// <summary>.NET rounds ties differently from C. Lua 5.4 uses the same format as 5.1, but appends ".0" to what looks like an integer.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int WriteByLua(nint state, double value, Span<byte> destination)
    {
        PushNumber(state, value);
        ReadOnlySpan<byte> text = ToBytes(state, -1);
        text = text.EndsWith(".0"u8) ? text[..^2] : text;
        text.CopyTo(destination);
        Pop(state, 1);
        return text.Length;
    }
}
