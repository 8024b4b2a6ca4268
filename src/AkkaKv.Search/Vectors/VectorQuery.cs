using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>
/// A query vector and the searches of a vector index for it. The index may change whenever a search yields. No search returns a document twice, and an exact
/// search finds every matching document that does not change meanwhile. The filter and result callbacks must not change the index; the result callback can end
/// the search by returning false.
/// </summary>
internal sealed unsafe class VectorQuery
{
    // The query vector, in the memory layout of a node of the HNSW graph.
    private readonly byte[] _node;

    /// <param name="index">The vector index to search.</param>
    /// <param name="vector">The query vector, <see cref="Schema.VectorField.VectorBytes"/> long.</param>
    public VectorQuery(VectorIndex index, ReadOnlySpan<byte> vector)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(vector.Length, index.Field.VectorBytes);
        Index = index;
        _node = new byte[sizeof(GraphNode) + index.Field.StoredBytes];
        VectorFormatConverter.Store(index.Field, vector, _node.AsSpan(sizeof(GraphNode)));
    }

    public VectorIndex Index { get; }

    /// <summary>
    /// The distance of a document's nearest vector from the query as Redis reports it, but infinite if that is not a finite number. NaN if it has none.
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
            var distance = Between(query, node);
            foreach (var further in Index.FurtherNodesOf(document))
            {
                distance = further == 0 ? distance : Math.Min(distance, Between(query, (GraphNode*)further));
            }

            return distance;
        }
    }

    /// <summary>
    /// Finds the k nearest documents that pass the filter, nearest first. It finds fewer only if fewer pass the filter. The result is approximate if the HNSW
    /// graph is used.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Nearest(KnnSearchOptions request, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new KnnVectorSearch(this, request, filter, candidates: null).Run(accept);

    /// <summary>Finds the exact k nearest documents among the given candidates, nearest first. See <see cref="VectorIndex.PrefersCandidates"/>.</summary>
    public IEnumerable<WorkYieldPoint> NearestAmong(KnnSearchOptions request, IReadOnlyList<int> candidates, Func<VectorHit, bool> accept) =>
        new KnnVectorSearch(this, request, filter: null, candidates).Run(accept);

    /// <summary>
    /// Finds the documents within a radius of the query vector that pass the filter, in no particular order. The result is approximate if the HNSW graph is
    /// used. If epsilon is null, the vector field's own EPSILON applies.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Within(double radius, double? epsilon, Func<int, bool>? filter, Func<VectorHit, bool> accept) =>
        new VectorRadiusSearch(this, radius, filter, accept).Run(epsilon ?? Index.Field.Epsilon);

    /// <summary>
    /// Enumerates the documents that share an identical vector (<see cref="VectorIndex.Duplicates"/>), for each such vector within a maximum distance of the
    /// query. The maximum may shrink during the enumeration.
    /// </summary>
    public IEnumerable<int> DuplicatesWithin(Func<double> distanceMax)
    {
        var copies = Index.Duplicates;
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
    /// Searches the HNSW graph. If fewer than <paramref name="ef"/> graph nodes are found, the caller must fall back to comparing all documents. That happens
    /// if too few are reachable, or if the search gave up because few pass the filter or too many are within the radius.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Walk(IncrementalGraphSearch walk, int ef, float radius, IGraphNodeLabeler labels)
    {
        const long comparisonsPerKeptNodeMax = 32;
        for (Begin(walk, ef, radius); !Advance(walk, labels);)
        {
            if (walk.Comparisons > (Index.VectorCount / 4) + (comparisonsPerKeptNodeMax * ef))
            {
                walk.Clear();
                yield break;
            }

            yield return default;
        }
    }

    private double Between(byte* query, GraphNode* node) =>
        FloatVectorDistanceFunctions.Between(Index.Graph->Format, ((GraphNode*)query)->Vector, node->Vector);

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
