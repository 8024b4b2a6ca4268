using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>Packs a vector search candidate (its distance and its HNSW graph node's id) into one number that sorts by distance and then by id.</summary>
internal static class PackedNeighborCandidate
{
    public static long Of(float distance, int id) => ((long)Ordered(BitConverter.SingleToInt32Bits(distance)) << 32) | (uint)id;

    public static int IdOf(long candidate) => (int)candidate;

    public static float DistanceOf(long candidate) => BitConverter.Int32BitsToSingle(Ordered((int)(candidate >> 32)));

    // Maps a float's bits to an integer that sorts like the float. The raw bits of negative floats sort backwards, and rounding can make a distance negative.
    private static int Ordered(int bits) => bits ^ ((bits >> 31) & int.MaxValue);
}

/// <summary>A binary heap of numbers with the least on top. It keeps its memory from one search to the next.</summary>
internal sealed class NeighborCandidateHeap
{
    private long[] _items = new long[1024];

    public int Count { get; set; }

    public long Least => _items[0];

    /// <summary>The vector search candidates in this binary heap, in no particular order.</summary>
    public Span<long> Items => _items.AsSpan(0, Count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Push(long item)
    {
        if (Count == _items.Length)
        {
            Array.Resize(ref _items, 2 * Count);
        }

        var items = _items;
        var index = Count++;
        for (; index > 0 && items[(index - 1) >> 1] > item; index = (index - 1) >> 1)
        {
            items[index] = items[(index - 1) >> 1];
        }

        items[index] = item;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Pop()
    {
        var least = _items[0];
        ReplaceLeast(_items[--Count]);
        return least;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void ReplaceLeast(long item)
    {
        var (items, count, index) = (_items, Count, 0);
        for (var child = 1; child < count; child = (2 * index) + 1)
        {
            if (child + 1 < count)
            {
                child += items[child + 1] < items[child] ? 1 : 0;
            }

            if (items[child] >= item)
            {
                break;
            }

            items[index] = items[child];
            index = child;
        }

        items[index] = item;
    }
}
