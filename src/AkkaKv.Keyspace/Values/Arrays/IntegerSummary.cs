using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>What AROP needs of a leaf that has only integers. The sum wraps around.</summary>
public readonly record struct IntegerSummary(long Sum, long Min, long Max, long And, long Or, long Xor)
{
    /// <summary>Returns false unless every element <see cref="ArrayElement.IsInteger"/>. There must be at least one.</summary>
    /// <remarks>
    /// The slots are combined with their tags, which are equal and so keep the order. The first tier of the compiler would make vectors slower than a loop.
    /// </remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool TryOf(ReadOnlySpan<ArrayElement> elements, out IntegerSummary summary)
    {
        summary = default;
        if (!elements[0].IsInteger)
        {
            return false;
        }

        var slots = MemoryMarshal.Cast<ArrayElement, long>(elements);
        var first = new Vector<long>(slots[0]);
        var (sums, mins, maxes, ands, ors, xors) = (Vector<long>.Zero, first, first, first, first, Vector<long>.Zero);
        foreach (var some in MemoryMarshal.Cast<long, Vector<long>>(slots))
        {
            sums += some >> ArrayElement.TagBits;
            (mins, maxes) = (Vector.Min(mins, some), Vector.Max(maxes, some));
            (ands, ors, xors) = (ands & some, ors | some, xors ^ some);
        }

        var (sum, min, max, and, or, xor) = (Vector.Sum(sums), slots[0], slots[0], slots[0], slots[0], 0L);
        for (var lane = 0; lane < Vector<long>.Count; lane++)
        {
            (min, max, and, or, xor) = (Math.Min(min, mins[lane]), Math.Max(max, maxes[lane]), and & ands[lane], or | ors[lane], xor ^ xors[lane]);
        }

        foreach (var slot in slots[^(slots.Length % Vector<long>.Count)..])
        {
            (sum, min, max, and, or, xor) = (sum + NumberOf(slot), Math.Min(min, slot), Math.Max(max, slot), and & slot, or | slot, xor ^ slot);
        }

        summary = new IntegerSummary(sum, NumberOf(min), NumberOf(max), NumberOf(and), NumberOf(or), NumberOf(xor));
        return new ArrayElement((ulong)and).IsInteger && new ArrayElement((ulong)or).IsInteger;
    }

    private static long NumberOf(long slot) => slot >> ArrayElement.TagBits;
}
