using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;

namespace AkkaKv.Search.Searching;

/// <summary>A matching document whose fields are not loaded yet, with the version that the document had when it matched.</summary>
internal readonly record struct SearchCandidate(ResultRow Row, Match Match, uint Version);

/// <summary>Keeps the best <paramref name="capacity"/> matches in result order, in a heap with the worst on top.</summary>
internal sealed class BestMatches(int capacity, ResultOrder order, QueryMemory.QueryMemoryReservation memory)
{
    // The memory of a row and its heap entry, excluding the key and the sort text.
    private const int RowOverheadBytes = 200;

    private readonly PriorityQueue<(Match Match, uint Version), ResultRow> _heap =
        new(Comparer<ResultRow>.Create((left, right) => order.Compare(right, left)));

    private long _bytes;

    /// <summary>Whether a match of this rank belongs to the best so far.</summary>
    public bool Admits(in ResultSortKey rank) =>
        _heap.Count < capacity || (_heap.TryPeek(out _, out ResultRow? last) && order.Compare(rank, last.Rank) < 0);

    /// <summary>Adds a match that <see cref="Admits"/> has admitted.</summary>
    public void Add(in ResultSortKey rank, Match match, uint version)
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
    /// Moves the kept matches, except the first <paramref name="skipped"/>, to <paramref name="target"/>, from which they pop in result order.
    /// </summary>
    public IEnumerable<WorkStep> MoveTo(Stack<SearchCandidate> target, int skipped, QueryWorkMeter meter)
    {
        while (_heap.Count > skipped && _heap.TryDequeue(out (Match Match, uint Version) found, out ResultRow? row))
        {
            target.Push(new SearchCandidate(row, found.Match, found.Version));
            if (meter.EndsStep())
            {
                yield return default;
            }
        }
    }
}
