namespace AkkaKv.Search.Vectors;

/// <summary>A document with its distance from a query.</summary>
internal readonly record struct VectorHit(int Document, double Distance);

/// <summary>The parameters of a KNN search.</summary>
/// <param name="Count">The number of nearest documents wanted (k).</param>
/// <param name="TieOrder">
/// The tie-breaker for documents at the same distance from the query vector. It must also handle documents that were removed during the search.
/// </param>
/// <param name="EfRuntime">The query's EF_RUNTIME, which overrides the field's setting.</param>
/// <param name="IsExact">Whether the search compares vectors exhaustively instead of using the graph.</param>
internal sealed record KnnSearchOptions(int Count, Comparison<int> TieOrder, int? EfRuntime = null, bool IsExact = false)
{
    /// <summary>
    /// The documents that were written since the vector search began, if the caller tracks them. They must be checked separately, because the HNSW graph
    /// traversal misses a vector that is replaced before the traversal reaches it.
    /// </summary>
    public IEnumerable<int>? Written { get; init; }
}
