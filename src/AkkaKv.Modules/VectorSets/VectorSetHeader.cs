using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>The top-level struct of a vector set, stored as the value of its key. Nothing points at this struct, so it may move in memory.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct VectorSetHeader
{
    /// <summary>The HNSW graph of the set's vectors. Each graph node points back to the memory block of the element that it represents.</summary>
    public HnswGraphHeader Graph;

    /// <summary>The vector set's elements, sorted by name (all have the score 0). Each entry maps the name to a <see cref="VectorSetElementData"/>.</summary>
    public OrderStatisticTreeHeader Names;

    /// <summary>The bytes of native memory that the vector set uses, not counting its top-level struct.</summary>
    public long Bytes;

    /// <summary>The number of vectors that were added to the vector set or replaced in it; see <see cref="VectorSetView.Insertions"/>.</summary>
    public long Insertions;

    /// <summary>The vector set's process-wide unique number, or 0 until first requested; see <see cref="VectorSetView.GetIdentity"/>.</summary>
    public long Identity;

    /// <summary>The number of the vector set's elements that have attributes.</summary>
    public int AttributeCount;

    /// <summary>The vectors' dimensions before REDUCE; see <see cref="VectorSetParameters.ProjectedFrom"/>.</summary>
    public int ProjectedFrom;

    public readonly VectorSetParameters Shape => new(Graph.Format.Dimensions, Graph.Format.Quantization, Graph.M, ProjectedFrom);

    public static VectorSetHeader* Of(KeyValueMemoryBlock entry) => (VectorSetHeader*)entry.ValueAddress;

    public static VectorSetHeader Empty(VectorSetParameters shape) => new()
    {
        Graph = new HnswGraphHeader { Format = new VectorFormat(shape.Dimensions, shape.Quantization), M = shape.M },
        ProjectedFrom = shape.ProjectedFrom,
    };
}

/// <summary>The data that a vector set stores for one element, under the element's name.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal unsafe struct VectorSetElementData
{
    public GraphNode* Node;

    /// <summary>The address of the vector set element's attributes, which are allocated separately; null if it has none.</summary>
    public byte* AttributesStart;

    public int AttributesLength;

    public byte AttributesSizeClass;

    public readonly ReadOnlySpan<byte> Attributes => new(AttributesStart, AttributesLength);

    public static VectorSetElementData* Of(KeyValueMemoryBlock element) => (VectorSetElementData*)element.ValueAddress;

    public static VectorSetElementData* Of(GraphNode* node) => Of(new KeyValueMemoryBlock(node->Owner));
}
