using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>A vector range query: finds the documents within a radius of the query vector, and passes each hit to a callback as soon as it is found.</summary>
internal sealed class VectorRadiusSearch(VectorQuery query, double radius, Func<int, bool>? filter, Func<VectorHit, bool> accept) : IGraphNodeLabeler
{
    // How many HNSW graph nodes outside the query radius a range search keeps as candidates. They let it reach the range, and cross gaps between the nodes
    // inside it.
    private const int Ef = 64;

    private readonly VectorIndex _index = query.Index;

    // The query radius, rounded to the precision of the vector distances, as in Redis. A radius of 0.1 therefore includes a distance equal to the float nearest
    // to 0.1.
    private readonly double _radius = query.Index.Field.Type == Schema.VectorType.Float64 ? radius : (float)radius;
    private VectorSearchStepBudget _budget = new(query.Index);
    private GraphNodeIdSet _seen = null!;
    private bool _isStopped;

    public IEnumerable<WorkYieldPoint> Run(double epsilon)
    {
        using var memory = VectorSearchWorkspace.Take(_index);
        _seen = memory.Seen;
        var reach = (float)(_radius + (Math.Abs(_radius) * epsilon));
        if (float.IsFinite(reach) && _index.SuitsGraph(Ef))
        {
            for (var position = _index.UnlinkedCount; position >= 0 && !_isStopped; position--)
            {
                Consider(_index.UnlinkedAt(position));
                if (_budget.IsSpent())
                {
                    yield return default;
                }
            }

            foreach (var document in query.DuplicatesWithin(() => _radius).TakeWhile(_ => !_isStopped))
            {
                Consider(document);
                if (_budget.IsSpent())
                {
                    yield return default;
                }
            }

            foreach (var step in query.Walk(memory.Walk, Ef, reach, this).TakeWhile(_ => !_isStopped))
            {
                yield return step;
            }

            if (memory.Walk.FoundCount == Ef)
            {
                yield break;
            }
        }

        for (int document = 0, end = _index.DocumentLimit; document < end && !_isStopped; document++)
        {
            Consider(document);
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    /// <summary>
    /// Called for each node that the HNSW graph search visits; reports the node's document if it is within the query radius. It never excludes a node from the
    /// traversal, even if the filter rejects its document, so only the radius limits the search.
    /// </summary>
    public unsafe int LabelOf(HnswGraphHeader* graph, GraphNode* node, float distance)
    {
        if (distance <= (float)_radius && !_isStopped)
        {
            Consider(VectorIndex.DocumentOf(node));
        }

        return 0;
    }

    private void Consider(int document)
    {
        if (!_index.Contains(document) || !_seen.Add(document))
        {
            return;
        }

        _budget.CountCalls(1);
        if (filter?.Invoke(document) == false)
        {
            return;
        }

        _budget.CountComparisonsWith(document);
        var distance = query.DistanceTo(document);
        _isStopped = distance <= _radius && !accept(new VectorHit(document, distance));
    }
}
