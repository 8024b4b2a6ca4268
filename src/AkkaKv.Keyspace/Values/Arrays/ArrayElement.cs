using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using AkkaKv.Protocol;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>One slot of a leaf. It is valid until its array changes.</summary>
/// <remarks>
/// Numbers are stored in binary, so that AROP parses nothing and they need no block of their own. The lowest two bits say what the slot holds:
/// <list type="bullet">
/// <item>0: the address of an <see cref="ArrayValue"/>.</item>
/// <item>1: up to seven bytes of text, after a byte with their number.</item>
/// <item>2: an integer of 62 bits.</item>
/// <item>3: a decimal: a bit for <see cref="IsBinaryFraction"/>, five with its decimal places, and a signed numerator of 56 bits.</item>
/// </list>
/// Every value has one form, and gives back exactly the bytes that were stored.
/// </remarks>
public readonly struct ArrayElement
{
    /// <summary>The size of the buffer that <see cref="ToText"/> needs.</summary>
    public const int BufferLength = 24;

    /// <summary>The slot of an empty string.</summary>
    internal const ulong Empty = TextTag;

    internal const int TagBits = 2;

    private const ulong TagMask = 3;
    private const ulong TextTag = 1;
    private const ulong IntegerTag = 2;
    private const ulong DecimalTag = 3;
    private const ulong BinaryFractionBit = 4;
    private const int PlacesShift = 3;
    private const int NumeratorShift = 8;
    private const int TextLengthMax = sizeof(ulong) - 1;

    /// <summary>A point and 18 digits, which cannot overflow while they are read.</summary>
    private const int DecimalLengthMax = 19;

    /// <summary>Below this, a double has a decimal's digits exactly.</summary>
    private const ulong DigitsLimit = 1UL << 53;

    internal ArrayElement(ulong slot) => Slot = slot;

    /// <summary>Whether the element is stored as an integer. Those from 2^61 on are not.</summary>
    public bool IsInteger => (Slot & TagMask) == IntegerTag;

    /// <summary>The number, if <see cref="IsInteger"/>.</summary>
    public long Number => (long)Slot >> TagBits;

    /// <summary>Whether the element is stored as a decimal: digits below 2^53, with a point between them.</summary>
    public bool IsDecimal => (Slot & TagMask) == DecimalTag;

    /// <summary>Whether the element is a decimal such as 2.25, which binary floating point has without rounding.</summary>
    public bool IsBinaryFraction => (Slot & (BinaryFractionBit | TagMask)) == (BinaryFractionBit | DecimalTag);

    /// <summary>The digits after a decimal's point: 1 to 17.</summary>
    public int Places => (byte)Slot >> PlacesShift;

    /// <summary>A decimal is this number divided by <see cref="Denominator"/>.</summary>
    public long Numerator => (long)Slot >> NumeratorShift;

    /// <summary>Ten to the power of <see cref="Places"/>, or two to that power if <see cref="IsBinaryFraction"/>.</summary>
    public long Denominator => IsBinaryFraction ? 1L << Places : (long)FixedPointFormatter.PowersOfTen[Places];

    internal ulong Slot { get; }

    /// <summary>The bytes that the value has outside of its slot.</summary>
    internal int LongLength => IsInline(Slot) ? 0 : ArrayValue.LongValueOf(Slot).Length;

    /// <summary>Makes the element of a value that fits in a slot.</summary>
    public static bool TryPack(ReadOnlySpan<byte> value, out ArrayElement element)
    {
        var slot = value is [(>= (byte)'0' and <= (byte)'9') or (byte)'-', ..] ? PackNumber(value) : 0;
        if (slot == 0 && value.Length <= TextLengthMax)
        {
            slot = (ulong)(value.Length << TagBits) | TextTag;
            for (var at = 0; at < value.Length; at++)
            {
                slot |= (ulong)value[at] << (8 * (at + 1));
            }
        }

        element = new ArrayElement(slot);
        return slot != 0;
    }

    /// <summary>Counts the elements that equal a value.</summary>
    public static long Count(ArrayEnumerator elements, ReadOnlySpan<byte> value)
    {
        var (isPacked, count) = (TryPack(value, out var packed), 0L);
        while (elements.MoveNextLeaf(out var leaf))
        {
            count += isPacked ? MemoryMarshal.Cast<ArrayElement, ulong>(leaf).Count(packed.Slot) : CountLong(leaf, value);
        }

        return count;
    }

    /// <summary>Whether two slots are equal. For values that fit in a slot, that is whether they have the same bytes.</summary>
    public bool HasSlotOf(ArrayElement other) => Slot == other.Slot;

    /// <summary>The value, which is written to a buffer of <see cref="BufferLength"/> bytes unless it is long.</summary>
    public ReadOnlySpan<byte> ToText(Span<byte> buffer)
    {
        switch (Slot & TagMask)
        {
            case TextTag:
                BinaryPrimitives.WriteUInt64LittleEndian(buffer, Slot >> 8);
                return buffer[..((byte)Slot >> TagBits)];
            case IntegerTag:
                Utf8Formatter.TryFormat(Number, buffer, out var length);
                return buffer[..length];
            case DecimalTag:
                return FormatDecimal(buffer);
            default:
                return ArrayValue.LongValueOf(Slot);
        }
    }

    internal static bool IsInline(ulong slot) => (slot & TagMask) != 0;

    internal static bool AreInline(ReadOnlySpan<ulong> slots)
    {
        var common = Vector128<ulong>.One;
        foreach (var pair in MemoryMarshal.Cast<ulong, Vector128<ulong>>(slots))
        {
            common &= pair | (pair >> 1);
        }

        return (common[0] & common[1]) != 0 && IsInline(slots[^1]);
    }

    private static int CountLong(ReadOnlySpan<ArrayElement> leaf, ReadOnlySpan<byte> value)
    {
        var count = 0;
        foreach (var element in leaf)
        {
            count += !IsInline(element.Slot) && ArrayValue.LongValueOf(element.Slot).SequenceEqual(value) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Returns 0 for a text that formatting would not give back, such as one with a leading zero.</summary>
    private static ulong PackNumber(ReadOnlySpan<byte> text)
    {
        if (DecimalNumber.TryParse(text, out var integer))
        {
            return integer << TagBits >> TagBits == integer ? (ulong)(integer << TagBits) | IntegerTag : 0;
        }

        var isNegative = text[0] == '-';
        text = isNegative ? text[1..] : text;
        var point = text.Length <= DecimalLengthMax ? text.IndexOf((byte)'.') : -1;
        if (point < 1 || point == text.Length - 1 || (point > 1 && text[0] == '0'))
        {
            return 0;
        }

        var digits = 0UL;
        for (var at = 0; at < text.Length; at++)
        {
            var digit = (uint)(text[at] - '0');
            if (digit > 9 && at != point)
            {
                return 0;
            }

            digits = at == point ? digits : (digits * 10) + digit;
        }

        return digits >= DigitsLimit || (digits == 0 && isNegative) ? 0 : PackDecimal(isNegative ? -(long)digits : (long)digits, text.Length - 1 - point);
    }

    private static ulong PackDecimal(long digits, int places)
    {
        var (quotient, remainder) = Math.DivRem(digits, PowerOfFive(places));
        var numerator = remainder == 0 ? (ulong)(quotient << NumeratorShift) | BinaryFractionBit : (ulong)(digits << NumeratorShift);
        return numerator | (uint)(places << PlacesShift) | DecimalTag;
    }

    private static long PowerOfFive(int exponent) => (long)(FixedPointFormatter.PowersOfTen[exponent] >> exponent);

    private Span<byte> FormatDecimal(Span<byte> buffer)
    {
        var digits = (ulong)(Math.Abs(Numerator) * (IsBinaryFraction ? PowerOfFive(Places) : 1));
        var (start, point) = (buffer.Length, buffer.Length - 1 - Places);
        while (start >= point || digits != 0)
        {
            start--;
            (buffer[start], digits) = start == point ? ((byte)'.', digits) : ((byte)('0' + (digits % 10)), digits / 10);
        }

        buffer[start - 1] = (byte)'-';
        return buffer[(Numerator < 0 ? start - 1 : start)..];
    }
}
