using System.Runtime.CompilerServices;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>
/// One run of equal registers in the sparse HyperLogLog encoding.
/// <code>
/// 00xxxxxx           ZERO:  x+1 registers (1 to 64) of value 0
/// 01xxxxxx yyyyyyyy  XZERO: xy+1 registers (1 to 16384) of value 0
/// 1vvvvvxx           VAL:   x+1 registers (1 to 4) of value v+1 (1 to 32)
/// </code>
/// </summary>
/// <param name="Size">The encoded size of this run of equal HyperLogLog registers: 1 or 2 bytes.</param>
/// <param name="Length">The number of consecutive HyperLogLog registers in this run.</param>
/// <param name="Value">The value of every HyperLogLog register in this run.</param>
internal readonly record struct SparseRegisterRun(int Size, int Length, byte Value)
{
    /// <summary>The highest register value that the sparse HyperLogLog encoding can store.</summary>
    public const int MaxValue = 32;

    /// <summary>The most nonzero registers that one run can cover in the sparse HyperLogLog encoding.</summary>
    public const int MaxValueLength = 4;

    private const int MaxShortZeros = 64;
    private const byte ValueFlag = 0x80;
    private const byte LongZerosFlag = 0x40;

    /// <summary>
    /// Decodes the run of equal registers at an offset in a sparse HyperLogLog. If a two-byte run is truncated, its missing second byte is read as zero.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static SparseRegisterRun Read(ReadOnlySpan<byte> bytes, int at)
    {
        byte first = bytes[at];
        if ((first & ValueFlag) != 0)
        {
            return new SparseRegisterRun(1, (first & 3) + 1, (byte)(((first >> 2) & 31) + 1));
        }

        if ((first & LongZerosFlag) == 0)
        {
            return new SparseRegisterRun(1, first + 1, 0);
        }

        int second = at + 1 < bytes.Length ? bytes[at + 1] : 0;
        return new SparseRegisterRun(2, (((first & 63) << 8) | second) + 1, 0);
    }

    /// <summary>Encodes a run of <paramref name="length"/> zero registers of a sparse HyperLogLog. Returns the bytes written, 0 for an empty run.</summary>
    public static int WriteZeros(Span<byte> bytes, int length)
    {
        if (length == 0)
        {
            return 0;
        }

        if (length <= MaxShortZeros)
        {
            bytes[0] = (byte)(length - 1);
            return 1;
        }

        bytes[0] = (byte)(((length - 1) >> 8) | LongZerosFlag);
        bytes[1] = (byte)(length - 1);
        return 2;
    }

    /// <summary>
    /// Encodes a run of <paramref name="length"/> (at most 4) equal, nonzero registers of a sparse HyperLogLog. Returns the bytes written, 0 for an empty run.
    /// </summary>
    public static int WriteValue(Span<byte> bytes, int value, int length)
    {
        if (length == 0)
        {
            return 0;
        }

        bytes[0] = (byte)(((value - 1) << 2) | (length - 1) | ValueFlag);
        return 1;
    }
}
