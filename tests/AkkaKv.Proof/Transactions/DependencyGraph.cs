namespace AkkaKv.Proof.Transactions;

/// <summary>Why one transaction must come before another in a serial order.</summary>
internal enum DependencyKind
{
    WriteWrite,
    WriteRead,
    ReadWrite,
    RealTime,
    Connection,
}

/// <summary>An edge of a <see cref="DependencyGraph"/>. The key is empty for the order of time or of a connection.</summary>
internal readonly record struct Dependency(int From, int To, DependencyKind Kind, string Key);

/// <summary>
/// The order that a history imposes on its transactions, which are the first nodes. The others are junctions, through which many transactions precede many
/// others without an edge for each pair.
/// </summary>
internal sealed class DependencyGraph(int transactions)
{
    /// <summary>From so many transactions of a cycle a shorter one is sought.</summary>
    private const int SearchesMax = 10;

    private readonly List<List<Dependency>> _edges = [.. Enumerable.Range(0, transactions).Select(_ => new List<Dependency>())];

    public int AddJunction()
    {
        _edges.Add([]);
        return _edges.Count - 1;
    }

    public void Add(int from, int to, DependencyKind kind, string key = "")
    {
        if (from != to)
        {
            _edges[from].Add(new Dependency(from, to, kind, key));
        }
    }

    /// <summary>Returns a short cycle, as edges between transactions; empty if there is none.</summary>
    public List<Dependency> FindCycle() => FindTransactionOnCycle() is { } start
        ? ShortestCycleThrough(start).Take(SearchesMax).Select(edge => ShortestCycleThrough(edge.From)).MinBy(cycle => cycle.Count)!
        : [];

    /// <summary>A depth-first search with its own stack, because a path can be as long as the history.</summary>
    private int? FindTransactionOnCycle()
    {
        var (followed, isOnPath, path) = (new int[_edges.Count], new bool[_edges.Count], new Stack<int>());
        for (var root = 0; root < transactions; root++)
        {
            path.Push(root);
            while (path.TryPeek(out var node))
            {
                isOnPath[node] = followed[node] < _edges[node].Count;
                if (!isOnPath[node])
                {
                    path.Pop();
                    continue;
                }

                var next = _edges[node][followed[node]++].To;
                if (isOnPath[next])
                {
                    // Junctions alone form no cycle, so the latest transaction of the path is part of this one.
                    return path.First(member => member < transactions);
                }

                path.Push(next);
            }
        }

        return null;
    }

    private List<Dependency> ShortestCycleThrough(int start)
    {
        var reachedBy = new Dictionary<int, Dependency>();
        var open = new PriorityQueue<Dependency, int>(_edges[start].Select(edge => (edge, 0)));
        while (!reachedBy.ContainsKey(start) && open.TryDequeue(out var edge, out var length))
        {
            if (reachedBy.TryAdd(edge.To, edge))
            {
                open.EnqueueRange(_edges[edge.To], length + (edge.To < transactions ? 1 : 0));
            }
        }

        var (cycle, to) = (new List<Dependency>(), start);
        do
        {
            var edge = reachedBy[to];
            while (edge.From >= transactions)
            {
                edge = reachedBy[edge.From];
            }

            cycle.Add(edge with { To = to });
            to = edge.From;
        }
        while (to != start);
        cycle.Reverse();
        return cycle;
    }
}
