using System.Globalization;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Writes floats as Redis's JSON commands do: with the fewest digits that give the same double, always with a point or an exponent, and with an exponent
/// below 0.00001 and from 1e16 on.
/// </summary>
internal static class JsonFloatText
{
    /// <summary>The buffer size in bytes that formatting a JSON float needs.</summary>
    public const int BufferSize = 32;

    private const int PlainDigitsMax = 16;
    private const int PlainLeadingZerosMax = 4;

    /// <summary>Writes a finite double and returns the number of bytes.</summary>
    public static int Write(double value, Span<byte> target)
    {
        Span<byte> text = stackalloc byte[BufferSize];
        Math.Abs(value).TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        text = text[..length];
        var exponent = 0;
        if (text.IndexOf((byte)'E') is >= 0 and var mark)
        {
            exponent = int.Parse(text[(mark + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
            text = text[..mark];
        }

        var point = text.IndexOf((byte)'.');
        if (point < 0)
        {
            return Write(double.IsNegative(value), text, text.Length + exponent, target);
        }

        text[(point + 1)..].CopyTo(text[point..]);
        return Write(double.IsNegative(value), text[..^1], point + exponent, target);
    }

    /// <summary>
    /// Formats a JSON number stored as a <see cref="JsonBinaryFormat.Decimal"/> by writing its digits directly. It has at most ten digits, so no shorter text
    /// parses to the same double.
    /// </summary>
    public static int Write(int digits, int scale, Span<byte> target)
    {
        Span<byte> text = stackalloc byte[BufferSize];
        var length = CanonicalInteger.Write(Math.Abs((long)digits), text);
        return Write(digits < 0, text[..length], length - scale, target);
    }

    /// <param name="isNegative">Whether the number gets a minus sign.</param>
    /// <param name="digits">The number's decimal digits, possibly with zeros at either end.</param>
    /// <param name="point">How many digits precede the decimal point; may be negative or exceed the digit count.</param>
    /// <param name="target">The buffer that receives the formatted number.</param>
    private static int Write(bool isNegative, ReadOnlySpan<byte> digits, int point, Span<byte> target)
    {
        var significant = digits.TrimStart((byte)'0');
        point = significant.IsEmpty ? 1 : point - (digits.Length - significant.Length);
        digits = significant.IsEmpty ? "0"u8 : significant.TrimEnd((byte)'0');
        var rest = target;
        if (isNegative)
        {
            Put(ref rest, "-"u8);
        }

        if (point is > PlainDigitsMax or < -PlainLeadingZerosMax)
        {
            Put(ref rest, digits[..1]);
            Put(ref rest, digits.Length > 1 ? "."u8 : default);
            Put(ref rest, digits[1..]);
            Put(ref rest, "e"u8);
            return target.Length - rest.Length + CanonicalInteger.Write(point - 1, rest);
        }

        var zeros = "0000000000000000"u8;
        var whole = Math.Clamp(point, 0, digits.Length);
        Put(ref rest, digits[..whole]);
        Put(ref rest, zeros[..(point > 0 ? point - whole : 1)]);
        Put(ref rest, "."u8);
        Put(ref rest, zeros[..Math.Max(-point, 0)]);
        Put(ref rest, whole < digits.Length ? digits[whole..] : "0"u8);
        return target.Length - rest.Length;
    }

    private static void Put(ref Span<byte> target, scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(target);
        target = target[bytes.Length..];
    }
}
