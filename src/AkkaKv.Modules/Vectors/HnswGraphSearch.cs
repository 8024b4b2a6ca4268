using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>Decides which nodes of an HNSW graph a vector search may return.</summary>
internal unsafe interface IGraphNodeFilter
{
    bool Accepts(GraphNode* node);
}

/// <summary>A filter for HNSW graph searches that accepts every graph node.</summary>
internal readonly unsafe struct AcceptAllNodesFilter : IGraphNodeFilter
{
    public bool Accepts(GraphNode* node) => true;
}

/// <summary>
/// Finds the nodes of an HNSW graph that are nearest to a query vector, which is passed as a graph node. Results are <see cref="PackedNeighborCandidate"/>s,
/// nearest first, and are valid until the thread's next search. A search does not modify the graph.
/// </summary>
internal sealed unsafe class HnswGraphSearch
{
    [ThreadStatic]
    private static HnswGraphSearch? _current;

    private readonly NeighborCandidateHeap _open = new();

    // The nearest nodes found so far, stored as bitwise complements so that the farthest is on top of the min-heap.
    private readonly NeighborCandidateHeap _found = new();

    // Marks visited graph nodes: a node was visited in this search if its stamp equals the current search's stamp.
    private ushort[] _stamps = [];
    private ushort _stamp;
    private byte[] _query = [];

    /// <summary>The calling thread's reusable graph search state.</summary>
    public static HnswGraphSearch Current => _current ??= new HnswGraphSearch();

    /// <summary>Whether the last HNSW graph search stopped early because it had expanded the maximum number of nodes.</summary>
    public bool HasUsedUpEffort { get; private set; }

    /// <summary>Wraps a query vector in a temporary HNSW graph node without links. The node is valid until the next call.</summary>
    public GraphNode* QueryOf(VectorFormat format, ReadOnlySpan<float> vector)
    {
        if (_query.Length < sizeof(GraphNode) + format.Bytes)
        {
            _query = GC.AllocateUninitializedArray<byte>(2 * (sizeof(GraphNode) + format.Bytes), pinned: true);
        }

        var query = (GraphNode*)Unsafe.AsPointer(ref _query[0]);
        query->Scale = format.Encode(vector, new Span<byte>(query->Vector, format.Bytes));
        return query;
    }

    /// <summary>
    /// Finds approximately the <paramref name="ef"/> HNSW graph nodes nearest to the query that the filter accepts. At most <paramref name="effort"/> nodes of
    /// layer 0 are expanded.
    /// </summary>
    public ReadOnlySpan<long> Nearest<TFilter>(HnswGraphHeader* graph, GraphNode* query, int ef, TFilter filter, long effort)
        where TFilter : struct, IGraphNodeFilter =>
        graph->Count <= Math.Min(ef, effort) ? Scan(graph, query, ef, filter) : InLayer(graph, query, Descend(graph, query, 0), 0, ef, filter, effort);

    /// <summary>
    /// Finds exactly the <paramref name="count"/> HNSW graph nodes nearest to the query that the filter accepts, by comparing the query with every node.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<long> Scan<TFilter>(HnswGraphHeader* graph, GraphNode* query, int count, TFilter filter)
        where TFilter : struct, IGraphNodeFilter
    {
        _found.Count = 0;
        HasUsedUpEffort = false;
        for (var id = 0; id < graph->Count; id++)
        {
            var candidate = PackedNeighborCandidate.Of(graph->Distance(query, graph->Nodes[id]), id);
            if (IsNearEnough(candidate, count) && filter.Accepts(graph->Nodes[id]))
            {
                Keep(candidate, count);
            }
        }

        return SortFound();
    }

    /// <summary>
    /// Descends greedily from the HNSW graph's entry point towards the query, and returns the node at which the search of <paramref name="layer"/> starts. The
    /// graph must not be empty.
    /// </summary>
    public GraphNode* Descend(HnswGraphHeader* graph, GraphNode* query, int layer)
    {
        var node = graph->Entry;
        for (int above = node->Level; above > layer; above--)
        {
            node = graph->Nodes[PackedNeighborCandidate.IdOf(InLayer(graph, query, node, above, 1, default(AcceptAllNodesFilter), long.MaxValue)[0])];
        }

        return node;
    }

    /// <summary>
    /// Searches one graph layer for the nearest nodes (algorithm 2 of the HNSW paper). The search passes through nodes that the filter refuses.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<long> InLayer<TFilter>(HnswGraphHeader* graph, GraphNode* query, GraphNode* start, int layer, int ef, TFilter filter, long effort)
        where TFilter : struct, IGraphNodeFilter
    {
        Begin(graph->Count);
        var (stamps, stamp, open) = (_stamps, _stamp, _open);
        var nodes = graph->Nodes;
        var vectorBytes = graph->Format.Bytes;
        var fresh = stackalloc int[HnswGraphHeader.LinksMax + 1];
        fresh[0] = start->Id;
        stamps[start->Id] = stamp;
        for (var freshCount = 1; ; effort--)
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

                var candidate = PackedNeighborCandidate.Of(graph->Distance(query, node), fresh[index]);
                if (!IsNearEnough(candidate, ef))
                {
                    continue;
                }

                GraphNodePrefetch.Links(node);
                open.Push(candidate);
                if (filter.Accepts(node))
                {
                    Keep(candidate, ef);
                }
            }

            if (open.Count == 0 || effort <= 0 || !IsNearEnough(open.Least, ef))
            {
                HasUsedUpEffort = effort <= 0;
                return SortFound();
            }

            // Collect the unvisited neighbours without a branch, because whether a neighbour was visited is unpredictable.
            freshCount = 0;
            foreach (var id in nodes[PackedNeighborCandidate.IdOf(open.Pop())]->Links(layer).Ids)
            {
                fresh[freshCount] = id;
                freshCount += stamps[id] != stamp ? 1 : 0;
                stamps[id] = stamp;
            }
        }
    }

    private void Begin(int nodeCount)
    {
        _open.Count = _found.Count = 0;
        if (_stamps.Length < nodeCount)
        {
            _stamps = new ushort[Math.Clamp(2L * nodeCount, 4096, Array.MaxLength)];
        }

        if (++_stamp != 0)
        {
            return;
        }

        Array.Clear(_stamps);
        _stamp = 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsNearEnough(long candidate, int count) => _found.Count < count || candidate <= ~_found.Least;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Keep(long candidate, int count)
    {
        if (_found.Count < count)
        {
            _found.Push(~candidate);
        }
        else
        {
            _found.ReplaceLeast(~candidate);
        }
    }

    private Span<long> SortFound()
    {
        var found = _found.Items;
        foreach (ref var item in found)
        {
            item = ~item;
        }

        found.Sort();
        return found;
    }
}
