using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Checkers;

/// <summary>The outcome of a search for a linearization of concurrent operations.</summary>
public enum LinearizationSearchOutcome
{
    /// <summary>A sequential order exists that explains every reply.</summary>
    Found,

    /// <summary>No sequential order explains every reply.</summary>
    Impossible,

    /// <summary>The search for a sequential order reached its step limit.</summary>
    Undecided,
}

/// <summary>
/// Searches for a linearization of concurrent operations on one key: an order in which each takes effect between its start and end, and each reply matches a
/// sequential register. Uses Wing and Gong's algorithm with Lowe's cache of visited states ("Testing for linearizability", 2016). An operation of unknown
/// outcome may take effect at any time after its start, or never.
/// </summary>
public sealed class LinearizationSearch
{
    private const long Never = long.MaxValue;

    private readonly RecordedClientOperation[] _operations;
    private readonly UInt128[] _marks;
    private readonly bool[] _isDone;
    private readonly HashSet<(UInt128 Done, RegisterModelKeyState State)> _visited = [];
    private int _mandatoryLeft;
    private int _first;

    private LinearizationSearch(IEnumerable<RecordedClientOperation> operations)
    {
        _operations = [.. operations.OrderBy(operation => operation.InvokedUs)];
        _isDone = new bool[_operations.Length];
        _mandatoryLeft = _operations.Count(operation => operation.Outcome == OperationOutcome.Acknowledged);
        // Each operation gets a random number; a set of completed operations is identified by the XOR of their numbers.
        var random = new Random(1);
        _marks = new UInt128[_operations.Length];
        for (int i = 0; i < _marks.Length; i++)
        {
            _marks[i] = new UInt128((ulong)random.NextInt64(long.MinValue, long.MaxValue), (ulong)random.NextInt64(long.MinValue, long.MaxValue));
        }
    }

    /// <summary>Searches for a sequential order of the operations that explains every reply.</summary>
    /// <param name="operations">Acknowledged operations and those of unknown outcome.</param>
    /// <param name="initial">The key's state before the first operation.</param>
    /// <param name="stepsMax">How many operations are tried before the search is given up.</param>
    public static LinearizationSearchOutcome Search(IEnumerable<RecordedClientOperation> operations, RegisterModelKeyState initial, int stepsMax) =>
        new LinearizationSearch(operations).Run(initial, stepsMax);

    private LinearizationSearchOutcome Run(RegisterModelKeyState state, int stepsMax)
    {
        if (_mandatoryLeft == 0)
        {
            return LinearizationSearchOutcome.Found;
        }

        UInt128 done = 0;
        var path = new Stack<LinearizationSearchNode>();
        var level = new LinearizationSearchNode(Candidates(), state, -1);
        for (int steps = 0; steps < stepsMax;)
        {
            if (level.Next == level.Candidates.Count)
            {
                if (path.Count == 0)
                {
                    return LinearizationSearchOutcome.Impossible;
                }

                done ^= _marks[level.Chosen];
                Undo(level.Chosen);
                level = path.Pop();
                continue;
            }
            int candidate = level.Candidates[level.Next++];
            steps++;
            if (level.State.After(_operations[candidate]) is not { } after || !_visited.Add((done ^ _marks[candidate], after)))
            {
                continue;
            }

            Do(candidate);
            done ^= _marks[candidate];
            if (_mandatoryLeft == 0)
            {
                return LinearizationSearchOutcome.Found;
            }

            path.Push(level);
            level = new LinearizationSearchNode(Candidates(), after, candidate);
        }
        return LinearizationSearchOutcome.Undecided;
    }

    private void Do(int operation)
    {
        _isDone[operation] = true;
        if (_operations[operation].Outcome == OperationOutcome.Acknowledged)
        {
            _mandatoryLeft--;
        }

        while (_first < _isDone.Length && _isDone[_first])
        {
            _first++;
        }
    }

    private void Undo(int operation)
    {
        _isDone[operation] = false;
        if (_operations[operation].Outcome == OperationOutcome.Acknowledged)
        {
            _mandatoryLeft++;
        }

        _first = Math.Min(_first, operation);
    }

    /// <summary>
    /// The operations that may come next: those invoked before the earliest completion among the remaining required operations. Those that complete first are
    /// tried first.
    /// </summary>
    private List<int> Candidates()
    {
        long firstEnd = Never;
        var candidates = new List<int>();
        for (int i = _first; i < _operations.Length && _operations[i].InvokedUs <= firstEnd; i++)
        {
            if (_isDone[i])
            {
                continue;
            }

            candidates.Add(i);
            firstEnd = Math.Min(firstEnd, End(_operations[i]));
        }
        candidates.RemoveAll(i => _operations[i].InvokedUs > firstEnd);
        candidates.Sort((one, other) => End(_operations[one]).CompareTo(End(_operations[other])));
        return candidates;
    }

    private static long End(RecordedClientOperation operation) => operation.Outcome == OperationOutcome.Acknowledged ? operation.CompletedUs : Never;

    /// <summary>
    /// One level of the depth-first search for a linearization: the operation that was just placed, and the operations that may be placed next.
    /// </summary>
    private sealed class LinearizationSearchNode(List<int> candidates, RegisterModelKeyState state, int chosen)
    {
        public List<int> Candidates { get; } = candidates;

        public RegisterModelKeyState State { get; } = state;

        public int Chosen { get; } = chosen;

        public int Next { get; set; }
    }
}
