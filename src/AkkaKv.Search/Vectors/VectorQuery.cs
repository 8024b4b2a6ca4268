using AkkaKv.Keyspace.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// A vector to search an index with. The index may change between the steps of a search. No search returns a document twice, and an exact one misses no document
/// that stays as it is. A filter and a receiver of hits must not change the index; the receiver ends the search by returning false.
/// </summary>
internal sealed unsafe class VectorQuery
{
    // The query in the form of a node.
    private readonly byte[] _node;

    /// <param name="index">The index.</param>
    /// <param name="vector">Of <see cref="Schema.VectorField.VectorBytes"/>.</param>
    public VectorQuery(VectorIndex index, ReadOnlySpan<byte> vector)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(vector.Length, index.Field.VectorBytes);
        Index = index;
        _node = new byte[sizeof(GraphNode) + vector.Length];
        VectorBytes.Store(index.Field, vector, _node.AsSpan(sizeof(GraphNode)));
    }

    public VectorIndex Index { get; }

    /// <summary>The distance as Redis reports it, but infinite where that is not a finite number. NaN if the document has no vector.</summary>
    public double DistanceTo(int document)
    {
        var node = Index.NodeOf(document);
        if (node == null)
            return double.NaN;
        fixed (byte* query = _node)
            return FloatDistances.Between(Index.Graph->Format, ((GraphNode*)query)->Vector, node->Vector);
    }

    /// <summary>The k nearest documents that pass the filter, the nearest first. Fewer only if fewer pass; approximate if the graph is used.</summary>
    public IEnumerable<Step> Nearest(NearestRequest request, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new NearestSearch(this, request, filter, candidates: null).Run(accept);

    /// <summary>Exactly the k nearest of some documents, the nearest first. See <see cref="VectorIndex.PrefersCandidates"/>.</summary>
    public IEnumerable<Step> NearestAmong(NearestRequest request, IReadOnlyList<int> candidates, Func<VectorHit, bool> accept) =>
        new NearestSearch(this, request, filter: null, candidates).Run(accept);

    /// <summary>The documents within a distance that pass the filter, in no order; approximate if the graph is used. A null epsilon is the field's.</summary>
    public IEnumerable<Step> Within(double radius, double? epsilon, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new RangeSearch(this, radius, filter, accept).Run(epsilon ?? Index.Field.Epsilon);

    /// <summary>
    /// Walks through the graph, and stops early if that turns out to be no cheaper than comparing with all documents: see <see cref="HasGivenUp"/>.
    /// </summary>
    public IEnumerable<Step> Walk(GraphWalk walk, int ef, float radius, INodeLabels labels)
    {
        if (!TryBegin(walk, ef, radius))
            yield break;
        while (!Advance(walk, labels) && !HasGivenUp(walk, ef))
            yield return default;
    }

    /// <summary>Whether a walk has met so many nodes, because few pass its filter or many are in its range, that all documents must be compared.</summary>
    public bool HasGivenUp(GraphWalk walk, int ef) => Index.GraphCount == 0 || walk.Comparisons > (Index.Count / 4) + (32L * ef);

    private bool TryBegin(GraphWalk walk, int ef, float radius)
    {
        if (Index.GraphCount == 0)
            return false;
        walk.Begin(Index.Graph->Entry == null ? Index.Graph->Nodes[0] : Index.Graph->Entry, layer: 0, ef, radius);
        return true;
    }

    private bool Advance(GraphWalk walk, INodeLabels labels)
    {
        var budget = Index.ComparisonsPerStep;
        fixed (byte* query = _node)
            return walk.Advance(Index.Graph, (GraphNode*)query, labels, ref budget);
    }
}
