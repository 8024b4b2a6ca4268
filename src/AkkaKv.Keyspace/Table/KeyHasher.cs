using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// Hashes keys to 64 bits with secret seeds, so that clients cannot choose keys that collide. Two 8-byte words are mixed by a 64x64 multiplication whose halves
/// are folded together, as in wyhash. Unlike there, the words are masked with secrets instead of published constants, so no known input makes a factor zero.
/// </summary>
internal sealed class KeyHasher
{
    private readonly ulong _secret0;
    private readonly ulong _secret1;
    private readonly ulong _secret2;
    private readonly ulong _secret3;

    /// <param name="seed">The seed from which the hash function's secret constants are derived. Hashers with the same seed produce the same hashes.</param>
    public KeyHasher(ulong seed)
    {
        _secret0 = NextSecret(ref seed);
        _secret1 = NextSecret(ref seed);
        _secret2 = NextSecret(ref seed);
        _secret3 = NextSecret(ref seed);
    }

    /// <summary>Computes the seeded 64-bit hash of a key.</summary>
    /// <remarks>
    /// The hash function is marked for full JIT optimisation on its first call. It cannot be precompiled for every processor, so a new node would otherwise
    /// hash its first keys, as in a restore, with unoptimised code.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ulong Hash(ReadOnlySpan<byte> key)
    {
        ref var bytes = ref MemoryMarshal.GetReference(key);
        var length = (nuint)key.Length;
        ulong first, second;
        var running = _secret2;
        if (length <= 16)
        {
            if (length >= 8)
            {
                first = Read64(ref bytes, 0);
                second = Read64(ref bytes, length - 8);
            }
            else if (length >= 4)
            {
                first = Read32(ref bytes, 0);
                second = Read32(ref bytes, length - 4);
            }
            else if (length > 0)
            {
                first = ((ulong)bytes << 16) | ((ulong)Unsafe.Add(ref bytes, length >> 1) << 8) | Unsafe.Add(ref bytes, length - 1);
                second = 0;
            }
            else
            {
                first = second = 0;
            }
        }
        else
        {
            nuint position = 0;
            for (; position + 16 < length; position += 16)
            {
                running = Fold(Read64(ref bytes, position) ^ _secret0, Read64(ref bytes, position + 8) ^ running);
            }

            first = Read64(ref bytes, length - 16);
            second = Read64(ref bytes, length - 8);
        }

        return Fold(Fold(first ^ _secret1, second ^ running) ^ _secret3, _secret0 ^ length);
    }

    private static ulong Read64(ref byte bytes, nuint at) => Unsafe.ReadUnaligned<ulong>(ref Unsafe.Add(ref bytes, at));

    private static ulong Read32(ref byte bytes, nuint at) => Unsafe.ReadUnaligned<uint>(ref Unsafe.Add(ref bytes, at));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Fold(ulong left, ulong right)
    {
        if (Bmi2.X64.IsSupported)
        {
            // Math.BigMul passes the low half through memory, which takes longer than a second multiplication.
            return Bmi2.X64.MultiplyNoFlags(left, right) ^ (left * right);
        }

        var high = Math.BigMul(left, right, out var low);
        return high ^ low;
    }

    // SplitMix64, a full-period mixer (Steele, Lea, Flood 2014).
    private static ulong NextSecret(ref ulong state)
    {
        state += 0x9E3779B97F4A7C15;
        var mixed = state;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
