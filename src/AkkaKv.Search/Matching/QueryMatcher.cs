using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching.Conditions;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Vectors;

namespace AkkaKv.Search.Matching;

/// <summary>Finds the documents that match a search query. The ids and keys of those documents stay valid until this matcher is disposed.</summary>
/// <remarks>
/// Only the most selective condition is read from the index, so that condition determines the cost. Each candidate's index record is then tested against the
/// whole query without yielding. A write during the query can move a document into a part of the index that was already read, so written documents are tested
/// last.
/// </remarks>
public sealed class QueryMatcher : IDisposable
{
    private const int UnitsPerMicrosecond = 20;
    private const int UnitsPerCandidate = 4;
    private const int UnitsPerKeyLookup = 16;

    // The most work, about two milliseconds, that a vector search may spend on testing a filter without yielding. Beyond that, the search starts over and
    // evaluates the filter first.
    private const int FilterUnitsPerStepMax = 2000 * UnitsPerMicrosecond;

    // The maximum number of candidate documents that a query collects in a list; resizing a longer list would take too long.
    private const int FewCandidatesMax = 1 << 18;

    private readonly DocumentTable _documents;
    private readonly Query _query;
    private readonly QueryExecutionContext _scope;
    private readonly MatchContext _context;
    private readonly QueryMatchCondition _filter;
    private readonly VectorQuery? _vector;
    private readonly string[] _distanceNames;
    private readonly DocumentIdSet _written = new();
    private readonly LinkedListNode<DocumentTable.RunningQueryRegistration> _reader;
    private bool _hasStatistics;

    /// <summary>Prepares the matcher for one query on an index.</summary>
    public QueryMatcher(SearchIndex index, Query query, QueryExecutionContext scope, Scorer scorer)
    {
        _documents = index.Documents;
        _query = query;
        _scope = scope;
        _context = new MatchContext(index, scope.NowMs, scorer);
        _filter = QueryMatchCondition.Of(query.Filter, _context);
        _vector = query.Nearest is { } nearest ? new VectorQuery(index.VectorsOf(nearest.Field), nearest.Vector) : null;
        _distanceNames = [.. DistanceNamesOf(query)];
        _reader = _documents.BeginReading(_written);
    }

    private QueryYieldCounter Meter => _context.Meter;

    /// <summary>
    /// The names of the result fields that hold a query's vector distances. The KNN clause's field comes first, if there is one, followed by the fields that
    /// vector range clauses define.
    /// </summary>
    public static IReadOnlyList<string> DistanceNamesOf(Query query)
    {
        List<string> names = query.Nearest is { } nearest ? [nearest.DistanceName] : [];
        AddDistanceNames(query.Filter, names);
        return names;
    }

    /// <summary>
    /// Calls <paramref name="accept"/> once for each document that matches the query, until it returns false. Each document matches at the time of its call;
    /// expired keys and keys outside the searched slots are skipped. In a KNN query, documents that have not changed meanwhile are ordered by distance and then
    /// by key; other queries have no order. A caller that needs more than a microsecond per match must report that time with <see cref="Charge"/>.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Run(Func<ScoredDocumentMatch, bool> accept)
    {
        IEnumerable<WorkYieldPoint> statistics = _hasStatistics || _context.Scoring.Scorer == Scorer.None
            ? []
            : _context.Statistics.Read(_scope.Statistics, Meter);
        _hasStatistics = true;
        foreach (WorkYieldPoint step in statistics.Concat(_filter.Plan(long.MaxValue)))
        {
            yield return step;
        }

        CandidateDocuments candidates = _filter.Candidates ?? CandidateDocuments.Everything(_documents);
        IEnumerable<WorkYieldPoint> search = _query.Nearest is { } nearest
            ? RunNearest(nearest, candidates, accept)
            : Scan(candidates, document => !Recheck(document, out ScoredDocumentMatch match) || Deliver(match, accept));
        foreach (WorkYieldPoint step in search)
        {
            yield return step;
        }
    }

    /// <summary>
    /// Adds the time that the caller spent on a matching document to the query's work budget, so that the query yields to other requests sooner.
    /// </summary>
    public void Charge(int microseconds) => Meter.Add((long)microseconds * UnitsPerMicrosecond);

    /// <summary>
    /// Checks whether a document is currently visible and matches the query's filter, and recomputes its score and distances. Call it only after
    /// <see cref="Run"/>.
    /// </summary>
    public bool Recheck(int document, out ScoredDocumentMatch match)
    {
        match = default;
        if (!Passes(document))
        {
            return false;
        }

        long units = _context.Units;
        double[] distances = _distanceNames.Length == 0 ? [] : new double[_distanceNames.Length];
        if (distances.Length > 0)
        {
            Array.Fill(distances, double.NaN);
            _filter.AddDistances(_distanceNames, distances);
        }

        if (_vector is not null)
        {
            _context.Spend(VectorRangeCondition.UnitsOf(_vector.Index.Field));
            distances[0] = _vector.DistanceTo(document);
        }

        match = new ScoredDocumentMatch(document, Score(), distances);
        Meter.Add(_context.Units - units);
        return true;
    }

    /// <summary>Ends the query, which lets the search index reuse the ids of documents that were removed while it ran.</summary>
    public void Dispose() => _documents.EndReading(_reader);

    /// <summary>Explains the score of a document that has just matched, for the scorer BM25STD.</summary>
    internal ScoreExplanation Explain(int document)
    {
        bool hasTerms = Passes(document) && !(_vector is not null && _query.Filter is MatchAllQueryNode);
        return hasTerms
            ? new(FormattableString.Invariant($"Final BM25 : words BM25 {_filter.Score():F2} * document score {_context.Record.Score:F2}"), _filter.Explain())
            : new("Final BM25 : no words");
    }

    /// <summary>The words and stems by which a document matches, by their names in the index, each with its rarity.</summary>
    internal Dictionary<byte[], double> MatchedTermsOf(int document)
    {
        HashSet<int> terms = [];
        if (Passes(document))
        {
            _filter.AddMatchedTerms(terms);
        }

        return terms.ToDictionary(term => _context.Terms.NameOf(term).ToArray(), _context.Scoring.IdfOf, new TermNameComparer());
    }

    private static void AddDistanceNames(QueryNode node, List<string> names)
    {
        if (node is VectorRangeQueryNode { DistanceName: { } name } && !names.Contains(name))
        {
            names.Add(name);
        }

        foreach (QueryNode child in node.Operands())
        {
            AddDistanceNames(child, names);
        }
    }

    private bool Passes(int document)
    {
        _context.BeginDocument(document, _documents.VisibleRecordOf(document, _scope));
        bool passes = _context.Record.Exists && !IsHiddenByFieldExpiry(document)
            && (_vector is null || (_vector.Index.Contains(document) && !_context.HasExpired(_vector.Index.Field.Number)))
            && _filter.Test();
        Meter.Add(_context.Units);
        return passes;
    }

    private bool IsHiddenByFieldExpiry(int document)
    {
        if (!_documents.HasExpiringFields(document))
        {
            return false;
        }

        _context.Spend(UnitsPerKeyLookup);
        return _context.Index.IsHiddenByFieldExpiry(document, _scope.NowMs);
    }

    private double Score()
    {
        RelevanceScoreCalculator scoring = _context.Scoring;
        if (scoring.Scorer == Scorer.None)
        {
            return 0;
        }

        // As in Redis, a KNN search without a filter starts from a text score of 0, because the query has no terms.
        double sum = _vector is not null && _query.Filter is MatchAllQueryNode ? 0 : _filter.Score();
        return scoring.OfDocument(sum, scoring.UsesDistance ? _filter.WordDistance() : 1, _context.Record);
    }

    private bool Deliver(ScoredDocumentMatch match, Func<ScoredDocumentMatch, bool> accept)
    {
        Meter.Add(UnitsPerMicrosecond / 2);
        return accept(match);
    }

    /// <summary>Visits each candidate and each document written during the query once, until <paramref name="visit"/> returns false.</summary>
    private IEnumerable<WorkYieldPoint> Scan(CandidateDocuments candidates, Func<int, bool> visit)
    {
        DocumentIdSet? seen = candidates.IsEverything ? null : new DocumentIdSet();
        foreach (int document in candidates.IsEverything ? candidates.Documents : candidates.Documents.Concat(_written.Members()))
        {
            if (document != CandidateDocuments.Pause && seen?.Add(document) != false && !visit(document))
            {
                yield break;
            }

            if (Meter.EndsStep(UnitsPerCandidate) || document == CandidateDocuments.Pause)
            {
                yield return default;
            }
        }
    }

    /// <summary>
    /// Delivers the results of a KNN search. If a found document no longer matches the query by the time it is to be delivered, the search is repeated to find
    /// a replacement.
    /// </summary>
    private IEnumerable<WorkYieldPoint> RunNearest(KnnClause clause, CandidateDocuments candidates, Func<ScoredDocumentMatch, bool> accept)
    {
        var delivered = new DocumentIdSet();
        List<int> hits = [];
        for (int wanted = clause.Count; wanted > 0;)
        {
            var request = new KnnSearchOptions(
                wanted, (a, b) => ResultKeyTieBreaker.Compare(_documents.KeyOf(a), _documents.KeyOf(b)), clause.EfRuntime, clause.IsExact)
            {
                Written = _written.Members(),
            };
            hits.Clear();
            foreach (WorkYieldPoint step in FindNearest(request, candidates, document => !delivered.Contains(document) && Passes(document), hits))
            {
                yield return step;
            }

            foreach (int document in hits)
            {
                if (Recheck(document, out ScoredDocumentMatch match))
                {
                    wanted--;
                    delivered.Add(document);
                    if (!Deliver(match, accept))
                    {
                        yield break;
                    }
                }

                if (Meter.EndsStep(UnitsPerCandidate))
                {
                    yield return default;
                }
            }

            if (hits.Count < request.Count)
            {
                yield break;
            }
        }
    }

    /// <summary>
    /// Finds the nearest documents that pass the filter. A cheap filter that leaves many documents is tested inside the vector search; any other filter is
    /// evaluated first.
    /// </summary>
    private IEnumerable<WorkYieldPoint> FindNearest(KnnSearchOptions request, CandidateDocuments candidates, Func<int, bool> passes, List<int> hits)
    {
        VectorQuery query = _vector!;
        bool Collect(VectorHit hit)
        {
            hits.Add(hit.Document);
            return true;
        }

        if (candidates.Count >= query.Index.Count / 2 || !query.Index.PrefersCandidates(candidates.Count, request))
        {
            long units = 0;
            bool PassesInTime(int document)
            {
                bool isMatch = units <= FilterUnitsPerStepMax && passes(document);
                units += _context.Units;
                return isMatch;
            }

            foreach (WorkYieldPoint step in query.Nearest(request, PassesInTime, Collect).TakeWhile(_ => units <= FilterUnitsPerStepMax))
            {
                units = 0;
                yield return step;
            }

            if (units <= FilterUnitsPerStepMax)
            {
                yield break;
            }

            hits.Clear();
            yield return default;
        }

        var passed = new DocumentIdSet();
        List<int> few = [];
        bool Note(int document)
        {
            if (passes(document) && passed.Add(document) && few.Count <= FewCandidatesMax)
            {
                few.Add(document);
            }

            return true;
        }

        foreach (WorkYieldPoint step in Scan(candidates, Note))
        {
            yield return step;
        }

        bool areFew = few.Count <= FewCandidatesMax && query.Index.PrefersCandidates(few.Count, request);
        foreach (WorkYieldPoint step in areFew ? query.NearestAmong(request, few, Collect) : query.Nearest(request, passed.Contains, Collect))
        {
            yield return step;
        }
    }
}
