using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Keyspace.Values.VectorSets;

/// <summary>The value of a key that holds a vector set. Nothing points at it, so it may move.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct VectorSetRoot
{
    /// <summary>The HNSW graph of the set's vectors. Each node's owner is the block of its element.</summary>
    public GraphRoot Graph;

    /// <summary>The elements by name, all with the score 0: blocks whose key is the name and whose value is an <see cref="VectorSetElementData"/>.</summary>
    public TreeRoot Names;

    /// <summary>Bytes of native memory that the set takes beside the root.</summary>
    public long Bytes;

    /// <summary>How many vectors were added or replaced; see <see cref="VectorSetView.Insertions"/>.</summary>
    public long Insertions;

    /// <summary>The vector set's process-wide unique number, or 0 until first requested; see <see cref="VectorSetView.GetIdentity"/>.</summary>
    public long Identity;

    /// <summary>How many elements have attributes.</summary>
    public int AttributeCount;

    /// <summary>The vectors' dimensions before REDUCE; see <see cref="VectorSetParameters.ProjectedFrom"/>.</summary>
    public int ProjectedFrom;

    public readonly VectorSetParameters Shape => new(Graph.Format.Dimensions, Graph.Format.Quantization, Graph.M, ProjectedFrom);

    public static VectorSetRoot* Of(EntryBlock entry) => (VectorSetRoot*)entry.ValueAddress;

    public static VectorSetRoot Empty(VectorSetParameters shape) => new()
    {
        Graph = new GraphRoot { Format = new VectorFormat(shape.Dimensions, shape.Quantization), M = shape.M },
        ProjectedFrom = shape.ProjectedFrom,
    };
}

/// <summary>The data stored under an element's name.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal unsafe struct VectorSetElementData
{
    public GraphNode* Node;

    /// <summary>The separate block that holds the element's attributes; null if it has none.</summary>
    public byte* AttributesStart;

    public int AttributesLength;

    public byte AttributesSizeClass;

    public readonly ReadOnlySpan<byte> Attributes => new(AttributesStart, AttributesLength);

    public static VectorSetElementData* Of(EntryBlock element) => (VectorSetElementData*)element.ValueAddress;

    public static VectorSetElementData* Of(GraphNode* node) => Of(new EntryBlock(node->Owner));
}
