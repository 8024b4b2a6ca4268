using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Vectors;

/// <summary>One KNN search. It records hits by document id, because those stay stable while graph nodes are added and removed.</summary>
internal sealed class KnnVectorSearch(VectorQuery query, KnnSearchOptions request, Func<int, bool>? filter, IReadOnlyList<int>? candidates) : IGraphNodeLabeler
{
    // The cost of adding a hit to the KNN result heap or removing one. The vector search's work budget is charged as if this many callbacks had been called.
    private const int CallsPerHeapChange = 4;

    private readonly VectorIndex _index = query.Index;
    private VectorSearchStepBudget _budget = new(query.Index);
    private VectorSearchWorkspace _memory = null!;
    private NearestHits _hits = null!;
    private bool _filtersWalk;
    private bool _hasFilteredOut;

    public IEnumerable<WorkYieldPoint> Run(Func<VectorHit, bool> accept)
    {
        if (request.Count == 0)
        {
            yield break;
        }

        // Documents may be deleted while the KNN search runs, leaving too few hits. In that case, repeat the search with a larger k until enough hits remain or
        // all matching documents have been found.
        for (long wanted = request.Count; ; wanted = (2 * wanted) + 16)
        {
            var changes = _index.Changes;
            foreach (var step in Collect((int)Math.Min(wanted, int.MaxValue)))
            {
                yield return step;
            }

            if (changes == _index.Changes && wanted == request.Count)
            {
                break;
            }

            var hasLeftOutSome = _hits.IsFull;
            foreach (var step in KeepCurrentHits())
            {
                yield return step;
            }

            if (_hits.IsFull || !hasLeftOutSome)
            {
                break;
            }
        }

        var count = _hits.Count;
        while (_hits.Count > 0)
        {
            _hits.SortOne();
            _budget.CountCalls(CallsPerHeapChange);
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }

        for (var position = 0; position < count && accept(_hits[position]); position++)
        {
            _budget.CountCalls(1);
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    public unsafe int LabelOf(HnswGraphHeader* graph, GraphNode* node, float distance) =>
        VectorIndex.DocumentOf(node) is >= 0 and var document && (!_filtersWalk || Passes(document)) ? document : -1;

    private IEnumerable<WorkYieldPoint> Collect(int count)
    {
        using var memory = _memory = VectorSearchWorkspace.Take(_index);
        if (candidates is null && _index.SuitsGraph(request with { Count = count }))
        {
            _hits = new NearestHits(count, count, request.TieOrder);
            var ef = Math.Max(count, _index.EfOf(request));
            foreach (var step in SearchGraph(ef).Concat(ConsiderAll(request.Written ?? []))
                .Concat(ConsiderAll(query.DuplicatesWithin(() => _hits.DistanceMax))))
            {
                yield return step;
            }

            if (_hits.IsFull && memory.Walk.FoundCount == ef)
            {
                yield break;
            }

            memory.Seen.Clear();
        }

        _hits = new NearestHits(count, candidates?.Count ?? _index.Count, request.TieOrder);
        for (int position = 0, end = candidates?.Count ?? _index.DocumentLimit; position < end; position++)
        {
            Consider(candidates?[position] ?? position);
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    private IEnumerable<WorkYieldPoint> SearchGraph(int ef)
    {
        for (var position = _index.UnlinkedCount; position >= 0; position--)
        {
            Consider(_index.UnlinkedAt(position));
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }

        // Search the HNSW graph without the filter first, and repeat with it only if it rejects a result. Most filters reject little: only expired keys, and
        // keys in hash slots that the shard does not own.
        (_filtersWalk, _hasFilteredOut) = (false, false);
        foreach (var step in Walk(ef))
        {
            yield return step;
        }

        if (!_hasFilteredOut)
        {
            yield break;
        }

        _filtersWalk = true;
        foreach (var step in Walk(ef))
        {
            yield return step;
        }
    }

    private IEnumerable<WorkYieldPoint> ConsiderAll(IEnumerable<int> documents)
    {
        foreach (var document in documents)
        {
            Consider(document);
            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    private IEnumerable<WorkYieldPoint> Walk(int ef)
    {
        var walk = _memory.Walk;
        foreach (var step in query.Walk(walk, ef, float.NegativeInfinity, this))
        {
            yield return step;
        }

        for (var position = 0; position < walk.FoundCount; position++)
        {
            // Recompute each candidate's distance from the query: the HNSW search kept it with only 32-bit precision, and the vector may have changed since.
            var found = walk.FoundAt(position);
            if (PackedNeighborCandidate.DistanceOf(found) <= (float)_hits.DistanceMax)
            {
                Consider(PackedNeighborCandidate.IdOf(found));
            }

            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    /// <summary>
    /// Rechecks the KNN search's hits against the current index. Drops a hit if its document was removed, or if its vector has changed and is now farther from
    /// the query than documents that the search rejected.
    /// </summary>
    private IEnumerable<WorkYieldPoint> KeepCurrentHits()
    {
        var old = _hits;
        _hits = new NearestHits(request.Count, old.Count, request.TieOrder);
        for (var position = 0; position < old.Count; position++)
        {
            if (_index.Contains(old[position].Document) && Passes(old[position].Document))
            {
                Offer(old[position].Document, old.DistanceMax);
            }

            if (_budget.IsSpent())
            {
                yield return default;
            }
        }
    }

    private void Consider(int document)
    {
        if (_index.Contains(document) && Passes(document) && _memory.Seen.Add(document))
        {
            Offer(document, double.PositiveInfinity);
        }
    }

    private void Offer(int document, double distanceMax)
    {
        var distance = query.DistanceTo(document);
        _budget.CountComparisonsWith(document);
        if (!(distance <= distanceMax && distance <= _hits.DistanceMax))
        {
            return;
        }

        _hits.Offer(new VectorHit(document, distance));
        _budget.CountCalls(CallsPerHeapChange);
    }

    private bool Passes(int document)
    {
        if (filter is null)
        {
            return true;
        }

        _budget.CountCalls(1);
        var passes = filter(document);
        _hasFilteredOut |= !passes;
        return passes;
    }
}
