using AkkaKv.Modules.Vectors;

namespace AkkaKv.Search.Vectors;

/// <summary>The working memory of one vector search. Its size grows with the index, so the index keeps one instance for reuse by the next search.</summary>
internal sealed class VectorSearchWorkspace : IDisposable
{
    private readonly VectorIndex _index;

    private VectorSearchWorkspace(VectorIndex index) => _index = index;

    public IncrementalGraphSearch Walk => field ??= new IncrementalGraphSearch();

    /// <summary>The documents that the vector search has already processed.</summary>
    public GraphNodeIdSet Seen { get; } = new();

    public static VectorSearchWorkspace Take(VectorIndex index)
    {
        var memory = index.CachedWorkspace ?? new VectorSearchWorkspace(index);
        index.CachedWorkspace = null;
        memory.Seen.Clear();
        return memory;
    }

    public void Dispose() => _index.CachedWorkspace = this;
}
