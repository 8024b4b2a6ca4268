using System.Runtime.InteropServices;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// The VLOAD encoding of one element of a vector set that is too large for RESTORE. It has a header, the stored vector, and the layer and neighbour id of each
/// HNSW link. Elements are sent in id order and list only links to earlier elements, so the graph is valid after each one and need not be rebuilt.
/// </summary>
internal readonly unsafe ref struct VectorSetElementRecord(ReadOnlySpan<byte> bytes)
{
    private const int Version = 1;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>
    /// The vector set's parameters, such as dimensions and quantization, read from the VLOAD record's header. The result is invalid if the record has no
    /// header.
    /// </summary>
    public VectorSetParameters Shape => _bytes.Length >= sizeof(VectorRecordHeader) && Head is { Version: Version } head
        ? new VectorSetParameters(head.Dimensions, head.Quantization, head.M, head.ProjectedFrom)
        : default;

    private VectorRecordHeader Head => MemoryMarshal.Read<VectorRecordHeader>(_bytes);

    private VectorFormat Format => new(Head.Dimensions, Head.Quantization);

    private ReadOnlySpan<byte> Vector => _bytes.Slice(sizeof(VectorRecordHeader), Format.Bytes);

    private ReadOnlySpan<SavedGraphNeighbor> Links => MemoryMarshal.Cast<byte, SavedGraphNeighbor>(_bytes[(sizeof(VectorRecordHeader) + Format.Bytes)..]);

    /// <summary>The maximum size in bytes of a VLOAD record for vectors of this format.</summary>
    public static int BytesMax(VectorFormat format) =>
        sizeof(VectorRecordHeader) + format.Bytes + ((HnswGraphHeader.LevelMax + 1) * HnswGraphHeader.LinksMax * sizeof(SavedGraphNeighbor));

    /// <summary>Encodes a vector set element and its HNSW links as the binary argument of VLOAD, and returns the encoded length.</summary>
    public static int Write(VectorSetHeader* set, GraphNode* node, Span<byte> record)
    {
        var shape = set->Shape;
        MemoryMarshal.Write(record, new VectorRecordHeader(
            Version, shape.Quantization, node->Level, shape.Dimensions, shape.ProjectedFrom, shape.M, node->Id, node->BaseLinkCapacity, node->UpperLinkCapacity,
            node->Scale));
        set->Graph.VectorOf(node).CopyTo(record[sizeof(VectorRecordHeader)..]);
        var length = sizeof(VectorRecordHeader) + set->Graph.Format.Bytes;
        for (var layer = 0; layer <= node->Level; layer++)
        {
            foreach (var id in node->Links(layer).Ids)
            {
                if (id > node->Id)
                {
                    break;
                }

                MemoryMarshal.Write(record[length..], new SavedGraphNeighbor((byte)layer, id));
                length += sizeof(SavedGraphNeighbor);
            }
        }

        return length;
    }

    /// <summary>Whether the VLOAD record is well formed and describes the next element of the vector set. The set's parameters must be valid.</summary>
    public bool Fits(VectorSetHeader* set)
    {
        if (Shape != set->Shape || Head.Id != set->Graph.Count || Head.Level > HnswGraphHeader.LevelMax)
        {
            return false;
        }

        var linkBytes = _bytes.Length - sizeof(VectorRecordHeader) - Format.Bytes;
        if (linkBytes < 0 || linkBytes % sizeof(SavedGraphNeighbor) != 0 || !Format.Accepts(Vector))
        {
            return false;
        }

        var previous = new SavedGraphNeighbor(0, -1);
        foreach (var link in Links)
        {
            var isInOrder = link.Layer > previous.Layer || (link.Layer == previous.Layer && link.Id > previous.Id);
            if (!isInOrder || link.Layer > Head.Level || (uint)link.Id >= (uint)set->Graph.Count || link.Layer > set->Graph.Nodes[link.Id]->Level)
            {
                return false;
            }

            previous = link;
        }

        return true;
    }

    /// <summary>
    /// Allocates a node for the vector set's HNSW graph and copies this VLOAD record's vector into it. The node is not yet added to the graph.
    /// </summary>
    public GraphNode* Allocate(HnswGraphHeader* graph, HnswGraphEditor editor)
    {
        var node = editor.Allocate(Head.Level, Head.BaseRoom, Head.UpperRoom);
        node->Scale = Head.Scale;
        Vector.CopyTo(graph->VectorOf(node));
        return node;
    }

    public void Link(HnswGraphHeader* graph, GraphNode* node)
    {
        foreach (var link in Links)
        {
            graph->ConnectIfRoom(node, graph->Nodes[link.Id], link.Layer);
        }
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct VectorRecordHeader(
        byte Version, Quantization Quantization, byte Level, int Dimensions, int ProjectedFrom, int M, int Id, ushort BaseRoom, ushort UpperRoom,
        VectorScaleFactors Scale);

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct SavedGraphNeighbor(byte Layer, int Id);
}
