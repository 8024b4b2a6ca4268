using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Computes <see cref="Crc64"/> 64 bytes at a time by folding with carry-less multiplication. Each 16-byte block is multiplied by x^D modulo the CRC polynomial
/// and added to the block D bits later, which leaves the checksum unchanged. The one block that remains has the checksum of the whole input.
/// </summary>
/// <remarks>
/// The method is from Gopal et al., "Fast CRC Computation for Generic Polynomials Using PCLMULQDQ Instruction" (Intel, 2009). Bits are reflected: the lowest
/// bit of a byte is the highest power of x. Multiplying two reflected numbers adds one power, so folding over a distance of D bits uses the exponent D - 1.
/// </remarks>
internal static class Crc64Folding
{
    /// <summary>The input length from which CRC folding is faster than table lookups.</summary>
    public const int LengthMin = 128;

    private const int Lanes = 4;
    private const int BlockBytes = 16;
    private const int BlockBits = 8 * BlockBytes;

    /// <summary>The multipliers for CRC folding over a distance of one 16-byte block, and of four such blocks.</summary>
    private static readonly Vector128<ulong> ToNext = Factors(BlockBits);
    private static readonly Vector128<ulong> ToNextRound = Factors(Lanes * BlockBits);

    public static bool IsSupported => Pclmulqdq.IsSupported;

    /// <summary>
    /// Continues <paramref name="crc"/> over the complete 64-byte groups of <paramref name="data"/>, which must be at least <see cref="LengthMin"/> bytes long.
    /// </summary>
    /// <returns>The number of bytes consumed.</returns>
    public static int Append(ref ulong crc, ReadOnlySpan<byte> data)
    {
        var blocks = MemoryMarshal.Cast<byte, Vector128<ulong>>(data);
        var taken = blocks.Length / Lanes * Lanes;
        // XOR the CRC computed so far into the first input bytes, as is usual for a bit-reflected CRC.
        var first = blocks[0] ^ Vector128.CreateScalar(crc);
        var (second, third, fourth) = (blocks[1], blocks[2], blocks[3]);
        for (var at = Lanes; at < taken; at += Lanes)
        {
            first = Fold(first, ToNextRound) ^ blocks[at];
            second = Fold(second, ToNextRound) ^ blocks[at + 1];
            third = Fold(third, ToNextRound) ^ blocks[at + 2];
            fourth = Fold(fourth, ToNextRound) ^ blocks[at + 3];
        }
        var rest = Fold(Fold(Fold(first, ToNext) ^ second, ToNext) ^ third, ToNext) ^ fourth;
        crc = Crc64.AppendByTable(0, MemoryMarshal.AsBytes(new ReadOnlySpan<Vector128<ulong>>(in rest)));
        return taken * BlockBytes;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<ulong> Fold(Vector128<ulong> block, Vector128<ulong> factors) =>
        Pclmulqdq.CarrylessMultiply(block, factors, 0x00) ^ Pclmulqdq.CarrylessMultiply(block, factors, 0x11);

    /// <summary>
    /// Computes the two multipliers that fold a 128-bit CRC block forward by the given number of bits, one for each 64-bit half. The first half has 64 bits
    /// further to go.
    /// </summary>
    private static Vector128<ulong> Factors(int distanceBits) => Vector128.Create(Power(distanceBits + 63), Power(distanceBits - 1));

    /// <summary>The remainder of x^exponent modulo the CRC polynomial, with its bits reflected.</summary>
    private static ulong Power(int exponent)
    {
        var power = 1UL << 63;
        for (; exponent > 0; exponent--)
        {
            power = (power & 1) != 0 ? (power >> 1) ^ Crc64.ReflectedPolynomial : power >> 1;
        }

        return power;
    }
}
