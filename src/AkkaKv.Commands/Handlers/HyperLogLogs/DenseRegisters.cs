using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>
/// The dense HyperLogLog encoding: six bits per register, starting at a byte's lowest bits. The methods take the bytes that follow the HyperLogLog's header.
/// </summary>
internal static class DenseRegisters
{
    /// <summary>The size in bytes of all registers in the dense encoding.</summary>
    public const int Size = HyperLogLogFormat.RegisterCount * BitsEach / 8;

    private const int BitsEach = 6;
    private const int Mask = (1 << BitsEach) - 1;

    // A vector holds 16 registers, which take 12 bytes when packed. The last group is handled singly, because a vector would reach past the value's end.
    private const int GroupLength = 16;
    private const int GroupBytes = GroupLength * BitsEach / 8;
    private const int LastGroup = HyperLogLogFormat.RegisterCount - GroupLength;

    /// <summary>The first of the one or two bytes that hold a register.</summary>
    public static int OffsetOf(int register) => register * BitsEach / 8;

    /// <summary>Reads one register of a dense HyperLogLog.</summary>
    public static byte Get(ReadOnlySpan<byte> registers, int register)
    {
        int bit = register * BitsEach;
        int low = registers[bit >> 3];
        int high = (bit >> 3) + 1 < registers.Length ? registers[(bit >> 3) + 1] : 0;
        return (byte)(((low | (high << 8)) >> (bit & 7)) & Mask);
    }

    /// <summary>Writes one register of a dense HyperLogLog.</summary>
    public static void Set(Span<byte> registers, int register, byte value)
    {
        int bit = register * BitsEach;
        int shift = bit & 7;
        ref byte low = ref registers[bit >> 3];
        low = (byte)((low & ~(Mask << shift)) | (value << shift));
        if (shift > 8 - BitsEach)
        {
            ref byte high = ref registers[(bit >> 3) + 1];
            high = (byte)((high & ~(Mask >> (8 - shift))) | (value >> (8 - shift)));
        }
    }

    /// <summary>Raises a register to at least <paramref name="value"/>. Returns false if it was already that high.</summary>
    public static bool Raise(Span<byte> registers, int register, byte value)
    {
        if (Get(registers, register) >= value)
        {
            return false;
        }

        Set(registers, register, value);
        return true;
    }

    /// <summary>Merges the registers into <paramref name="maxima"/> (one byte per register), keeping the greater value of each.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void MergeInto(ReadOnlySpan<byte> registers, Span<byte> maxima)
    {
        // The lengths are checked once, here. Checks in the loop would double its instructions.
        ref byte source = ref MemoryMarshal.GetReference(registers[..Size]);
        ref byte target = ref MemoryMarshal.GetReference(maxima[..HyperLogLogFormat.RegisterCount]);

        // Each 32-bit lane gets the three bytes of four registers, which are then shifted apart.
        for (nuint i = 0, at = 0; i < LastGroup; i += GroupLength, at += GroupBytes)
        {
            Vector128<uint> packed = Vector128.Shuffle(
                Vector128.LoadUnsafe(ref source, at), Vector128.Create((byte)0, 1, 2, 2, 3, 4, 5, 5, 6, 7, 8, 8, 9, 10, 11, 11)).AsUInt32();
            Vector128<uint> apart = Field(packed, 0) | Field(packed << 2, 8) | Field(packed << 4, 16) | Field(packed << 6, 24);
            Vector128.Max(Vector128.LoadUnsafe(ref target, i), apart.AsByte()).StoreUnsafe(ref target, i);
        }

        for (int i = LastGroup; i < HyperLogLogFormat.RegisterCount; i++)
        {
            maxima[i] = Math.Max(maxima[i], Get(registers, i));
        }
    }

    /// <summary>Overwrites all registers with <paramref name="values"/>, which has one byte per register.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void SetAll(Span<byte> registers, ReadOnlySpan<byte> values)
    {
        ref byte source = ref MemoryMarshal.GetReference(values[..HyperLogLogFormat.RegisterCount]);
        ref byte target = ref MemoryMarshal.GetReference(registers[..Size]);

        // The last four bytes of each vector are overwritten by the next group.
        for (nuint i = 0, at = 0; i < LastGroup; i += GroupLength, at += GroupBytes)
        {
            Vector128<uint> apart = Vector128.LoadUnsafe(ref source, i).AsUInt32();
            Vector128<uint> packed = Field(apart, 0) | Field(apart >> 2, 6) | Field(apart >> 4, 12) | Field(apart >> 6, 18);
            Vector128.Shuffle(packed.AsByte(), Vector128.Create((byte)0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, 0, 0, 0, 0)).StoreUnsafe(ref target, at);
        }

        for (int i = LastGroup; i < HyperLogLogFormat.RegisterCount; i++)
        {
            Set(registers, i, values[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<uint> Field(Vector128<uint> lanes, int lowestBit) => lanes & Vector128.Create((uint)Mask << lowestBit);
}
