using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>COUNT_DISTINCT, and the base of other reducers that need each group's different values. A state is a value and how often it occurs.</summary>
internal class DistinctReducer(int column, QueryBudget budget) : Reducer(column)
{
    // The pairs of a group and a value are in one table for all groups, since most groups are small.
    private readonly KeyNumbers _pairs = new(budget);
    private readonly ChunkList<double> _occurrences = new(budget);
    private readonly ChunkList<int> _distinct = new(budget);
    private readonly ValueWriter _pair = new();

    protected QueryBudget Budget => budget;

    public override void AddGroup() => _distinct.Add(0);

    public override IEnumerable<State> Export() => Enumerable.Range(0, _pairs.Count).Select(StateOf);

    public override void Import(in State state)
    {
        _pair.Reset();
        _pair.Encode([Value.Of(state.Group), state.First]);
        int pair = _pairs.NumberOf(_pair.Pending);
        if (pair == _occurrences.Count)
        {
            _occurrences.Add(0);
            _distinct[state.Group]++;
        }

        _occurrences[pair] += state.Second.Number;
    }

    public override Value ResultOf(int group) => Value.Of(_distinct[group]);

    protected override void Add(int group, in Value value, Value[] row)
    {
        if (!value.IsNullOrMissing)
        {
            Import(new State(group, value, Value.Of(1)));
        }
    }

    protected State StateOf(int pair)
    {
        ValueReader reader = _pairs[pair].Items;
        return new State((int)reader.Read().Number, reader.Read(), Value.Of(_occurrences[pair]));
    }

    /// <summary>Gives all states to <paramref name="visit"/>: group after group, and the values of each in ascending order.</summary>
    protected IEnumerable<Step> VisitInOrder(Action<State> visit)
    {
        budget.Take(2L * sizeof(int) * _pairs.Count);
        var order = new List<int>(_pairs.Count);
        while (order.Count < _pairs.Count)
        {
            order.Add(order.Count);
            if (budget.Meter.EndsStep())
            {
                yield return default;
            }
        }

        foreach (Step step in SlicedSort.Sort(order, Compare, budget.Meter))
        {
            yield return step;
        }

        foreach (int pair in order)
        {
            visit(StateOf(pair));
            if (budget.Meter.EndsStep(4))
            {
                yield return default;
            }
        }
    }

    private int Compare(int leftPair, int rightPair)
    {
        State left = StateOf(leftPair), right = StateOf(rightPair);
        budget.Meter.AddBytes(128L + Math.Min(left.First.Length, right.First.Length));
        return left.Group != right.Group ? left.Group.CompareTo(right.Group) : Value.Compare(left.First, right.First);
    }
}
