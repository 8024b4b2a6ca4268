using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace AkkaKv.Protocol;

/// <summary>
/// A fast encoder for RESP bulk strings of up to 99 bytes. At that size, calling memmove and checking bounds would cost more than the copy itself.
/// </summary>
internal static class ShortBulkWriter
{
    /// <summary>The maximum length in bytes of a short bulk string.</summary>
    public const int LengthMax = 99;

    /// <summary>The buffer space in bytes that <see cref="Write"/> needs for a short bulk string.</summary>
    public const int Room = LengthMax + 7;

    private const uint LineEnd = '\r' | ('\n' << 8);

    /// <summary>Writes a short bulk string's header, value and line end, and returns their total size.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(Span<byte> target, ReadOnlySpan<byte> value)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(target.Length, Room);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, LengthMax);
        uint length = (uint)value.Length;
        ref byte at = ref MemoryMarshal.GetReference(target);
        uint header = 4;
        if (length < 10)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(target, '$' | (('0' + length) << 8) | (LineEnd << 16));
        }
        else
        {
            (uint tens, uint ones) = Math.DivRem(length, 10);
            BinaryPrimitives.WriteUInt64LittleEndian(target, '$' | (('0' + tens) << 8) | (('0' + ones) << 16) | ((ulong)LineEnd << 24));
            header = 5;
        }

        at = ref Unsafe.Add(ref at, header);
        Copy(ref MemoryMarshal.GetReference(value), ref at, length);
        BinaryPrimitives.WriteUInt16LittleEndian(MemoryMarshal.CreateSpan(ref Unsafe.Add(ref at, length), 2), (ushort)LineEnd);
        return (int)(header + length + 2);
    }

    /// <summary>
    /// Copies a short value in fixed-size chunks. The last chunk overlaps the previous one, so that the copy never reads past the end of the value.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Copy(ref byte from, ref byte to, nuint length)
    {
        if (length >= 16)
        {
            for (nuint i = 0; i < length - 16; i += 16)
            {
                Vector128.LoadUnsafe(ref from, i).StoreUnsafe(ref to, i);
            }

            Vector128.LoadUnsafe(ref from, length - 16).StoreUnsafe(ref to, length - 16);
        }
        else if (length >= 8)
        {
            CopyEnds<ulong>(ref from, ref to, length - 8);
        }
        else if (length >= 4)
        {
            CopyEnds<uint>(ref from, ref to, length - 4);
        }
        else
        {
            for (nuint i = 0; i < length; i++)
            {
                Unsafe.Add(ref to, i) = Unsafe.Add(ref from, i);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void CopyEnds<T>(ref byte from, ref byte to, nuint last)
        where T : unmanaged
    {
        Unsafe.WriteUnaligned(ref to, Unsafe.ReadUnaligned<T>(ref from));
        Unsafe.WriteUnaligned(ref Unsafe.Add(ref to, last), Unsafe.ReadUnaligned<T>(ref Unsafe.Add(ref from, last)));
    }
}
