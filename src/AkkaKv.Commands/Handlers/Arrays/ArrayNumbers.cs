using System.Buffers.Text;
using System.Runtime.CompilerServices;
using AkkaKv.Commands.Text;
using AkkaKv.Keyspace.Values.Arrays;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>The numbers with which Redis calculates for the elements of an array.</summary>
internal static class ArrayNumbers
{
    /// <summary>The bits of an <see cref="ExtendedFloat"/>'s mantissa that a double lacks.</summary>
    private const int SurplusBits = 11;

    public static ExtendedFloat Of(long integer) => ExtendedFloat.Of(integer < 0, (ulong)Math.Abs(integer));

    /// <summary>Adds elements from a position on, and stops at the first one that must be parsed or rounded, or that changes the sum's exponent.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static ExtendedFloat AddExact(ExtendedFloat start, ReadOnlySpan<ArrayElement> leaf, ref int position, int step)
    {
        const ulong TopBit = 1UL << 63;
        ((ulong total, int totalExponent), long sign, int at) = (start.Parts, start.IsNegative ? -1 : 1, position);
        if (total < TopBit)
        {
            return start;
        }

        for (; (uint)at < (uint)leaf.Length && TryReadExact(leaf[at], out long number, out int exponent); at += step)
        {
            number *= sign;
            int shift = exponent - totalExponent;
            ulong sum;
            if ((uint)shift < 64 && number << shift >> shift == number)
            {
                sum = total + (ulong)(number << shift);
            }
            else if (shift is < 0 and > -64)
            {
                // Round down, and then up again by the fraction that was cut off. A tie goes to the even mantissa.
                sum = total + (ulong)(number >> -shift);
                sum += Unsafe.BitCast<bool, byte>((((ulong)number << (64 + shift)) | (sum & 1)) > TopBit);
            }
            else
            {
                break;
            }

            // A sum that has wrapped around lacks the top bit too.
            if (sum <= TopBit)
            {
                break;
            }

            total = sum;
        }

        position = at;
        return start.WithMantissa(total);
    }

    /// <summary>Narrows a leaf down to its least or greatest element, if doubles can tell which one that is.</summary>
    public static ReadOnlySpan<ArrayElement> NarrowToExtreme(ReadOnlySpan<ArrayElement> leaf, bool isMin)
    {
        (double extreme, int found, double sign) = (double.NegativeInfinity, 0, isMin ? -1 : 1);
        for (int at = 0; at < leaf.Length; at++)
        {
            ArrayElement element = leaf[at];
            double value = sign * (element.IsInteger ? element.Number : element.IsDecimal ? DoubleOfDecimal(element) : double.NaN);
            if (value > extreme)
            {
                (extreme, found) = (value, at);
            }
            else if (!(value < extreme) && (double.IsNaN(value) || !element.HasSlotOf(leaf[found])))
            {
                return leaf;
            }
        }

        return leaf.Slice(found, 1);
    }

    /// <summary>Reads any element; null if it is no number.</summary>
    public static ExtendedFloat? Read(ArrayElement element)
    {
        if (TryReadExact(element, out long exact, out int exponent))
        {
            return ExtendedFloat.Of(exact < 0, (ulong)Math.Abs(exact), exponent);
        }

        ExtendedFloat number;
        if (element.IsDecimal)
        {
            number = ExtendedFloatReader.Scale(element.Numerator < 0, (ulong)Math.Abs(element.Numerator), element.Places);
        }
        else if (!ExtendedFloatReader.TryParse(element.ToText(stackalloc byte[ArrayElement.BufferLength]), out number))
        {
            return null;
        }

        return MayBeStoredAsDouble(number.Parts.Mantissa) ? AsStored(element, number) : number;
    }

    /// <summary>An element without its fraction; null if it is no number, or does not fit.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long? Truncate(ArrayElement element)
    {
        if (!element.IsDecimal)
        {
            return element.IsInteger ? element.Number : TruncateText(element);
        }

        // With so few digits, no rounding reaches the next integer.
        return (long)DoubleOfDecimal(element);
    }

    /// <summary>Reads an integer, or a decimal such as 2.25 that needs no rounding, as number * 2^exponent. Returns false for all other elements.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryReadExact(ArrayElement element, out long number, out int exponent)
    {
        if (element.IsBinaryFraction)
        {
            (number, exponent) = (element.Numerator, -element.Places);
            return true;
        }

        (number, exponent) = (element.Number, 0);
        return element.IsInteger;
    }

    /// <summary>Both operands of the division are exact, so it gives the nearest double.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double DoubleOfDecimal(ArrayElement element) => (double)element.Numerator / element.Denominator;

    private static long? TruncateText(ArrayElement element) =>
        DecimalNumber.TryParse(element.ToText(stackalloc byte[ArrayElement.BufferLength]), out long whole)
        || (Read(element) is { } number && number.TryTruncate(out whole)) ? whole : null;

    /// <summary>Whether the nearest double differs from the number and may end in two zero bits, which Redis needs for its tag.</summary>
    private static bool MayBeStoredAsDouble(ulong mantissa)
    {
        const ulong Half = 1 << (SurplusBits - 1);
        return mantissa % (2 * Half) != 0 && (mantissa + Half) % (8 * Half) <= 2 * Half;
    }

    /// <summary>Redis stores some texts as doubles, and then calculates with the double instead of the more exact value of the text.</summary>
    private static ExtendedFloat AsStored(ArrayElement element, ExtendedFloat exact)
    {
        const long TagBits = 3;
        ReadOnlySpan<byte> text = element.ToText(stackalloc byte[ArrayElement.BufferLength]);
        Span<byte> stored = stackalloc byte[ArrayFloatText.LengthMax];
        double value = element.IsDecimal ? DoubleOfDecimal(element)
            : text.Contains((byte)'.') && !text.ContainsAny((byte)'e', (byte)'E') && Utf8Parser.TryParse(text, out double parsed, out _) ? parsed
            : 0;
        if (!double.IsNormal(value) || (BitConverter.DoubleToInt64Bits(value) & TagBits) != 0
            || !text.SequenceEqual(stored[..ArrayFloatText.Format(value, stored)]))
        {
            return exact;
        }

        int exponent = Math.ILogB(value) - 52;
        return ExtendedFloat.Of(value < 0, (ulong)Math.ScaleB(Math.Abs(value), -exponent), exponent);
    }
}
