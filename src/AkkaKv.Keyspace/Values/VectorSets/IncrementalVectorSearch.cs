using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Keyspace.Values.VectorSets;

/// <summary>The limits of a vector set search.</summary>
/// <param name="Count">The number of nearest elements to return.</param>
/// <param name="Ef">The number of candidates that the graph search keeps; at least <paramref name="Count"/>.</param>
/// <param name="Effort">The most elements whose links the graph search follows.</param>
/// <param name="IsExact">Whether the search compares the query with all elements instead of using the graph.</param>
public readonly record struct SearchLimits(int Count, int Ef, long Effort, bool IsExact);

/// <summary>Collects the elements that an <see cref="IncrementalVectorSearch"/> finds.</summary>
public interface IMatchCollector
{
    /// <summary>Whether an element of this rank could be among the results. A lower rank is a nearer element.</summary>
    bool Wants(long rank);

    /// <summary>Collects a vector set element that has passed the search's filter. If the set changes, the same element may be passed again.</summary>
    void Add(VectorElement element, float distance, long rank);
}

/// <summary>
/// An incremental search of a vector set. It holds no addresses, so the set may change or move between steps. An exact search visits every element that stays
/// unchanged.
/// </summary>
public sealed unsafe class IncrementalVectorSearch : IGraphNodeLabeler
{
    // The query vector, encoded as a graph node.
    private readonly byte[] _query;
    private readonly VectorFormat _format;
    private readonly IAttributeFilter? _filter;
    private readonly IMatchCollector _collector;

    // The graph search's state; null for an exact search, which compares all elements.
    private readonly IncrementalGraphSearch? _walk;

    // An exact search has yet to compare the nodes with ids below this. It goes from high ids to low, so that it misses no node: a removal only ever gives
    // another node a lower id.
    private int _idsLeft = int.MaxValue;

    /// <summary>Begins a search. The query has the set's <see cref="VectorSetParameters.Dimensions"/>.</summary>
    public IncrementalVectorSearch(VectorSetView set, ReadOnlySpan<float> query, SearchLimits limits, IAttributeFilter? filter, IMatchCollector collector)
    {
        (_format, _filter, _collector) = (set.Graph->Format, filter, collector);
        _query = new ReadOnlySpan<byte>(GraphSearch.Current.QueryOf(_format, query), sizeof(GraphNode) + _format.Bytes).ToArray();
        if (limits.IsExact || set.Count <= Math.Min(limits.Ef, limits.Effort))
        {
            return;
        }

        _walk = new IncrementalGraphSearch();
        _walk.Begin(set.Graph->Entry, layer: 0, limits.Ef, effort: limits.Effort);
    }

    /// <summary>Compares about this many more elements of the set in which the search began. True when the search has ended.</summary>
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
                if (_collector.Wants(GraphCandidate.Of(distance, node->Id)))
                {
                    TryCollect(graph, node, distance);
                }
            }

            return _idsLeft == 0;
        }
    }

    int IGraphNodeLabeler.LabelOf(GraphRoot* graph, GraphNode* node, float distance) => TryCollect(graph, node, distance) ? node->Id : -1;

    private bool TryCollect(GraphRoot* graph, GraphNode* node, float distance)
    {
        if (_filter is not null && !new VectorSetView.AttributeNodeFilter(_filter).Accepts(node))
        {
            return false;
        }

        var rank = GraphCandidate.Of(distance, node->Id);
        if (_collector.Wants(rank))
        {
            _collector.Add(new VectorElement(graph, node), distance, rank);
        }

        return true;
    }
}
