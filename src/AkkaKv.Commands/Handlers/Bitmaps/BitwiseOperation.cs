using System.Numerics;
using System.Runtime.InteropServices;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>What BITOP does with its sources.</summary>
public enum BitwiseOperation
{
    /// <summary>A bit is set where it is set in all sources.</summary>
    And,

    /// <summary>A bit is set where it is set in at least one source.</summary>
    Or,

    /// <summary>A bit is set where it is set in an odd number of sources.</summary>
    Xor,

    /// <summary>The single source with every bit inverted.</summary>
    Not,

    /// <summary>A bit is set where it is set in the first source and in none of the others.</summary>
    Diff,

    /// <summary>A bit is set where it is clear in the first source and set in at least one of the others.</summary>
    Diff1,

    /// <summary>A bit is set where it is set in the first source and in at least one of the others.</summary>
    AndOr,

    /// <summary>A bit is set where it is set in exactly one source.</summary>
    One,
}

/// <summary>
/// Computes BITOP's bitwise operations. The result starts as the first source, and each further source is combined into it. A source shorter than the result is
/// treated as padded with zero bytes.
/// </summary>
public static class BitwiseKernel
{
    /// <summary>Folds <paramref name="source"/> (not longer than the result) into <paramref name="result"/>.</summary>
    public static void Fold(BitwiseOperation operation, Span<byte> result, ReadOnlySpan<byte> source)
    {
        Span<byte> common = result[..source.Length];
        switch (operation)
        {
            case BitwiseOperation.And:
                And(common, source);
                result[source.Length..].Clear();
                break;
            case BitwiseOperation.Or:
                Or(common, source);
                break;
            case BitwiseOperation.Xor:
                Xor(common, source);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(operation), operation, "Only AND, OR and XOR fold one source at a time.");
        }
    }

    /// <summary>Completes DIFF, DIFF1 or ANDOR: <paramref name="result"/> holds the OR of all sources but <paramref name="first"/>.</summary>
    public static void CombineWithFirst(BitwiseOperation operation, Span<byte> result, ReadOnlySpan<byte> first)
    {
        if (operation == BitwiseOperation.Diff1)
        {
            // Setting the first source's bits and then flipping them clears them.
            Fold(BitwiseOperation.Or, result, first);
            Fold(BitwiseOperation.Xor, result, first);
            return;
        }

        if (operation == BitwiseOperation.Diff)
        {
            Invert(result);
        }

        Fold(BitwiseOperation.And, result, first);
    }

    /// <summary>
    /// One step of BITOP ONE: <paramref name="once"/> has the bits set in exactly one source so far, <paramref name="seen"/> those set in any.
    /// </summary>
    public static void FoldOne(Span<byte> once, Span<byte> seen, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> onceVectors = MemoryMarshal.Cast<byte, Vector<byte>>(once);
        Span<Vector<byte>> seenVectors = MemoryMarshal.Cast<byte, Vector<byte>>(seen);
        ReadOnlySpan<Vector<byte>> vectors = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < vectors.Length; i++)
        {
            onceVectors[i] = (onceVectors[i] & ~vectors[i]) | (vectors[i] & ~seenVectors[i]);
            seenVectors[i] |= vectors[i];
        }

        for (int i = vectors.Length * Vector<byte>.Count; i < source.Length; i++)
        {
            once[i] = (byte)((once[i] & ~source[i]) | (source[i] & ~seen[i]));
            seen[i] |= source[i];
        }
    }

    /// <summary>Inverts every bit.</summary>
    public static void Invert(Span<byte> result)
    {
        Span<Vector<byte>> vectors = MemoryMarshal.Cast<byte, Vector<byte>>(result);
        foreach (ref Vector<byte> vector in vectors)
        {
            vector = ~vector;
        }

        foreach (ref byte single in result[(vectors.Length * Vector<byte>.Count)..])
        {
            single = (byte)~single;
        }
    }

    private static void And(Span<byte> result, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> left = MemoryMarshal.Cast<byte, Vector<byte>>(result);
        ReadOnlySpan<Vector<byte>> right = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < left.Length; i++)
        {
            left[i] &= right[i];
        }

        for (int i = left.Length * Vector<byte>.Count; i < result.Length; i++)
        {
            result[i] &= source[i];
        }
    }

    private static void Or(Span<byte> result, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> left = MemoryMarshal.Cast<byte, Vector<byte>>(result);
        ReadOnlySpan<Vector<byte>> right = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < left.Length; i++)
        {
            left[i] |= right[i];
        }

        for (int i = left.Length * Vector<byte>.Count; i < result.Length; i++)
        {
            result[i] |= source[i];
        }
    }

    private static void Xor(Span<byte> result, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> left = MemoryMarshal.Cast<byte, Vector<byte>>(result);
        ReadOnlySpan<Vector<byte>> right = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < left.Length; i++)
        {
            left[i] ^= right[i];
        }

        for (int i = left.Length * Vector<byte>.Count; i < result.Length; i++)
        {
            result[i] ^= source[i];
        }
    }
}
