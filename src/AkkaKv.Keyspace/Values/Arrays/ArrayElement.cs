using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Protocol;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>One slot of a leaf, for commands that calculate with many values and need no indexes. It is valid until its array changes.</summary>
public readonly struct ArrayElement
{
    private const ulong EveryByte = 0x0101_0101_0101_0101;

    private readonly ulong _slot;

    internal ArrayElement(ulong slot) => _slot = slot;

    /// <summary>The value. A short one lies in this element itself.</summary>
    [UnscopedRef]
    public ReadOnlySpan<byte> Value => ArrayValue.IsInline(_slot)
        ? MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in _slot)).Slice(1, (byte)_slot >> 1)
        : ArrayValue.LongValueOf(_slot);

    /// <summary>Reads the value by the rules of <see cref="DecimalNumber"/>.</summary>
    /// <remarks>A short value is already in a register, so all its digits are checked and converted at once, without a loop.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadInteger(out long number)
    {
        if (!ArrayValue.IsInline(_slot))
        {
            (var isInteger, number) = ReadLongValue(_slot);
            return isInteger;
        }

        var signLength = (byte)(_slot >> 8) == '-' ? 1 : 0;
        var (text, length) = (_slot >> (8 + (8 * signLength)), ((byte)_slot >> 1) - signLength);

        // The last digit moves to the highest byte, and zeros fill the bytes before the first.
        var digits = (text ^ ('0' * EveryByte)) << (64 - (8 * length));
        var areDigits = ((digits | (digits + ((0x7F - 9) * EveryByte))) & (0x80 * EveryByte)) == 0;
        digits = ((digits * 10) + (digits >> 8)) & 0x00FF_00FF_00FF_00FF;
        digits = ((digits * 100) + (digits >> 16)) & 0x0000_FFFF_0000_FFFF;
        number = (uint)((digits * 10_000) + (digits >> 32)) * (1L - (2 * signLength));
        return areDigits && length > 0 && ((byte)text != '0' || length + signLength == 1);
    }

    private static (bool IsInteger, long Number) ReadLongValue(ulong slot) => (DecimalNumber.TryParse(ArrayValue.LongValueOf(slot), out var number), number);
}
