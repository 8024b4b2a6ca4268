using System.Numerics;
using System.Runtime.InteropServices;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>The bitwise operations that BITOP can apply to its source strings.</summary>
public enum BitwiseOperation
{
    /// <summary>BITOP AND: a result bit is set if it is set in all sources.</summary>
    And,

    /// <summary>BITOP OR: a result bit is set if it is set in at least one source.</summary>
    Or,

    /// <summary>BITOP XOR: a result bit is set if it is set in an odd number of sources.</summary>
    Xor,

    /// <summary>BITOP NOT: inverts every bit of the single source string.</summary>
    Not,

    /// <summary>BITOP DIFF: a result bit is set if it is set in the first source and in none of the other sources.</summary>
    Diff,

    /// <summary>BITOP DIFF1: a result bit is set if it is clear in the first source and set in at least one of the other sources.</summary>
    Diff1,

    /// <summary>BITOP ANDOR: a result bit is set if it is set in the first source and in at least one of the other sources.</summary>
    AndOr,

    /// <summary>BITOP ONE: a result bit is set if it is set in exactly one source.</summary>
    One,
}

/// <summary>
/// Computes BITOP's bitwise operations. The result starts as the first source, and each further source is combined into it. A source shorter than the result is
/// treated as padded with zero bytes.
/// </summary>
public static class BitwiseKernel
{
    /// <summary>
    /// Combines <paramref name="source"/> into <paramref name="result"/> with a bitwise AND, OR or XOR. The source must not be longer than the result.
    /// </summary>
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

    /// <summary>
    /// Finishes BITOP DIFF, DIFF1 or ANDOR by combining the first source into the result. On entry, <paramref name="result"/> must hold the OR of all sources
    /// except <paramref name="first"/>.
    /// </summary>
    public static void CombineWithFirst(BitwiseOperation operation, Span<byte> result, ReadOnlySpan<byte> first)
    {
        if (operation == BitwiseOperation.Diff1)
        {
            // Clear the result bits that are set in the first source: OR sets them all, and XOR then flips them to 0.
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
    /// Adds one source to a BITOP ONE computation. <paramref name="once"/> holds the bits that are set in exactly one source so far, and
    /// <paramref name="seen"/> the bits that are set in any source so far.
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
