using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Keyspace.Values.VectorSets;

/// <summary>The value of a key that holds a vector set. Nothing points at it, so it may move.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct VectorSetRoot
{
    /// <summary>The vectors. The owner of a node is the block of its element.</summary>
    public GraphRoot Graph;

    /// <summary>The elements by name, all with the score 0: blocks whose key is the name and whose value is an <see cref="VectorSetElementData"/>.</summary>
    public TreeRoot Names;

    /// <summary>Bytes of native memory that the set takes beside the root.</summary>
    public long Bytes;

    /// <summary>See <see cref="VectorSetView.Insertions"/>.</summary>
    public long Insertions;

    /// <summary>See <see cref="VectorSetView.GetIdentity"/>; 0 until it is asked for.</summary>
    public long Identity;

    /// <summary>How many elements have attributes.</summary>
    public int AttributeCount;

    /// <summary>See <see cref="VectorSetShape.ProjectedFrom"/>.</summary>
    public int ProjectedFrom;

    public readonly VectorSetShape Shape => new(Graph.Format.Dimensions, Graph.Format.Quantization, Graph.M, ProjectedFrom);

    public static VectorSetRoot* Of(EntryBlock entry) => (VectorSetRoot*)entry.ValueAddress;

    public static VectorSetRoot Empty(VectorSetShape shape) => new()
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

    /// <summary>A block of its own; null for an element without attributes.</summary>
    public byte* AttributesStart;

    public int AttributesLength;

    public byte AttributesSizeClass;

    public readonly ReadOnlySpan<byte> Attributes => new(AttributesStart, AttributesLength);

    public static VectorSetElementData* Of(EntryBlock element) => (VectorSetElementData*)element.ValueAddress;

    public static VectorSetElementData* Of(GraphNode* node) => Of(new EntryBlock(node->Owner));
}
