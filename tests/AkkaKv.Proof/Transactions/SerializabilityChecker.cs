using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Transactions;

/// <summary>Checks that transactions of appends and reads are strictly serializable: one serial order explains all replies and respects real time.</summary>
/// <remarks>
/// Every read of a key must be a prefix of its longest read, which thus gives the order of the key's writes. That order gives the dependencies between the
/// transactions, and a serial order exists if they have no cycle. The method is that of Kingsbury and Alvaro's Elle. A transaction with an unknown outcome
/// counts as committed if any read has one of its values. Apart from two sorts, the time is linear in the size of the history.
/// <para>The serial order must also have the requests of each pipeline in their order, and a pipeline that is cut off must leave a prefix.</para>
/// </remarks>
internal sealed class SerializabilityChecker
{
    private const long Never = long.MaxValue;

    private readonly IReadOnlyList<RecordedTransaction> _history;
    private readonly Dictionary<string, KeyHistory> _keys = [];
    private readonly List<ConsistencyViolation> _violations = [];
    private readonly DependencyGraph _graph;

    /// <summary>For each transaction, when a client first knew that it had committed.</summary>
    private readonly long[] _knownAt;

    private SerializabilityChecker(IReadOnlyList<RecordedTransaction> history) =>
        (_history, _graph, _knownAt) = (history, new DependencyGraph(history.Count), [.. history.Select(it => IsAcknowledged(it) ? it.Completed : Never)]);

    /// <summary>Returns the anomalies of a history. To find every lost write, the history must end with a read of each key.</summary>
    public static IReadOnlyList<ConsistencyViolation> Violations(IReadOnlyList<RecordedTransaction> history)
    {
        // Each stage relies on what the earlier ones have checked.
        var checker = new SerializabilityChecker(history);
        foreach (var stage in (Action[])[checker.CollectSteps, checker.OrderValues, checker.AddPipelines, checker.AddKeyDependencies, checker.FindCycle])
        {
            if (checker._violations.Count == 0)
            {
                stage();
            }
        }

        return checker._violations;
    }

    private static bool IsAcknowledged(RecordedTransaction transaction) => transaction.Outcome == OperationOutcome.Acknowledged;

    private static string Explain(Dependency edge) => edge.Kind switch
    {
        DependencyKind.WriteWrite => $"appended to {edge.Key} before",
        DependencyKind.WriteRead => $"appended to {edge.Key} what was read by",
        DependencyKind.ReadWrite => $"read {edge.Key} without the append of",
        DependencyKind.Connection => "was sent on the same connection before",
        _ => "ended before the start of",
    };

    private void CollectSteps()
    {
        foreach (var (number, transaction) in _history.Index())
        {
            foreach (var step in transaction.Steps)
            {
                var key = _keys.TryGetValue(step.Key, out var known) ? known : _keys[step.Key] = new KeyHistory();
                if (step is AppendStep append)
                {
                    key.WriterOf.Add(append.Value, number);
                }
                else if (step is ReadStep read && IsAcknowledged(transaction))
                {
                    key.Reads.Add((number, read.Values));
                }
            }
        }
    }

    private void OrderValues()
    {
        foreach (var (name, key) in _keys.Where(pair => pair.Value.Reads.Count > 0))
        {
            (var longest, key.Order) = key.Reads.MaxBy(read => read.Values.Count);
            foreach (var (position, value) in key.Order.Index())
            {
                if (!key.WriterOf.TryGetValue(value, out var writer))
                {
                    Report("invented", name, $"no client appended {value}", longest);
                }
                else if (!key.PositionOf.TryAdd(value, position))
                {
                    Report("doubled", name, $"{value} was appended twice", writer, longest);
                }
                else if (_history[writer].Outcome == OperationOutcome.Refused)
                {
                    Report("aborted", name, $"{value} was read, but its transaction was refused", writer, longest);
                }
            }

            var known = 0;
            foreach (var (reader, values) in key.Reads.OrderBy(read => _history[read.Reader].Completed))
            {
                if (values.Zip(key.Order).FirstOrDefault(pair => pair.First != pair.Second) is (not null, not null) difference)
                {
                    Report("diverged", name, $"one read has {difference.First} where another has {difference.Second}", reader, longest);
                    break;
                }

                for (; known < values.Count; known++)
                {
                    if (key.WriterOf.TryGetValue(values[known], out var writer))
                    {
                        _knownAt[writer] = Math.Min(_knownAt[writer], _history[reader].Completed);
                    }
                }
            }
        }
    }

    private void AddPipelines()
    {
        var ordered = _history.Index().Where(it => it.Item.Pipeline is not null && (IsAcknowledged(it.Item) || it.Item.IsUnanswered));
        foreach (var pipeline in ordered.GroupBy(it => it.Item.Pipeline, it => it.Index))
        {
            foreach (var (earlier, later) in pipeline.Zip(pipeline.Skip(1)).Reverse())
            {
                // Once a request is known to have committed, so are those before it.
                _knownAt[earlier] = Math.Min(_knownAt[earlier], _knownAt[later]);
                if (_knownAt[later] != Never)
                {
                    _graph.Add(earlier, later, DependencyKind.Connection);
                }
            }
        }
    }

    private void AddKeyDependencies()
    {
        foreach (var number in Enumerable.Range(0, _history.Count).Where(number => _knownAt[number] != Never))
        {
            foreach (var steps in _history[number].Steps.GroupBy(step => step.Key))
            {
                AddSteps(number, steps.Key, steps);
            }
        }

        foreach (var (name, key) in _keys.Where(pair => pair.Value.UnreadWriters.Count > 0))
        {
            AddUnreadAppends(name, key);
        }
    }

    /// <summary>Adds the dependencies of one transaction's steps on one key, and checks that nothing came between these steps.</summary>
    private void AddSteps(int number, string name, IEnumerable<TransactionStep> steps)
    {
        var key = _keys[name];
        int? expected = null;
        foreach (var step in steps)
        {
            // The number of values before the step. It stays unknown for an append that no read has.
            var before = (step as ReadStep)?.Values.Count;
            if (step is AppendStep append)
            {
                before = key.PositionOf.TryGetValue(append.Value, out var position) ? position : null;
                if (before is null)
                {
                    key.UnreadWriters.Add(number);
                }
                else if (append.Length is { } length && length != before + 1)
                {
                    Report("misplaced", name, $"{append.Value} is number {before + 1} in the reads, but number {length} by its reply", number);
                }
            }

            if (before is not { } count || count > key.Order.Count)
            {
                continue;
            }

            if (key.UnreadWriters.Contains(number) || count != (expected ?? count))
            {
                Report("interleaved", name, $"'{step}' did not find the key as the transaction's previous step had left it", number);
            }

            if (count > 0)
            {
                _graph.Add(key.WriterAt(count - 1), number, step is ReadStep ? DependencyKind.WriteRead : DependencyKind.WriteWrite, name);
            }

            if (step is ReadStep && count < key.Order.Count)
            {
                _graph.Add(number, key.WriterAt(count), DependencyKind.ReadWrite, name);
            }
            else if (step is ReadStep)
            {
                key.LastReaders.Add(number);
            }

            expected = count + (step is AppendStep ? 1 : 0);
        }
    }

    /// <summary>A committed append that no read has must come after all reads of its key.</summary>
    private void AddUnreadAppends(string name, KeyHistory key)
    {
        if (key.Reads.Count == 0)
        {
            return;
        }

        var latest = key.Reads.MaxBy(read => _history[read.Reader].Invoked).Reader;
        foreach (var writer in key.UnreadWriters.Where(writer => _knownAt[writer] < _history[latest].Invoked))
        {
            var isTorn = _history[writer].Steps.Any(step => step is AppendStep append && _keys[step.Key].PositionOf.ContainsKey(append.Value));
            Report(isTorn ? "torn" : "lost", name, "a later read lacks the append of a committed transaction", writer, latest);
        }

        // A writer that has itself read all earlier values is the first of these writers.
        var first = key.UnreadWriters.Where(key.LastReaders.Contains).Cast<int?>().FirstOrDefault() ?? _graph.AddJunction();
        foreach (var reader in key.LastReaders)
        {
            _graph.Add(reader, first, DependencyKind.ReadWrite, name);
        }

        foreach (var writer in key.UnreadWriters)
        {
            _graph.Add(first, writer, DependencyKind.WriteWrite, name);
        }
    }

    /// <summary>Links the replies, in the order of their arrival, into a chain of junctions. A transaction follows the last reply before its start.</summary>
    private void AddRealTimeOrder()
    {
        var events = _history.Index()
            .Where(it => _knownAt[it.Index] != Never)
            .SelectMany(it => new[] { (Time: it.Item.Invoked, IsReply: false, it.Index), (Time: it.Item.Completed, IsReply: true, it.Index) });
        var last = _graph.AddJunction();
        foreach (var (_, isReply, number) in events.Order())
        {
            if (!isReply)
            {
                _graph.Add(last, number, DependencyKind.RealTime);
            }
            else if (IsAcknowledged(_history[number]))
            {
                var junction = _graph.AddJunction();
                _graph.Add(last, junction, DependencyKind.RealTime);
                _graph.Add(number, junction, DependencyKind.RealTime);
                last = junction;
            }
        }
    }

    private void FindCycle()
    {
        AddRealTimeOrder();
        if (_graph.FindCycle() is not [var first, ..] cycle)
        {
            return;
        }

        var isTorn = cycle.Select(edge => edge.Kind).Order().SequenceEqual([DependencyKind.WriteRead, DependencyKind.ReadWrite]);
        var lines = string.Concat(cycle.Select(edge => $"\n  {_history[edge.From]}\n    {Explain(edge)}"));
        Report(isTorn ? "torn" : "cycle", "", $"no serial order has these transactions:{lines}\n  {_history[first.From].Name}");
    }

    private void Report(string anomaly, string key, string problem, params int[] transactions) =>
        _violations.Add(new ConsistencyViolation(anomaly, key, problem + string.Concat(transactions.Select(number => $"\n  {_history[number]}"))));

    /// <summary>What is known about one key. Transactions are named by their index in the history.</summary>
    private sealed class KeyHistory
    {
        public Dictionary<string, int> WriterOf { get; } = [];

        public List<(int Reader, IReadOnlyList<string> Values)> Reads { get; } = [];

        /// <summary>The values of the longest read.</summary>
        public IReadOnlyList<string> Order { get; set; } = [];

        public Dictionary<string, int> PositionOf { get; } = [];

        /// <summary>The transactions that have read all of <see cref="Order"/>.</summary>
        public HashSet<int> LastReaders { get; } = [];

        /// <summary>The committed transactions with an append that is not in <see cref="Order"/>.</summary>
        public HashSet<int> UnreadWriters { get; } = [];

        public int WriterAt(int position) => WriterOf[Order[position]];
    }
}
