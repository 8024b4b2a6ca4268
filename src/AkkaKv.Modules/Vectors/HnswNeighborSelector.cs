using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>Chooses the links between the nodes of one HNSW graph layer. It allocates no heap memory, so it cannot fail halfway.</summary>
internal readonly unsafe struct HnswNeighborSelector(HnswGraphHeader* graph, int layer)
{
    /// <summary>How many candidates to search for (HNSW's ef) when a removal has left a graph node with too few neighbours.</summary>
    public const int RepairEf = 48;

    /// <summary>The minimum number of links for an HNSW graph node. A node with fewer also accepts neighbours that the diversity heuristic rejects.</summary>
    private int LinksMin => Math.Max(graph->LinkCapacityIn(layer) / 4, 2);

    /// <summary>
    /// Chooses neighbours for an HNSW graph node and links it to them. The <see cref="PackedNeighborCandidate"/>s must be sorted by their distance from the
    /// node.
    /// </summary>
    public void Link(GraphNode* node, ReadOnlySpan<long> candidates, int linksMax)
    {
        LinkDiverseCandidates(node, candidates, linksMax);
        FillUp(node, candidates);
    }

    /// <summary>
    /// Links an HNSW graph node to the candidates that pass the diversity heuristic. This is the first phase of <see cref="Link"/>; the candidates may be
    /// spread over several calls.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void LinkDiverseCandidates(GraphNode* node, ReadOnlySpan<long> candidates, int linksMax)
    {
        var links = node->Links(layer);
        foreach (var candidate in candidates)
        {
            if (links.Free == 0 || links.Count >= linksMax)
            {
                break;
            }

            if (IsUnlinked(node, candidate) && IsDiverse(node, candidate))
            {
                TryLink(node, candidate);
            }
        }
    }

    /// <summary>
    /// Links an HNSW graph node to the nearest remaining candidates until it has the minimum number of links. This is the second phase of <see cref="Link"/>.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void FillUp(GraphNode* node, ReadOnlySpan<long> candidates)
    {
        var links = node->Links(layer);
        foreach (var candidate in candidates)
        {
            if (links.Count >= LinksMin)
            {
                break;
            }

            if (IsUnlinked(node, candidate))
            {
                TryLink(node, candidate);
            }
        }
    }

    /// <summary>Removes all links of an HNSW graph node in this layer, and links its former neighbours to each other.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Unlink(GraphNode* node)
    {
        Span<int> orphans = stackalloc int[node->Links(layer).Count];
        Detach(node, orphans);
        Span<long> candidates = stackalloc long[orphans.Length];
        foreach (var id in orphans)
        {
            Link(graph->Nodes[id], candidates[..RankUnlinked(graph->Nodes[id], orphans, candidates)], int.MaxValue);
        }

        foreach (var id in orphans)
        {
            var orphan = graph->Nodes[id];
            if (!NeedsRepair(orphan))
            {
                continue;
            }

            var search = HnswGraphSearch.Current;
            var start = orphan->Links(layer).Count > 0 ? orphan : search.Descend(graph, orphan, layer);
            Link(orphan, search.InLayer(graph, orphan, start, layer, RepairEf, default(AcceptAllNodesFilter), long.MaxValue), int.MaxValue);
        }
    }

    /// <summary>
    /// Removes all links of an HNSW graph node in this layer. Writes the ids of its former neighbours to <paramref name="orphans"/>, and returns their number.
    /// </summary>
    public int Detach(GraphNode* node, Span<int> orphans)
    {
        var count = node->Links(layer).Count;
        node->Links(layer).Ids.CopyTo(orphans);
        foreach (var id in orphans[..count])
        {
            HnswGraphHeader.Disconnect(node, graph->Nodes[id], layer);
        }

        return count;
    }

    /// <summary>
    /// Finds the HNSW graph nodes in <paramref name="others"/> that are not yet linked to <paramref name="node"/>. Writes them as
    /// <see cref="PackedNeighborCandidate"/>s sorted by distance, and returns their number.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int RankUnlinked(GraphNode* node, ReadOnlySpan<int> others, Span<long> candidates)
    {
        var count = 0;
        foreach (var other in others)
        {
            if (other != node->Id && !node->Links(layer).Ids.Contains(other))
            {
                candidates[count++] = PackedNeighborCandidate.Of(graph->Distance(node, graph->Nodes[other]), other);
            }
        }

        candidates[..count].Sort();
        return count;
    }

    /// <summary>Whether an HNSW graph node has so few links in this layer that it is worth searching for more neighbours.</summary>
    public bool NeedsRepair(GraphNode* node) => node->Links(layer).Count < LinksMin && graph->Entry->Level >= layer;

    private bool IsUnlinked(GraphNode* node, long candidate) =>
        PackedNeighborCandidate.IdOf(candidate) != node->Id && !node->Links(layer).Ids.Contains(PackedNeighborCandidate.IdOf(candidate));

    /// <summary>
    /// Whether a candidate is worth linking to an HNSW graph node, by the HNSW paper's diversity heuristic (algorithm 4). It is not if one of the node's nearer
    /// neighbours is closer to the candidate than the node is, or has the same vector as the candidate.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool IsDiverse(GraphNode* node, long candidate)
    {
        var links = node->Links(layer);
        var target = graph->Nodes[PackedNeighborCandidate.IdOf(candidate)];
        var distance = PackedNeighborCandidate.DistanceOf(candidate);
        for (var index = 0; index < links.Count; index++)
        {
            if (links.Distances[index] > distance)
            {
                continue;
            }

            var neighbour = graph->Nodes[links.Ids[index]];
            if (graph->Distance(neighbour, target) < distance
                || (links.Distances[index] == distance && graph->VectorOf(neighbour).SequenceEqual(graph->VectorOf(target))))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Tries to link an HNSW graph node to a candidate. A candidate that has no room for another link drops one only if the two nodes of that link stay
    /// connected by another path, so that linking never splits the graph.
    /// </summary>
    private void TryLink(GraphNode* node, long candidate)
    {
        var target = graph->Nodes[PackedNeighborCandidate.IdOf(candidate)];
        var distance = PackedNeighborCandidate.DistanceOf(candidate);
        if (target->Links(layer).Free > 0 || TryDropDetour(target, distance) || TryTakeOverLink(node, target))
        {
            HnswGraphHeader.Connect(node, target, layer, distance);
        }
    }

    /// <summary>
    /// Drops an HNSW graph node's longest redundant link that is longer than <paramref name="beyond"/>. A link is redundant if its two ends have a common
    /// neighbour that is no farther from either end than the ends are from each other.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool TryDropDetour(GraphNode* node, float beyond)
    {
        var links = node->Links(layer);
        Span<long> longer = stackalloc long[links.Count];
        var count = 0;
        for (var index = 0; index < links.Count; index++)
        {
            if (links.Distances[index] > beyond)
            {
                longer[count++] = PackedNeighborCandidate.Of(links.Distances[index], links.Ids[index]);
            }
        }

        longer[..count].Sort();
        while (count-- > 0)
        {
            var other = graph->Nodes[PackedNeighborCandidate.IdOf(longer[count])];
            if (other->Links(layer).Count > LinksMin && HaveCommonNeighbour(links, other->Links(layer), PackedNeighborCandidate.DistanceOf(longer[count])))
            {
                HnswGraphHeader.Disconnect(node, other, layer);
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Connects an HNSW graph node that has too few links by inserting it into the longest link of <paramref name="target"/>: that link is replaced by links
    /// from the node to both of its ends.
    /// </summary>
    private bool TryTakeOverLink(GraphNode* node, GraphNode* target)
    {
        var own = node->Links(layer);
        if (own.Count >= LinksMin || own.Free < 2)
        {
            return false;
        }

        var links = target->Links(layer);
        var longest = long.MinValue;
        for (var index = 0; index < links.Count; index++)
        {
            longest = Math.Max(longest, PackedNeighborCandidate.Of(links.Distances[index], links.Ids[index]));
        }

        var other = graph->Nodes[PackedNeighborCandidate.IdOf(longest)];
        HnswGraphHeader.Disconnect(target, other, layer);
        if (IsUnlinked(node, longest))
        {
            HnswGraphHeader.Connect(node, other, layer, graph->Distance(node, other));
        }

        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool HaveCommonNeighbour(GraphNeighborList left, GraphNeighborList right, float within)
    {
        ReadOnlySpan<int> leftIds = left.Ids, rightIds = right.Ids;
        for (int l = 0, r = 0; l < leftIds.Length && r < rightIds.Length;)
        {
            var (leftId, rightId) = (leftIds[l], rightIds[r]);
            if (leftId == rightId && left.Distances[l] <= within && right.Distances[r] <= within)
            {
                return true;
            }

            l += leftId <= rightId ? 1 : 0;
            r += rightId <= leftId ? 1 : 0;
        }

        return false;
    }
}
