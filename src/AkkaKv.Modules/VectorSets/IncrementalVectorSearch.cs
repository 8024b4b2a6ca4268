using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>The limits of a vector set search.</summary>
/// <param name="Count">The number of nearest elements to return.</param>
/// <param name="Ef">The number of candidates that the graph search keeps; at least <paramref name="Count"/>.</param>
/// <param name="Effort">The maximum number of HNSW graph nodes whose neighbours the search explores.</param>
/// <param name="IsExact">Whether the search compares the query with all elements instead of using the graph.</param>
public readonly record struct VectorSearchLimits(int Count, int Ef, long Effort, bool IsExact);

/// <summary>Collects the elements that an <see cref="IncrementalVectorSearch"/> finds.</summary>
public interface IMatchCollector
{
    /// <summary>
    /// Whether an element with the given sort key could still be among the results of the vector search. Sort keys order elements by their distance from the
    /// query, nearest first.
    /// </summary>
    bool Wants(long rank);

    /// <summary>Collects a vector set element that has passed the search's filter. If the set changes, the same element may be passed again.</summary>
    void Add(VectorElement element, float distance, long rank);
}

/// <summary>
/// A vector set search that runs in small steps. It keeps no memory addresses, so the set may be modified or moved in memory between steps. An exact search
/// still visits every element that stays unchanged.
/// </summary>
public sealed unsafe class IncrementalVectorSearch : IGraphNodeLabeler
{
    // The query vector, encoded in the same format as a node of the HNSW graph.
    private readonly byte[] _query;
    private readonly VectorFormat _format;
    private readonly IAttributeFilter? _filter;
    private readonly IMatchCollector _collector;

    // The state of the HNSW graph search; null for an exact search, which compares the query with every element.
    private readonly IncrementalGraphSearch? _walk;

    // The progress of an exact vector search: elements with ids below this value have not been compared yet. The search goes from high ids to low, so it misses
    // no element, because a removal can only lower another element's id.
    private int _idsLeft = int.MaxValue;

    /// <summary>
    /// Begins a similarity search in a vector set. The length of the query vector must be the set's <see cref="VectorSetParameters.Dimensions"/>.
    /// </summary>
    public IncrementalVectorSearch(VectorSetView set, ReadOnlySpan<float> query, VectorSearchLimits limits, IAttributeFilter? filter, IMatchCollector collector)
    {
        (_format, _filter, _collector) = (set.Graph->Format, filter, collector);
        _query = new ReadOnlySpan<byte>(HnswGraphSearch.Current.QueryOf(_format, query), sizeof(GraphNode) + _format.Bytes).ToArray();
        if (limits.IsExact || set.Count <= Math.Min(limits.Ef, limits.Effort))
        {
            return;
        }

        _walk = new IncrementalGraphSearch();
        _walk.Begin(set.Graph->Entry, layer: 0, limits.Ef, effort: limits.Effort);
    }

    /// <summary>
    /// Continues the vector search for about <paramref name="comparisons"/> distance computations, and returns true when it is finished. The vector set must be
    /// the one in which the search began.
    /// </summary>
    public bool Advance(VectorSetView set, int comparisons)
    {
        var graph = set.Graph;
        if (graph->Format != _format)
        {
            throw new ArgumentException("The search began in another set.", nameof(set));
        }

        fixed (byte* query = _query)
        {
            if (_walk is not null)
            {
                return _walk.Advance(graph, (GraphNode*)query, this, ref comparisons);
            }

            for (_idsLeft = Math.Min(_idsLeft, graph->Count); _idsLeft > 0 && comparisons > 0; comparisons--)
            {
                var node = graph->Nodes[--_idsLeft];
                var distance = graph->Distance((GraphNode*)query, node);
                if (_collector.Wants(PackedNeighborCandidate.Of(distance, node->Id)))
                {
                    TryCollect(graph, node, distance);
                }
            }

            return _idsLeft == 0;
        }
    }

    int IGraphNodeLabeler.LabelOf(HnswGraphHeader* graph, GraphNode* node, float distance) => TryCollect(graph, node, distance) ? node->Id : -1;

    private bool TryCollect(HnswGraphHeader* graph, GraphNode* node, float distance)
    {
        if (_filter is not null && !new VectorSetView.AttributeNodeFilter(_filter).Accepts(node))
        {
            return false;
        }

        var rank = PackedNeighborCandidate.Of(distance, node->Id);
        if (_collector.Wants(rank))
        {
            _collector.Add(new VectorElement(graph, node), distance, rank);
        }

        return true;
    }
}
