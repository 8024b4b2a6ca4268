using AkkaKv.Keyspace;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>An element of a vector set. Valid until the next change to its database.</summary>
public readonly unsafe ref struct VectorElement
{
    private readonly HnswGraphHeader* _graph;

    internal VectorElement(HnswGraphHeader* graph, GraphNode* node)
    {
        _graph = graph;
        Node = node;
    }

    /// <summary>The name of the vector set element.</summary>
    public ReadOnlySpan<byte> Name => new KeyValueMemoryBlock(Node->Owner).Key;

    /// <summary>The vector set element's attributes; empty if there are none.</summary>
    public ReadOnlySpan<byte> Attributes => VectorSetElementData.Of(Node)->Attributes;

    /// <summary>The normalized and quantized vector, as VEMB RAW answers it.</summary>
    public ReadOnlySpan<byte> Stored => _graph->VectorOf(Node);

    /// <summary>The vector's Euclidean length before normalization; 1 for a zero vector.</summary>
    public float Norm => Node->Scale.Norm;

    /// <summary>The scale of <see cref="Quantization.Q8"/> quantization: the magnitude of a vector component that is stored as 127.</summary>
    public float Range => Node->Scale.Range;

    /// <summary>The highest layer of the HNSW graph that contains this element.</summary>
    public int Level => Node->Level;

    internal GraphNode* Node { get; }

    /// <summary>
    /// Decodes the element's vector, as VEMB returns it, into <paramref name="vector"/>, which receives <see cref="VectorSetParameters.Dimensions"/>
    /// components.
    /// </summary>
    public void CopyVectorTo(Span<float> vector) => _graph->Format.Decode(Stored, Node->Scale, vector);

    /// <summary>The number of this element's neighbours in a layer of the HNSW graph. Layers range from 0 to <see cref="Level"/>.</summary>
    public int LinkCount(int layer) => LinksIn(layer).Count;

    /// <summary>Returns one of this element's neighbours in a layer of the HNSW graph, and the distance to it, which ranges from 0 to 2.</summary>
    public VectorElement LinkAt(int layer, int index, out float distance)
    {
        distance = LinksIn(layer).Distances[index];
        return new VectorElement(_graph, _graph->Nodes[LinksIn(layer).Ids[index]]);
    }

    private GraphNeighborList LinksIn(int layer) => (uint)layer <= Node->Level ? Node->Links(layer) : throw new ArgumentOutOfRangeException(nameof(layer));
}

/// <summary>The results of a search, nearest first. Valid until the thread's next search or change of any vector set.</summary>
public readonly unsafe ref struct VectorMatches
{
    private readonly HnswGraphHeader* _graph;
    private readonly ReadOnlySpan<long> _candidates;

    internal VectorMatches(HnswGraphHeader* graph, ReadOnlySpan<long> candidates)
    {
        _graph = graph;
        _candidates = candidates;
    }

    /// <summary>The number of matches that the vector search found.</summary>
    public int Count => _candidates.Length;

    /// <summary>Whether the vector search stopped because it reached the maximum number of HNSW graph nodes that it may expand.</summary>
    public bool HasUsedUpEffort { get; internal init; }

    /// <summary>The vector set element at the given index in the search results.</summary>
    public VectorElement this[int index] => new(_graph, _graph->Nodes[PackedNeighborCandidate.IdOf(_candidates[index])]);

    /// <summary>
    /// The distance between the query vector and the search result at an index, from 0 to 2. Redis's similarity score is <c>1.0 - distance / 2.0</c>.
    /// </summary>
    public float DistanceAt(int index) => PackedNeighborCandidate.DistanceOf(_candidates[index]);
}
