using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;

namespace AkkaKv.Search.Searching;

/// <summary>A matching document whose fields are not loaded yet, with the version that the document had when it matched.</summary>
internal readonly record struct SearchCandidate(ResultRow Row, ScoredDocumentMatch Match, uint Version);

/// <summary>Keeps the best <paramref name="capacity"/> matches in result order, in a heap with the worst on top.</summary>
internal sealed class BestMatches(int capacity, ResultOrder order, SharedQueryMemoryBudget.QueryMemoryReservation memory)
{
    // The estimated bytes of one search result row and its priority queue entry, excluding the document's key and the text by which it is sorted.
    private const int RowOverheadBytes = 200;

    private readonly PriorityQueue<(ScoredDocumentMatch Match, uint Version), ResultRow> _heap =
        new(Comparer<ResultRow>.Create((left, right) => order.Compare(right, left)));

    private long _bytes;

    /// <summary>Whether a search match with this sort key would be among the best matches found so far.</summary>
    public bool Admits(in ResultSortKey rank) =>
        _heap.Count < capacity || (_heap.TryPeek(out _, out ResultRow? last) && order.Compare(rank, last.Rank) < 0);

    /// <summary>Adds a search match to the best matches found so far. <see cref="Admits"/> must have returned true for it.</summary>
    public void Add(in ResultSortKey rank, ScoredDocumentMatch match, uint version)
    {
        if (_heap.Count == capacity && _heap.TryDequeue(out _, out ResultRow? last))
        {
            _bytes -= last.Key.Length + last.Text.Length;
            memory.Add(-(RowOverheadBytes + last.Key.Length + last.Text.Length));
        }

        _bytes += (long)rank.Key.Length + rank.Text.Length;
        SearchLimits.CheckResultBytes(_bytes);
        memory.Add((long)RowOverheadBytes + rank.Key.Length + rank.Text.Length);
        _heap.Enqueue((match, version), ResultRow.CopyOf(rank));
    }

    /// <summary>
    /// Moves the best search matches to <paramref name="target"/>, leaving out the first <paramref name="skipped"/>. Popping the stack then yields the matches
    /// in result order.
    /// </summary>
    public IEnumerable<WorkYieldPoint> MoveTo(Stack<SearchCandidate> target, int skipped, QueryYieldCounter meter)
    {
        while (_heap.Count > skipped && _heap.TryDequeue(out (ScoredDocumentMatch Match, uint Version) found, out ResultRow? row))
        {
            target.Push(new SearchCandidate(row, found.Match, found.Version));
            if (meter.EndsStep())
            {
                yield return default;
            }
        }
    }
}
