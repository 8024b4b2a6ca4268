using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Keyspace.Values.VectorSets;

/// <summary>An element of a vector set. Valid until the next change to its database.</summary>
public readonly unsafe ref struct VectorElement
{
    private readonly GraphRoot* _graph;

    internal VectorElement(GraphRoot* graph, GraphNode* node)
    {
        _graph = graph;
        Node = node;
    }

    /// <summary>The name of the vector set element.</summary>
    public ReadOnlySpan<byte> Name => new EntryBlock(Node->Owner).Key;

    /// <summary>The vector set element's attributes; empty if there are none.</summary>
    public ReadOnlySpan<byte> Attributes => VectorSetElementData.Of(Node)->Attributes;

    /// <summary>The normalized and quantized vector, as VEMB RAW answers it.</summary>
    public ReadOnlySpan<byte> Stored => _graph->VectorOf(Node);

    /// <summary>The vector's Euclidean length before normalization; 1 for a zero vector.</summary>
    public float Norm => Node->Scale.Norm;

    /// <summary>The magnitude that 127 stands for in <see cref="Quantization.Q8"/>.</summary>
    public float Range => Node->Scale.Range;

    /// <summary>The highest layer of the graph that has the element.</summary>
    public int Level => Node->Level;

    internal GraphNode* Node { get; }

    /// <summary>Writes the <see cref="VectorSetParameters.Dimensions"/> components that VEMB answers.</summary>
    public void CopyVectorTo(Span<float> vector) => _graph->Format.Decode(Stored, Node->Scale, vector);

    /// <summary>How many neighbours the element has in a layer from 0 to <see cref="Level"/>.</summary>
    public int LinkCount(int layer) => LinksIn(layer).Count;

    /// <summary>A neighbour in a layer, with its distance from 0 to 2.</summary>
    public VectorElement LinkAt(int layer, int index, out float distance)
    {
        distance = LinksIn(layer).Distances[index];
        return new VectorElement(_graph, _graph->Nodes[LinksIn(layer).Ids[index]]);
    }

    private LinkList LinksIn(int layer) => (uint)layer <= Node->Level ? Node->Links(layer) : throw new ArgumentOutOfRangeException(nameof(layer));
}

/// <summary>The results of a search, nearest first. Valid until the thread's next search or change of any vector set.</summary>
public readonly unsafe ref struct VectorMatches
{
    private readonly GraphRoot* _graph;
    private readonly ReadOnlySpan<long> _candidates;

    internal VectorMatches(GraphRoot* graph, ReadOnlySpan<long> candidates)
    {
        _graph = graph;
        _candidates = candidates;
    }

    /// <summary>The number of matches that the vector search found.</summary>
    public int Count => _candidates.Length;

    /// <summary>Whether the vector search stopped at its limit on the number of elements whose links it follows.</summary>
    public bool HasUsedUpEffort { get; internal init; }

    /// <summary>The vector set element of the search match at an index.</summary>
    public VectorElement this[int index] => new(_graph, _graph->Nodes[GraphCandidate.IdOf(_candidates[index])]);

    /// <summary>The distance of a match, from 0 to 2. Redis's score is <c>1.0 - distance / 2.0</c>.</summary>
    public float DistanceAt(int index) => GraphCandidate.DistanceOf(_candidates[index]);
}
