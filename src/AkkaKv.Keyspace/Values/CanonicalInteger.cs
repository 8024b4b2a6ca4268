using System.Buffers.Text;
using System.Diagnostics;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values;

/// <summary>
/// The canonical decimal form of a signed 64-bit integer: a minus if negative, no plus, no leading zero. Packed values store such strings as integers, because
/// they round-trip unchanged.
/// </summary>
internal static class CanonicalInteger
{
    /// <summary>The length of the longest 64-bit integer in decimal form, including its minus sign.</summary>
    public const int MaxLength = 20;

    // An integer of this many decimal digits never overflows 64 bits.
    private const int SafeDigits = 18;

    private static ReadOnlySpan<ulong> PowersOfTen =>
    [
        0, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000, 10_000_000_000, 100_000_000_000, 1_000_000_000_000,
        10_000_000_000_000, 100_000_000_000_000, 1_000_000_000_000_000, 10_000_000_000_000_000, 100_000_000_000_000_000,
        1_000_000_000_000_000_000, 10_000_000_000_000_000_000,
    ];

    /// <summary>Reads <paramref name="text"/> as a whole; false if it is anything but the canonical text of a 64-bit integer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool TryParse(ReadOnlySpan<byte> text, out long value)
    {
        // Most non-integer strings are rejected by their length or first character.
        if ((uint)(text.Length - 1) < MaxLength && MayStart(MemoryMarshal.GetReference(text)))
        {
            return TryParseDigits(text, out value);
        }

        value = 0;
        return false;
    }

    /// <summary>The length of an integer's decimal form.</summary>
    public static int LengthOf(long value)
    {
        var magnitude = value < 0 ? 0 - (ulong)value : (ulong)value;
        // Estimate the number of decimal digits from the bit length: 1233/4096 approximates log10(2). The estimate is exact or one too small.
        var digits = ((BitOperations.Log2(magnitude | 1) + 1) * 1233) >> 12;
        return digits + (magnitude >= PowersOfTen[digits] ? 1 : 0) + (value < 0 ? 1 : 0);
    }

    /// <summary>Writes an integer in decimal and returns the number of characters written. <paramref name="target"/> must be large enough.</summary>
    public static int Write(long value, Span<byte> target)
    {
        var fits = Utf8Formatter.TryFormat(value, target, out var length);
        Debug.Assert(fits);
        return length;
    }

    private static bool MayStart(byte first) => (uint)(first - '0') <= 9 || first == '-';

    private static bool TryParseDigits(ReadOnlySpan<byte> text, out long value)
    {
        value = 0;
        var negative = text[0] == '-';
        var digits = negative ? text[1..] : text;
        if (digits.IsEmpty || digits[0] == '0')
        {
            return text.Length == 1 && !negative;
        }

        var magnitude = 0UL;
        var safe = digits.Length <= SafeDigits;
        foreach (var character in digits)
        {
            var digit = (uint)(character - '0');
            if (digit > 9 || (!safe && magnitude > (ulong.MaxValue - digit) / 10))
            {
                return false;
            }

            magnitude = (magnitude * 10) + digit;
        }

        value = negative ? (long)(0 - magnitude) : (long)magnitude;
        return magnitude <= (negative ? (ulong)long.MaxValue + 1 : long.MaxValue);
    }
}
