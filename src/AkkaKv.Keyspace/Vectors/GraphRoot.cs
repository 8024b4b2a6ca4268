using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Vectors;

/// <summary>
/// The top-level struct of a hierarchical navigable small world graph (Malkov and Yashunin, 2016). Nothing points at this struct, so it may move in memory.
/// <see cref="GraphSearch"/> reads the graph, and <see cref="GraphEditor"/> changes it.
/// </summary>
/// <remarks>
/// Unlike in the HNSW paper, every link goes both ways. Redis's files require that, and it lets a removal find all links to a node without a scan.
/// </remarks>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct GraphRoot
{
    /// <summary>The maximum level that a node of the HNSW graph can have, the same as in Redis.</summary>
    public const int LevelMax = 16;

    /// <summary>The most links of a node in one layer. A removal takes time in proportion to the square of this.</summary>
    public const int LinksMax = 3 * EffectiveMMax;

    // The cap on the HNSW parameter M: more links cost memory and time without improving recall.
    private const int EffectiveMMax = 128;

    /// <summary>The nodes by id. Ids have no gaps.</summary>
    public GraphNode** Nodes;

    /// <summary>The graph's entry point, where searches start; null in an empty graph.</summary>
    public GraphNode* Entry;

    public VectorFormat Format;

    /// <summary>The HNSW parameter M: a node has at most this many links in a layer, and twice as many in layer 0.</summary>
    public int M;

    public int Count;

    /// <summary>How many nodes fit <see cref="Nodes"/>.</summary>
    public int Room;

    public byte NodesSizeClass;

    /// <summary>How many links a new node has room for in a layer.</summary>
    public readonly int RoomIn(int layer) => Math.Min(M, EffectiveMMax) * (layer == 0 ? 2 : 1);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly float Distance(GraphNode* left, GraphNode* right) =>
        CosineDistances.Between(Format, left->Vector, left->Scale.Range, right->Vector, right->Scale.Range);

    public readonly Span<byte> VectorOf(GraphNode* node) => new(node->Vector, Format.Bytes);

    /// <summary>
    /// Restores a saved link between two graph nodes. The link is dropped if either node has no room, which happens only if the file has more than
    /// <see cref="LinksMax"/> links for one node.
    /// </summary>
    public readonly void ConnectIfRoom(GraphNode* left, GraphNode* right, int layer)
    {
        if (left->Links(layer).Free > 0 && right->Links(layer).Free > 0)
        {
            Connect(left, right, layer, Distance(left, right));
        }
    }

    /// <summary>Links two nodes that both have room and are not linked in the layer.</summary>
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
