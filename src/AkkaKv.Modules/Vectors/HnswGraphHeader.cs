using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// The top-level struct of a hierarchical navigable small world graph (Malkov and Yashunin, 2016). Nothing points at this struct, so it may move in memory.
/// <see cref="HnswGraphSearch"/> reads the graph, and <see cref="HnswGraphEditor"/> changes it.
/// </summary>
/// <remarks>
/// Unlike in the HNSW paper, every link goes both ways. Redis's files require that, and it lets a removal find all links to a node without a scan.
/// </remarks>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct HnswGraphHeader
{
    /// <summary>The maximum level that a node of the HNSW graph can have, the same as in Redis.</summary>
    public const int LevelMax = 16;

    /// <summary>The maximum number of links of an HNSW graph node in one layer. The time to remove a node grows with the square of this number.</summary>
    public const int LinksMax = 3 * EffectiveMMax;

    // The cap on the HNSW parameter M: more links cost memory and time without improving recall.
    private const int EffectiveMMax = 128;

    /// <summary>The nodes of the HNSW graph, indexed by id. The ids are consecutive.</summary>
    public GraphNode** Nodes;

    /// <summary>The graph's entry point, where searches start; null in an empty graph.</summary>
    public GraphNode* Entry;

    public VectorFormat Format;

    /// <summary>The HNSW parameter M: a node has at most this many links in a layer, and twice as many in layer 0.</summary>
    public int M;

    public int Count;

    /// <summary>The capacity of the <see cref="Nodes"/> array, in graph nodes.</summary>
    public int Capacity;

    public byte NodesSizeClass;

    /// <summary>The number of links to neighbours that a new HNSW graph node can hold in a layer.</summary>
    public readonly int LinkCapacityIn(int layer) => Math.Min(M, EffectiveMMax) * (layer == 0 ? 2 : 1);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly float Distance(GraphNode* left, GraphNode* right) =>
        CosineDistances.Between(Format, left->Vector, left->Scale.Range, right->Vector, right->Scale.Range);

    public readonly Span<byte> VectorOf(GraphNode* node) => new(node->Vector, Format.Bytes);

    /// <summary>Moves a node of the graph out of a sparse page. The caller updates the pointer that the node's owner has.</summary>
    public GraphNode* Compact(GraphNode* node, NativeHeap heap)
    {
        var moved = (GraphNode*)heap.Compact(node, node->SizeClass);
        Entry = Entry == node ? moved : Entry;
        return Nodes[moved->Id] = moved;
    }

    /// <summary>
    /// Restores a link between two nodes of an HNSW graph that is loaded from a file. The link is dropped if either node has no room, which happens only if the
    /// file has more than <see cref="LinksMax"/> links for one node.
    /// </summary>
    public readonly void ConnectIfRoom(GraphNode* left, GraphNode* right, int layer)
    {
        if (left->Links(layer).Free > 0 && right->Links(layer).Free > 0)
        {
            Connect(left, right, layer, Distance(left, right));
        }
    }

    /// <summary>Links two HNSW graph nodes in a layer. Both must have room for another link, and must not be linked there yet.</summary>
    public static void Connect(GraphNode* left, GraphNode* right, int layer, float distance)
    {
        left->Links(layer).Add(right->Id, distance);
        right->Links(layer).Add(left->Id, distance);
    }

    public static void Disconnect(GraphNode* left, GraphNode* right, int layer)
    {
        left->Links(layer).Remove(right->Id);
        right->Links(layer).Remove(left->Id);
    }
}
