using System.Numerics;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// Adds and removes the nodes of an HNSW graph. The same calls give the same graph on every machine. This struct only refers to the graph and has no state of
/// its own.
/// </summary>
internal readonly unsafe struct HnswGraphEditor(HnswGraphHeader* graph, NativeHeap heap)
{
    private const int InitialCapacity = 4;

    // Each layer of the HNSW graph has about an eighth of the nodes of the layer below, because each level takes three more zero bits of the hash.
    private const int BitsPerLevel = 3;

    /// <summary>Derives a new graph node's level from the hash of the element or document that the node represents.</summary>
    public static int LevelOf(ulong hash) => Math.Min(BitOperations.TrailingZeroCount(hash) / BitsPerLevel, HnswGraphHeader.LevelMax);

    /// <summary>
    /// Allocates an HNSW graph node without adding it to the graph; the caller fills in its vector. Inserting the node later cannot run out of memory.
    /// <c>baseLinks</c> and <c>upperLinks</c> reserve extra room for a node loaded from a file, which may have more links than a new node.
    /// </summary>
    public GraphNode* Allocate(int level, int baseLinks = 0, int upperLinks = 0)
    {
        MakeRoom();
        var head = new GraphNode
        {
            Level = (byte)level,
            LinksOffset = sizeof(GraphNode) + ((graph->Format.Bytes + 3) & ~3),
            BaseLinkCapacity = (ushort)Math.Clamp(baseLinks, graph->LinkCapacityIn(0), HnswGraphHeader.LinksMax),
            UpperLinkCapacity = (ushort)Math.Clamp(upperLinks, graph->LinkCapacityIn(1), HnswGraphHeader.LinksMax),
        };
        var node = (GraphNode*)heap.Allocate((head.Bytes + 7) & ~7, out head.SizeClass);
        new Span<byte>(node, head.Bytes)[head.LinksOffset..].Clear();
        *node = head;
        return node;
    }

    /// <summary>Ensures that the graph's node table has room for one more node.</summary>
    public void MakeRoom()
    {
        if (graph->Count == graph->Capacity)
        {
            Resize(Math.Max(InitialCapacity, checked(2 * graph->Capacity)));
        }
        else if (graph->Capacity > InitialCapacity && graph->Count < graph->Capacity / 4)
        {
            Resize(graph->Capacity / 2);
        }
    }

    /// <summary>Frees an HNSW node that was never added to the graph or has been removed from it.</summary>
    public void Free(GraphNode* node) => heap.Free((byte*)node, node->SizeClass);

    /// <summary>Adds a node created by <see cref="Allocate"/> to the HNSW graph, without linking it to any neighbours.</summary>
    public void Append(GraphNode* node)
    {
        AssignId(node);
        UpdateEntryPoint(node);
    }

    /// <summary>Assigns the next id to an HNSW graph node and registers it under that id, so that other nodes can link to it.</summary>
    public void AssignId(GraphNode* node)
    {
        node->Id = graph->Count++;
        graph->Nodes[node->Id] = node;
    }

    /// <summary>Makes a node the HNSW graph's entry point if there is none yet, or if its level is higher than the current entry point's.</summary>
    public void UpdateEntryPoint(GraphNode* node)
    {
        if (graph->Entry == null || node->Level > graph->Entry->Level)
        {
            graph->Entry = node;
        }
    }

    /// <summary>
    /// Adds a node from <see cref="Allocate"/> to the graph, and links it to some of the <paramref name="ef"/> nearest nodes (algorithm 1 of the HNSW paper).
    /// </summary>
    public void Insert(GraphNode* node, int ef)
    {
        var search = HnswGraphSearch.Current;
        var top = graph->Entry == null ? -1 : Math.Min(node->Level, graph->Entry->Level);
        var start = top < 0 ? null : search.Descend(graph, node, top);
        Append(node);
        for (var layer = top; layer >= 0; layer--)
        {
            var nearest = search.InLayer(graph, node, start, layer, Math.Max(ef, graph->LinkCapacityIn(1)), default(AcceptAllNodesFilter), long.MaxValue);
            start = graph->Nodes[PackedNeighborCandidate.IdOf(nearest[0])];
            new HnswNeighborSelector(graph, layer).Link(node, nearest, graph->LinkCapacityIn(0));
        }
    }

    /// <summary>Removes a node from the HNSW graph and frees it. The node with the highest id takes over the freed id.</summary>
    public void Remove(GraphNode* node)
    {
        ReplaceIfEntryPoint(node);

        // Unlink the node from the HNSW graph's layers top-down, so that the searches for its neighbours' replacement links never descend through it.
        for (int layer = node->Level; layer >= 0; layer--)
        {
            new HnswNeighborSelector(graph, layer).Unlink(node);
        }

        RemoveUnlinked(node);
    }

    /// <summary>If the given node is the HNSW graph's entry point, chooses another entry point. Call it before the node's links are removed.</summary>
    public void ReplaceIfEntryPoint(GraphNode* node)
    {
        if (graph->Entry == node)
        {
            graph->Entry = SuccessorOf(node);
        }
    }

    /// <summary>Frees a graph node that has no links and is not the entry point. The node with the highest id takes over the freed id.</summary>
    public void RemoveUnlinked(GraphNode* node)
    {
        var last = graph->Nodes[--graph->Count];
        if (last != node)
        {
            Renumber(last, node->Id);
        }

        Free(node);
    }

    /// <summary>
    /// Makes this HNSW graph, so far a shallow copy of <paramref name="source"/>, a deep copy by copying all its nodes. If memory runs out, call
    /// <see cref="FreeSome"/> to free the nodes copied so far.
    /// </summary>
    public void CopyFrom(HnswGraphHeader* source)
    {
        *graph = new HnswGraphHeader { Format = source->Format, M = source->M };
        Resize(Math.Max(InitialCapacity, source->Count));
        for (var id = 0; id < source->Count; id++)
        {
            var original = source->Nodes[id];
            var node = (GraphNode*)heap.Allocate((original->Bytes + 7) & ~7, out _);
            Buffer.MemoryCopy(original, node, original->Bytes, original->Bytes);
            graph->Nodes[graph->Count++] = node;
        }

        graph->Entry = source->Entry == null ? null : graph->Nodes[source->Entry->Id];
    }

    /// <summary>
    /// Frees as many graph nodes as the work budget allows, and returns true when none are left. A partly freed graph must not be used, except to free the
    /// rest.
    /// </summary>
    public bool FreeSome(ref int budget)
    {
        for (; graph->Count > 0 && budget > 0; budget--)
        {
            Free(graph->Nodes[--graph->Count]);
        }

        if (graph->Count > 0)
        {
            return false;
        }

        if (graph->Nodes != null)
        {
            heap.Free((byte*)graph->Nodes, graph->NodesSizeClass);
        }

        graph->Nodes = null;
        return true;
    }

    /// <summary>Chooses the graph's next entry point: a neighbour of the old entry point, from the highest layer in which it has neighbours.</summary>
    private GraphNode* SuccessorOf(GraphNode* entry)
    {
        for (int layer = entry->Level; layer >= 0; layer--)
        {
            if (entry->Links(layer).Count > 0)
            {
                return graph->Nodes[entry->Links(layer).Ids[0]];
            }
        }

        return graph->Count == 1 ? null : graph->Nodes[entry->Id == 0 ? 1 : 0];
    }

    private void Renumber(GraphNode* node, int id)
    {
        for (var layer = 0; layer <= node->Level; layer++)
        {
            foreach (var neighbour in node->Links(layer).Ids)
            {
                var links = graph->Nodes[neighbour]->Links(layer);
                links.Add(id, links.Remove(node->Id));
            }
        }

        node->Id = id;
        graph->Nodes[id] = node;
    }

    private void Resize(int room)
    {
        var bytes = (long)room * sizeof(GraphNode*);
        if (graph->NodesSizeClass == SizeClasses.Large && bytes > SizeClasses.MaxSize)
        {
            // Growing a large allocation is cheap, because the operating system remaps its memory pages instead of copying them.
            graph->Nodes = (GraphNode**)heap.ResizeLarge((byte*)graph->Nodes, bytes);
        }
        else
        {
            var nodes = heap.Allocate(bytes, out var sizeClass);
            if (graph->Nodes != null)
            {
                Buffer.MemoryCopy(graph->Nodes, nodes, bytes, (long)graph->Count * sizeof(GraphNode*));
                heap.Free((byte*)graph->Nodes, graph->NodesSizeClass);
            }

            graph->Nodes = (GraphNode**)nodes;
            graph->NodesSizeClass = sizeClass;
        }

        graph->Capacity = room;
    }
}
