using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// The header of an HNSW graph node in native memory. The stored vector follows, then a <see cref="GraphNeighborList"/> for each layer from 0 to
/// <see cref="Level"/>. Only compaction moves the node in memory.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct GraphNode
{
    /// <summary>The vector set element or search document that this HNSW graph node stands for. The graph code does not interpret this value.</summary>
    public byte* Owner;

    /// <summary>
    /// The node's index in the HNSW graph's node table; links between graph nodes are stored as these indexes. It may change when another graph node is
    /// removed.
    /// </summary>
    public int Id;

    /// <summary>The byte offset from the start of the HNSW graph node to its list of layer 0 links.</summary>
    public int LinksOffset;

    /// <summary>How many links the graph node can have in layer 0.</summary>
    public ushort BaseLinkCapacity;

    /// <summary>How many links the graph node can have in each layer above 0.</summary>
    public ushort UpperLinkCapacity;

    /// <summary>The highest graph layer that contains this node.</summary>
    public byte Level;

    public byte SizeClass;

    public VectorScaleFactors Scale;

    /// <summary>The size in bytes of the graph node with its vector and links.</summary>
    public readonly int Bytes => LinksOffset + GraphNeighborList.BytesFor(BaseLinkCapacity) + (Level * GraphNeighborList.BytesFor(UpperLinkCapacity));

    /// <summary>The address of the graph node's stored vector.</summary>
    public byte* Vector => (byte*)Unsafe.AsPointer(ref this) + sizeof(GraphNode);

    /// <summary>The graph node's links in a layer from 0 to <see cref="Level"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public GraphNeighborList Links(int layer)
    {
        var start = (byte*)Unsafe.AsPointer(ref this) + LinksOffset;
        return layer == 0
            ? new GraphNeighborList((int*)start, BaseLinkCapacity)
            : new GraphNeighborList((int*)(start + GraphNeighborList.BytesFor(BaseLinkCapacity)
                + ((layer - 1) * GraphNeighborList.BytesFor(UpperLinkCapacity))), UpperLinkCapacity);
    }
}

/// <summary>
/// The links of an HNSW graph node in one layer: their count, the neighbours' ids, and the distances to them. Links are sorted by id, so that the graph behaves
/// the same after it is saved and loaded.
/// </summary>
internal readonly unsafe struct GraphNeighborList(int* start, int room)
{
    public int Count => *start;

    /// <summary>How many more neighbours the HNSW graph node can link to in this layer.</summary>
    public int Free => room - *start;

    public ReadOnlySpan<int> Ids => new(start + 1, *start);

    /// <summary>The distance to each linked node, in the order of <see cref="Ids"/>.</summary>
    public ReadOnlySpan<float> Distances => new(start + 1 + room, *start);

    public static int BytesFor(int room) => sizeof(int) + (room * (sizeof(int) + sizeof(float)));

    /// <summary>Adds a link to a neighbour node, keeping the links sorted by id.</summary>
    public void Add(int id, float distance)
    {
        if (Free == 0)
        {
            throw Corrupt();
        }

        var ids = start + 1;
        var distances = (float*)(ids + room);
        var index = (*start)++;
        for (; index > 0 && ids[index - 1] > id; index--)
        {
            ids[index] = ids[index - 1];
            distances[index] = distances[index - 1];
        }

        ids[index] = id;
        distances[index] = distance;
    }

    /// <summary>Removes the link to a neighbour in the HNSW graph, and returns the distance to that neighbour. The link must exist.</summary>
    public float Remove(int id)
    {
        var index = Ids.IndexOf(id);
        if (index < 0)
        {
            throw Corrupt();
        }

        var distance = Distances[index];
        Ids[(index + 1)..].CopyTo(new Span<int>(start + 1 + index, room - index));
        Distances[(index + 1)..].CopyTo(new Span<float>(start + 1 + room + index, room - index));
        (*start)--;
        return distance;
    }

    private static InvalidOperationException Corrupt() => new("The links of a vector graph are corrupt.");
}
