using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>The sum and the extremes of an array's integers. The sum wraps around.</summary>
public struct IntegerSummary()
{
    /// <summary>The sum so far.</summary>
    public long Sum { get; private set; }

    /// <summary>The least number; above <see cref="Max"/> if there is none.</summary>
    public long Min { get; private set; } = long.MaxValue;

    /// <summary>The greatest number.</summary>
    public long Max { get; private set; } = long.MinValue;

    /// <summary>Adds the elements of a leaf. Returns false at the first one that is no integer.</summary>
    public bool TryAdd(ReadOnlySpan<ArrayElement> elements)
    {
        foreach (var element in elements[AddShortNumbers(elements)..])
        {
            if (!element.TryReadInteger(out var number))
            {
                return false;
            }

            Add(number, number, number);
        }

        return true;
    }

    /// <summary>
    /// Does what <see cref="ArrayElement.TryReadInteger"/> does for four slots at a time, while all hold digits without a sign. Returns how many it took.
    /// </summary>
    /// <remarks>Precompiled code cannot use AVX2, and the first tier of the compiler would make this slower than the plain loop.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int AddShortNumbers(ReadOnlySpan<ArrayElement> elements)
    {
        if (!Avx2.IsSupported)
        {
            return 0;
        }

        var (sum, min, max, count) = (Vector256<ulong>.Zero, Vector256<uint>.AllBitsSet, Vector256<uint>.Zero, 0);
        foreach (var slots in MemoryMarshal.Cast<ArrayElement, Vector256<ulong>>(elements))
        {
            // The head is twice the length plus one.
            var head = slots & Vector256.Create(0xFFUL);
            var text = slots ^ head ^ Vector256.Create(0x3030_3030_3030_3000UL);
            var digits = Avx2.ShiftLeftLogicalVariable(text, Vector256.Create(60UL) - (head << 2));
            var isLongOrEmpty = Vector256.AndNot(Vector256<ulong>.One, slots) | Vector256.Equals(head, Vector256.Create(ArrayValue.Empty));
            var beginsWithZero = Vector256.Equals(text & Vector256.Create(0xFF00UL), Vector256<ulong>.Zero);
            var hasOtherBytes = Avx2.SubtractSaturate(digits.AsByte(), Vector256.Create((byte)9)).AsUInt64();
            if ((isLongOrEmpty | hasOtherBytes | Vector256.AndNot(beginsWithZero, Vector256.Equals(head, Vector256.Create(3UL)))) != Vector256<ulong>.Zero)
            {
                break;
            }

            var pairs = Avx2.MultiplyAddAdjacent(digits.AsByte(), Vector256.Create((short)0x01_0A).AsSByte());
            var halves = Avx2.MultiplyAddAdjacent(pairs, Vector256.Create(0x0001_0064).AsInt16());
            var numbers = Avx2.Multiply(halves.AsUInt32(), Vector256.Create(10_000U)) + (halves.AsUInt64() >> 32);
            (sum, min, max) = (sum + numbers, Vector256.Min(min, numbers.AsUInt32()), Vector256.Max(max, numbers.AsUInt32()));
            count += Vector256<ulong>.Count;
        }

        for (var lane = 0; lane < Vector256<ulong>.Count && count > 0; lane++)
        {
            Add((long)sum[lane], min[2 * lane], max[2 * lane]);
        }

        return count;
    }

    private void Add(long sum, long min, long max) => (Sum, Min, Max) = (Sum + sum, Math.Min(Min, min), Math.Max(Max, max));
}
