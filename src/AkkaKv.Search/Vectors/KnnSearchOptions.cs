namespace AkkaKv.Search.Vectors;

/// <summary>A document with its distance from a query.</summary>
internal readonly record struct VectorHit(int Document, double Distance);

/// <summary>The parameters of a KNN search.</summary>
/// <param name="Count">The number of nearest documents wanted (k).</param>
/// <param name="TieOrder">Orders documents of the same distance. It is also asked about documents that were removed during the search.</param>
/// <param name="EfRuntime">The query's EF_RUNTIME, which overrides the field's setting.</param>
/// <param name="IsExact">Whether the search compares vectors exhaustively instead of using the graph.</param>
internal sealed record KnnSearchOptions(int Count, Comparison<int> TieOrder, int? EfRuntime = null, bool IsExact = false)
{
    /// <summary>
    /// The documents that were written since the search began, if the caller tracks them. They are needed because a graph traversal misses a vector that is
    /// replaced before the traversal reaches it.
    /// </summary>
    public IEnumerable<int>? Written { get; init; }
}
