using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>The working memory of one search. It grows with the index, so the index keeps one for the next search.</summary>
internal sealed class SearchMemory : IDisposable
{
    private readonly VectorIndex _index;

    private SearchMemory(VectorIndex index) => _index = index;

    public IncrementalGraphSearch Walk => field ??= new IncrementalGraphSearch();

    /// <summary>The documents that the vector search has already processed.</summary>
    public IdSet Seen { get; } = new();

    public static SearchMemory Take(VectorIndex index)
    {
        var memory = index.SpareMemory ?? new SearchMemory(index);
        index.SpareMemory = null;
        memory.Seen.Clear();
        return memory;
    }

    public void Dispose() => _index.SpareMemory = this;
}
