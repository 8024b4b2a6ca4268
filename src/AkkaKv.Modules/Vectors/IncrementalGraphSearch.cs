using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// Decides which graph nodes an <see cref="IncrementalGraphSearch"/> may return, and supplies the number (label) that identifies each in the results. Node ids
/// are unsuitable for that, because they change when nodes are removed.
/// </summary>
internal unsafe interface IGraphNodeLabeler
{
    /// <summary>
    /// Gets the label under which a graph node appears in the search's results, or a negative number to exclude the node. It may be called twice for a node if
    /// the graph changes during the search.
    /// </summary>
    int LabelOf(HnswGraphHeader* graph, GraphNode* node, float distance);
}

/// <summary>
/// A resumable version of <see cref="HnswGraphSearch"/>. It stores graph node ids instead of addresses, so the HNSW graph may change or move while the search
/// is paused. Removing a node reassigns its id to another node, which the search may then skip or visit twice.
/// </summary>
internal sealed unsafe class IncrementalGraphSearch
{
    // Cost estimates for a graph search: how many vector bytes can be compared in about 100 microseconds, and the fixed overhead of one comparison, also
    // expressed in bytes.
    private const int BytesPerStep = 400_000;
    private const int BytesPerVisit = 400;

    private readonly NeighborCandidateHeap _open = new();

    // The nearest HNSW graph nodes found so far. They are stored as bitwise complements, so that the farthest of them is on top of the min-heap.
    private readonly NeighborCandidateHeap _found = new();
    private readonly GraphNodeIdSet _visited = new();
    private int _layer;
    private int _ef;
    private long _radius;
    private long _effort;

    // The state of the search's descent through the upper layers of the HNSW graph: whether it is still descending, its current layer, and the nearest node so
    // far.
    private bool _isDescending;
    private int _upperLayer;
    private long _nearest;

    /// <summary>How many graph nodes the search has compared with the query.</summary>
    public long Comparisons { get; private set; }

    public int FoundCount => _found.Count;

    /// <summary>How many vector comparisons take about 100 microseconds, after which a graph search should yield.</summary>
    public static int ComparisonsPerStep(VectorFormat format) => Math.Max(1, BytesPerStep / (format.Bytes + BytesPerVisit));

    /// <summary>
    /// Gets one result of the graph search, as a <see cref="PackedNeighborCandidate"/> that holds the label which the caller gave the graph node instead of the
    /// node's id. Results are not sorted, but nearer ones tend to come first.
    /// </summary>
    public long FoundAt(int index) => ~_found.Items[^(index + 1)];

    /// <summary>Starts a search for the <paramref name="ef"/> nodes nearest to the query vector in one layer of the HNSW graph.</summary>
    /// <param name="start">
    /// The node where the search starts: the graph's entry point, or a node near the query. It must be in the layer; null in an empty graph.
    /// </param>
    /// <param name="layer">The graph layer to search. Only in layer 0 may the graph change during the search.</param>
    /// <param name="ef">How many of the nearest HNSW graph nodes the search keeps.</param>
    /// <param name="radius">
    /// The radius of a range query. The search follows the links of every graph node within this distance and passes the node to the labeler, but does not
    /// count it among the nearest nodes that it keeps.
    /// </param>
    /// <param name="effort">The maximum number of graph nodes whose links the search follows.</param>
    public void Begin(GraphNode* start, int layer, int ef, float radius = float.NegativeInfinity, long effort = long.MaxValue)
    {
        (_layer, _ef, _radius, _effort) = (layer, ef, PackedNeighborCandidate.Of(radius, int.MaxValue), effort);
        (_isDescending, _upperLayer, _nearest) = (true, HnswGraphHeader.LevelMax,
            PackedNeighborCandidate.Of(float.PositiveInfinity, start == null ? int.MaxValue : start->Id));
        Clear();
    }

    /// <summary>Discards the results of the graph search.</summary>
    public void Clear()
    {
        Comparisons = _open.Count = _found.Count = 0;
        _visited.Clear();
    }

    /// <summary>Continues the graph search, charging its comparisons to the budget. Returns true when the search has ended.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool Advance<TLabels>(HnswGraphHeader* graph, GraphNode* query, TLabels labels, ref int budget)
        where TLabels : IGraphNodeLabeler
    {
        if (graph->Entry == null)
        {
            return true;
        }

        var fresh = stackalloc int[HnswGraphHeader.LinksMax + 1];
        var freshCount = 0;
        if (_isDescending)
        {
            if (!Descend(graph, query, ref budget))
            {
                return false;
            }

            _isDescending = false;
            _visited.Add(fresh[freshCount++] = PackedNeighborCandidate.IdOf(_nearest));
        }

        var (open, visited, vectorBytes) = (_open, _visited, graph->Format.Bytes);
        var nodes = graph->Nodes;
        while (true)
        {
            for (var index = 0; index < freshCount; index++)
            {
                GraphNodePrefetch.Start(nodes[fresh[index]], vectorBytes);
            }

            for (var index = 0; index < freshCount; index++)
            {
                var node = nodes[fresh[index]];
                if (index + 1 < freshCount)
                {
                    GraphNodePrefetch.Rest(nodes[fresh[index + 1]], vectorBytes);
                }

                var distance = graph->Distance(query, node);
                var candidate = PackedNeighborCandidate.Of(distance, fresh[index]);
                if (!IsNearEnough(candidate))
                {
                    continue;
                }

                GraphNodePrefetch.Links(node);
                open.Push(candidate);
                if (labels.LabelOf(graph, node, distance) is >= 0 and var label && candidate > _radius)
                {
                    Keep(PackedNeighborCandidate.Of(distance, label));
                }
            }

            Comparisons += freshCount;
            budget -= freshCount;
            if (open.Count == 0 || _effort <= 0 || !IsNearEnough(open.Least))
            {
                return true;
            }

            if (budget <= 0)
            {
                return false;
            }

            freshCount = 0;
            budget--;
            _effort--;
            var next = PackedNeighborCandidate.IdOf(open.Pop());
            if (next >= graph->Count)
            {
                continue;
            }

            // Collect the unvisited neighbours without a branch, because whether a neighbour was visited is unpredictable.
            foreach (var id in nodes[next]->Links(_layer).Ids)
            {
                fresh[freshCount] = id;
                freshCount += visited.Add(id) ? 1 : 0;
            }
        }
    }

    /// <summary>Descends greedily through the graph's upper layers. Returns true on reaching the layer to be searched.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Descend(HnswGraphHeader* graph, GraphNode* query, ref int budget)
    {
        var node = PackedNeighborCandidate.IdOf(_nearest) < graph->Count ? graph->Nodes[PackedNeighborCandidate.IdOf(_nearest)] : graph->Entry;
        _nearest = PackedNeighborCandidate.Of(graph->Distance(query, node), node->Id);
        for (_upperLayer = Math.Min(_upperLayer, node->Level); _upperLayer > _layer;)
        {
            var ids = node->Links(_upperLayer).Ids;
            foreach (var id in ids)
            {
                GraphNodePrefetch.Start(graph->Nodes[id], graph->Format.Bytes);
            }

            foreach (var id in ids)
            {
                _nearest = Math.Min(_nearest, PackedNeighborCandidate.Of(graph->Distance(query, graph->Nodes[id]), id));
            }

            if (PackedNeighborCandidate.IdOf(_nearest) == node->Id)
            {
                _upperLayer--;
            }

            node = graph->Nodes[PackedNeighborCandidate.IdOf(_nearest)];
            if ((budget -= ids.Length) <= 0)
            {
                return false;
            }
        }

        return true;
    }

    // Whether the search should follow a candidate graph node. Once the result list is full, the candidate must be strictly nearer than the farthest result;
    // otherwise the search would walk through all duplicates of a vector.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsNearEnough(long candidate) => _found.Count < _ef || candidate >> 32 < ~_found.Least >> 32;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Keep(long candidate)
    {
        if (_found.Count < _ef)
        {
            _found.Push(~candidate);
        }
        else
        {
            _found.ReplaceLeast(~candidate);
        }
    }
}
