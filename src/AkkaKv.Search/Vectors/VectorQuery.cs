using AkkaKv.Keyspace.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// A vector to search an index with. The index may change between the steps of a search. No search returns a document twice, and an exact one misses no
/// document that stays as it is. A filter and a receiver of hits must not change the index; the receiver ends the search by returning false.
/// </summary>
internal sealed unsafe class VectorQuery
{
    // The query vector, laid out as a graph node.
    private readonly byte[] _node;

    /// <param name="index">The vector index to search.</param>
    /// <param name="vector">The query vector, <see cref="Schema.VectorField.VectorBytes"/> long.</param>
    public VectorQuery(VectorIndex index, ReadOnlySpan<byte> vector)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(vector.Length, index.Field.VectorBytes);
        Index = index;
        _node = new byte[sizeof(GraphNode) + vector.Length];
        VectorBytes.Store(index.Field, vector, _node.AsSpan(sizeof(GraphNode)));
    }

    public VectorIndex Index { get; }

    /// <summary>
    /// A document's distance from the query as Redis reports it, but infinite if that is not a finite number. NaN if the document has no vector.
    /// </summary>
    public double DistanceTo(int document)
    {
        var node = Index.NodeOf(document);
        if (node == null)
        {
            return double.NaN;
        }

        fixed (byte* query = _node)
        {
            return FloatDistances.Between(Index.Graph->Format, ((GraphNode*)query)->Vector, node->Vector);
        }
    }

    /// <summary>The k nearest documents that pass the filter, the nearest first. Fewer only if fewer pass; approximate if the graph is used.</summary>
    public IEnumerable<WorkStep> Nearest(KnnSearchOptions request, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new NearestSearch(this, request, filter, candidates: null).Run(accept);

    /// <summary>Exactly the k nearest of some documents, the nearest first. See <see cref="VectorIndex.PrefersCandidates"/>.</summary>
    public IEnumerable<WorkStep> NearestAmong(KnnSearchOptions request, IReadOnlyList<int> candidates, Func<VectorHit, bool> accept) =>
        new NearestSearch(this, request, filter: null, candidates).Run(accept);

    /// <summary>The documents within a distance that pass the filter, in no order; approximate if the graph is used. A null epsilon is the field's.</summary>
    public IEnumerable<WorkStep> Within(double radius, double? epsilon, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new RangeSearch(this, radius, filter, accept).Run(epsilon ?? Index.Field.Epsilon);

    /// <summary>
    /// Visits the documents in the groups of identical vectors (<see cref="VectorIndex.Copies"/>) that are within a maximum distance of the query. That maximum
    /// may shrink during the enumeration.
    /// </summary>
    public IEnumerable<int> CopiesWithin(Func<double> distanceMax)
    {
        var copies = Index.Copies;
        for (var group = 0; group < copies.GroupCount; group++)
        {
            if (DistanceTo(copies.DocumentAt(group, 0)) > distanceMax())
            {
                continue;
            }

            for (var position = copies.CountOf(group) - 1; position >= 0; position--)
            {
                yield return copies.DocumentAt(group, position);
            }
        }
    }

    /// <summary>
    /// Traverses the HNSW graph. If it finds fewer than <paramref name="ef"/> nodes, the caller must compare all documents instead. That happens if too few
    /// nodes are reachable, or if the traversal gave up because few nodes pass the filter or too many are within the radius.
    /// </summary>
    public IEnumerable<WorkStep> Walk(IncrementalGraphSearch walk, int ef, float radius, IGraphNodeLabeler labels)
    {
        const long comparisonsPerKeptNodeMax = 32;
        for (Begin(walk, ef, radius); !Advance(walk, labels);)
        {
            if (walk.Comparisons > (Index.Count / 4) + (comparisonsPerKeptNodeMax * ef))
            {
                walk.Clear();
                yield break;
            }

            yield return default;
        }
    }

    private void Begin(IncrementalGraphSearch walk, int ef, float radius) => walk.Begin(Index.Graph->Entry, layer: 0, ef, radius);

    private bool Advance(IncrementalGraphSearch walk, IGraphNodeLabeler labels)
    {
        var budget = Index.ComparisonsPerStep;
        fixed (byte* query = _node)
        {
            return walk.Advance(Index.Graph, (GraphNode*)query, labels, ref budget);
        }
    }
}
