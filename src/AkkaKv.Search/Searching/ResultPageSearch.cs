using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;

namespace AkkaKv.Search.Searching;

/// <summary>
/// Runs a search on one index and produces one page of results. It counts all matching documents, keeps the best-ranked ones, and loads only those on the
/// requested page.
/// </summary>
/// <remarks>
/// A document may change after the search has matched it but before it is loaded. It is then matched again, and dropped from the result if it no longer
/// matches. The search keeps a few extra candidates to replace dropped documents, and starts over if it runs out, as when workers keep deleting the head of a
/// queue.
/// </remarks>
internal sealed class ResultPageSearch
{
    /// <summary>The number of extra matches that a search keeps beyond the requested page, to replace documents that change before they are loaded.</summary>
    public const int ExtraMatches = 16;

    /// <summary>
    /// How many times a search is run to fill one result page when documents change meanwhile. After that, the page is returned with fewer rows than requested.
    /// </summary>
    public const int AttemptsMax = 3;

    private const int StepMicroseconds = 100;

    private readonly QueryYieldCounter _meter = new();
    private readonly SearchPlan _plan;
    private readonly SearchIndex _index;
    private readonly QueryExecutionContext _scope;
    private readonly SharedQueryMemoryBudget.QueryMemoryReservation _memory;
    private readonly ResultOrder _order;
    private readonly SearchResultFieldLoader _loader;

    public ResultPageSearch(SearchPlan plan, SearchIndex index, QueryExecutionContext scope, SharedQueryMemoryBudget.QueryMemoryReservation memory)
    {
        (_plan, _index, _scope, _memory) = (plan, index, scope, memory);
        _order = new ResultOrder(plan, _meter);
        _loader = new SearchResultFieldLoader(plan, index, scope.NowMs, _meter, scope.Memory);
    }

    /// <summary>The number of all matches.</summary>
    public long Total { get; private set; }

    /// <summary>The rows of the requested page, in result order.</summary>
    public List<ResultRow> Rows { get; } = [];

    public IEnumerable<WorkYieldPoint> Run(int offset, int count)
    {
        for (int attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            Total = 0;
            Rows.Clear();
            _memory.Clear();
            using var matcher = new QueryMatcher(_index, _plan.Query, _scope, _plan.Scorer);
            var candidates = new Stack<SearchCandidate>();
            foreach (WorkYieldPoint step in count == 0 ? matcher.Run(CountMatch) : Choose(matcher, offset, count, candidates))
            {
                yield return step;
            }

            long matches = Total;
            foreach (WorkYieldPoint step in Load(matcher, candidates, count))
            {
                yield return step;
            }

            // Decide whether more documents may match than were loaded. A KNN query stops at k documents, so if some of those k no longer match, others that it
            // did not return may take their place.
            bool hasMore = Total > offset + Rows.Count || (Total < matches && matches == _plan.Query.Nearest?.Count);
            if (Rows.Count == count || !hasMore)
            {
                yield break;
            }
        }
    }

    private bool CountMatch(ScoredDocumentMatch match)
    {
        Total++;
        return true;
    }

    private IEnumerable<WorkYieldPoint> Choose(QueryMatcher matcher, int offset, int count, Stack<SearchCandidate> candidates)
    {
        var best = new BestMatches((int)Math.Min((long)offset + count + ExtraMatches, int.MaxValue), _order, _memory);
        return matcher.Run(Offer).Concat(best.MoveTo(candidates, offset, _meter));

        bool Offer(ScoredDocumentMatch match)
        {
            Total++;
            ResultSortKey rank = _loader.RankOf(match);
            if (best.Admits(rank))
            {
                best.Add(rank, match, _index.Documents.VersionOf(match.Document));
                _meter.AddBytes(rank.Key.Length + rank.Text.Length);
            }

            if (_meter.EndsStep(0))
            {
                matcher.Charge(StepMicroseconds);
            }

            return true;
        }
    }

    private IEnumerable<WorkYieldPoint> Load(QueryMatcher matcher, Stack<SearchCandidate> candidates, int count)
    {
        long bytes = 0;
        bool hasChanges = false;

        // The number of search result rows whose documents changed during the search and now sort later than before. Such a row may no longer belong on the
        // result page, so one extra candidate is loaded for each.
        int fallen = 0;
        while (Rows.Count - fallen < count && candidates.TryPop(out SearchCandidate candidate))
        {
            (ResultRow row, ScoredDocumentMatch match, uint version) = candidate;
            bool isChanged = _index.Documents.VersionOf(match.Document) != version;
            bool isMatch = !isChanged || matcher.Recheck(match.Document, out match);
            if (isMatch && isChanged)
            {
                row = ResultRow.CopyOf(_loader.RankOf(match));
                hasChanges = true;
            }

            if (isMatch && _loader.TryLoad(row, match, matcher))
            {
                bytes += row.Bytes;
                SearchLimits.CheckResultBytes(bytes);
                _memory.Add(row.Bytes);
                Rows.Add(row);
                fallen += isChanged && _order.Compare(row, candidate.Row) > 0 ? 1 : 0;
            }
            else
            {
                Total--;
            }

            // Yield after rechecking a changed document, because the cost of a recheck is unknown.
            if (_meter.EndsStep() || isChanged)
            {
                yield return default;
            }
        }

        if (hasChanges)
        {
            foreach (WorkYieldPoint step in IncrementalSort.Sort(Rows, _order.Compare, _meter))
            {
                yield return step;
            }

            int kept = Math.Min(count, Rows.Count);
            Rows.RemoveRange(kept, Rows.Count - kept);
        }
    }
}
