using System.Numerics;
using System.Runtime.CompilerServices;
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

/// <summary>Computes BITOP's bitwise operations. A source shorter than the result is treated as padded with zero bytes.</summary>
/// <remarks>Code with <see cref="Vector{T}"/> is not precompiled, so without aggressive optimisation the first thousands of calls would be slow.</remarks>
public static class BitwiseKernel
{
    /// <summary>
    /// Writes the AND, OR, XOR or DIFF of two sources to <paramref name="result"/>, and returns the written part. The zeros that follow it are not written.
    /// <paramref name="left"/> may be the start of the result itself.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Span<byte> Fold(BitwiseOperation operation, Span<byte> result, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        int common = Math.Min(left.Length, right.Length);
        Span<Vector<byte>> vectors = MemoryMarshal.Cast<byte, Vector<byte>>(result[..common]);
        ReadOnlySpan<Vector<byte>> leftVectors = MemoryMarshal.Cast<byte, Vector<byte>>(left);
        ReadOnlySpan<Vector<byte>> rightVectors = MemoryMarshal.Cast<byte, Vector<byte>>(right);
        for (int i = 0; i < vectors.Length; i++)
        {
            vectors[i] = Apply(operation, leftVectors[i], rightVectors[i]);
        }

        for (int i = vectors.Length * Vector<byte>.Count; i < common; i++)
        {
            result[i] = Apply(operation, new Vector<byte>(left[i]), new Vector<byte>(right[i]))[0];
        }

        ReadOnlySpan<byte> rest = operation switch
        {
            BitwiseOperation.And => default,
            BitwiseOperation.Diff => left[common..],
            _ => left.Length > common ? left[common..] : right[common..],
        };
        rest.CopyTo(result[common..]);
        return result[..(common + rest.Length)];
    }

    /// <summary>
    /// Adds one source to a BITOP ONE computation. <paramref name="once"/> holds the bits that are set in exactly one source so far, and
    /// <paramref name="seen"/> the bits that are set in any source so far.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void FoldOne(Span<byte> once, Span<byte> seen, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> onceVectors = MemoryMarshal.Cast<byte, Vector<byte>>(once);
        Span<Vector<byte>> seenVectors = MemoryMarshal.Cast<byte, Vector<byte>>(seen);
        ReadOnlySpan<Vector<byte>> vectors = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < vectors.Length; i++)
        {
            (Vector<byte> added, Vector<byte> before) = (vectors[i], seenVectors[i]);
            onceVectors[i] = Vector.ConditionalSelect(added, ~before, onceVectors[i]);
            seenVectors[i] = before | added;
        }

        for (int i = vectors.Length * Vector<byte>.Count; i < source.Length; i++)
        {
            once[i] = (byte)((once[i] & ~source[i]) | (source[i] & ~seen[i]));
            seen[i] |= source[i];
        }
    }

    /// <summary>Writes the inverse of <paramref name="source"/> to a result of the same length.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Invert(Span<byte> result, ReadOnlySpan<byte> source)
    {
        Span<Vector<byte>> resultVectors = MemoryMarshal.Cast<byte, Vector<byte>>(result);
        ReadOnlySpan<Vector<byte>> vectors = MemoryMarshal.Cast<byte, Vector<byte>>(source);
        for (int i = 0; i < vectors.Length; i++)
        {
            resultVectors[i] = ~vectors[i];
        }

        for (int i = vectors.Length * Vector<byte>.Count; i < source.Length; i++)
        {
            result[i] = (byte)~source[i];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<byte> Apply(BitwiseOperation operation, Vector<byte> left, Vector<byte> right) =>
        operation == BitwiseOperation.And ? left & right
        : operation == BitwiseOperation.Or ? left | right
        : operation == BitwiseOperation.Xor ? left ^ right
        : left & ~right;
}
