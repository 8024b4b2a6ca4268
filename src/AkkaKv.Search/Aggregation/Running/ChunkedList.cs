using System.Runtime.CompilerServices;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// A list that grows by adding fixed-size chunks. It never copies its items, so no single addition stalls an aggregation query that has many groups.
/// </summary>
internal sealed class ChunkedList<T>(AggregationBudget budget)
{
    private const int ChunkLength = 64;

    private readonly List<T[]> _chunks = [];

    public int Count { get; private set; }

    public ref T this[int index] => ref _chunks[(int)((uint)index / ChunkLength)][(uint)index % ChunkLength];

    public void Add(T item)
    {
        if (Count % ChunkLength == 0)
        {
            budget.Take((ChunkLength * Unsafe.SizeOf<T>()) + AggregationBudget.ArrayOverheadBytes);
            _chunks.Add(new T[ChunkLength]);
        }

        this[Count++] = item;
    }
}
