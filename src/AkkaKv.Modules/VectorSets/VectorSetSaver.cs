using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>Which optional fields a saved vector set has.</summary>
[Flags]
internal enum SavedVectorSetFields : ulong
{
    None = 0,
    Projection = 1,
    Attributes = 2,
}

/// <summary>
/// Serialises a vector set in Redis's format: dimensions, element count, quantization combined with the HNSW parameter M, <see cref="SavedVectorSetFields"/>,
/// the projection matrix, and the elements. Each element has its name, attributes and vector, then a length-prefixed list of numbers: its graph node's id and
/// level, the links of each layer (count, capacity, neighbour ids and the longest link), and the vector's scale.
/// </summary>
internal static unsafe class VectorSetSaver
{
    /// <summary>In a saved vector set, the graph parameter M is stored in the bits above the quantization's byte.</summary>
    public const int MShift = 8;

    /// <summary>
    /// The bit offset of the format version in the number that holds an HNSW graph node's level in a saved vector set. Version 0 of the format does not store
    /// the longest link of each graph layer.
    /// </summary>
    public const int NodeVersionShift = 24;

    public const int NodeVersion = 1;

    /// <summary>Saves one slice of a set from the given node id, which starts at 0, and advances the id. Returns whether more remains.</summary>
    public static bool SaveSlice(KeyValueEntry entry, ref int id, ModuleFieldWriter fields)
    {
        var set = VectorSetHeader.Of(entry.Block);
        var graph = &set->Graph;
        if (id == 0)
        {
            SaveStart(set, fields);
        }

        for (var bytes = 0; id < graph->Count && bytes < FlatValueSnapshot.SliceBytes; id++)
        {
            var node = graph->Nodes[id];
            if (node != graph->Entry)
            {
                SaveElement(set, node, fields);
                bytes += node->Bytes + VectorSetElementData.Of(node)->AttributesLength;
            }
        }

        return id < graph->Count;
    }

    private static void SaveStart(VectorSetHeader* set, ModuleFieldWriter fields)
    {
        var shape = set->Shape;
        var graph = &set->Graph;
        fields.Number((ulong)shape.Dimensions);
        fields.Number((ulong)graph->Count);
        fields.Number((ulong)shape.Quantization | ((ulong)shape.M << MShift));
        fields.Number((ulong)((shape.ProjectedFrom > 0 ? SavedVectorSetFields.Projection : SavedVectorSetFields.None)
            | (set->AttributeCount > 0 ? SavedVectorSetFields.Attributes : SavedVectorSetFields.None)));
        if (shape.ProjectedFrom > 0)
        {
            using var matrix = new PooledBuffer<float>(shape.ProjectedFrom * shape.Dimensions);
            VectorProjection.WriteMatrix(shape.ProjectedFrom, matrix.Span);
            fields.Number((ulong)shape.ProjectedFrom);
            fields.String(MemoryMarshal.AsBytes(matrix.Span));
        }

        // Save the graph's entry point first, because loading makes the first node of the highest level the entry point.
        if (graph->Entry != null)
        {
            SaveElement(set, graph->Entry, fields);
        }
    }

    private static void SaveElement(VectorSetHeader* set, GraphNode* node, ModuleFieldWriter fields)
    {
        var element = new VectorElement(&set->Graph, node);
        fields.String(element.Name);
        if (set->AttributeCount > 0)
        {
            fields.String(element.Attributes);
        }

        fields.String(element.Stored);

        var numbers = 3;
        for (var layer = 0; layer <= node->Level; layer++)
        {
            numbers += 3 + node->Links(layer).Count;
        }

        fields.Number((ulong)numbers);

        // Add 1, because Redis numbers the nodes of the HNSW graph from 1.
        fields.Number((ulong)node->Id + 1);
        fields.Number(node->Level | ((ulong)NodeVersion << NodeVersionShift));
        for (var layer = 0; layer <= node->Level; layer++)
        {
            SaveLinks(node->Links(layer), fields);
        }

        fields.Number(Pair(node->Scale.Range, BitConverter.SingleToUInt32Bits(node->Scale.Norm)));
    }

    private static void SaveLinks(GraphNeighborList links, ModuleFieldWriter fields)
    {
        fields.Number((ulong)links.Count);
        fields.Number((ulong)(links.Count + links.Free));
        var longest = 0;
        for (var index = 0; index < links.Count; index++)
        {
            fields.Number((ulong)links.Ids[index] + 1);
            if (links.Distances[index] > links.Distances[longest])
            {
                longest = index;
            }
        }

        fields.Number(links.Count == 0 ? 0 : Pair(links.Distances[longest], (uint)longest));
    }

    private static ulong Pair(float high, uint low) => ((ulong)BitConverter.SingleToUInt32Bits(high) << 32) | low;
}
