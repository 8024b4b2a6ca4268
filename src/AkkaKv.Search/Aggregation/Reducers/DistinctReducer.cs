using System.Runtime.CompilerServices;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// The COUNT_DISTINCT reducer, and the base class of other reducers that need each aggregation group's distinct values. It exports its partial results as pairs
/// of a value and its number of occurrences.
/// </summary>
internal class DistinctReducer(int column, AggregationBudget budget) : Reducer(column)
{
    // The distinct (group, value) pairs. All aggregation groups share this one table, since most groups are small.
    private readonly DistinctKeyTable _pairs = new(budget);
    private readonly ChunkedList<double> _occurrences = new(budget);
    private readonly ChunkedList<int> _distinct = new(budget);
    private readonly ExpressionValueWriter _pair = budget.NewWriter();

    protected AggregationBudget Budget => budget;

    public override void AddGroup() => _distinct.Add(0);

    public override IEnumerable<ReducerState> Export() => Enumerable.Range(0, _pairs.Count).Select(StateOf);

    public override void Import(in ReducerState state)
    {
        _pair.Reset();
        _pair.Encode([ExpressionValue.Of(state.Group), state.First]);
        int pair = _pairs.NumberOf(_pair.Pending);
        if (pair == _occurrences.Count)
        {
            _occurrences.Add(0);
            _distinct[state.Group]++;
            OnDistinctValue(state);
        }

        _occurrences[pair] += state.Second.Number;
    }

    public override ExpressionValue ResultOf(int group) => ExpressionValue.Of(_distinct[group]);

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (!value.IsNullOrMissing)
        {
            Import(new ReducerState(group, value, ExpressionValue.Of(1)));
        }
    }

    /// <summary>Is called when a group gets a value that it did not have.</summary>
    protected virtual void OnDistinctValue(in ReducerState state)
    {
    }

    protected ReducerState StateOf(int pair)
    {
        ExpressionValueReader reader = _pairs[pair].Items;
        return new ReducerState((int)reader.Read().Number, reader.Read(), ExpressionValue.Of(_occurrences[pair]));
    }

    /// <summary>
    /// Calls <paramref name="visit"/> with each distinct value and its number of occurrences, group by group, and within a group in ascending order of value.
    /// </summary>
    protected IEnumerable<WorkYieldPoint> VisitInOrder(Action<ReducerState> visit)
    {
        budget.Take(2L * Unsafe.SizeOf<GroupValueSortKey>() * _pairs.Count);
        var order = new List<GroupValueSortKey>(_pairs.Count);
        while (order.Count < _pairs.Count)
        {
            order.Add(GroupValueSortKey.Of(order.Count, StateOf(order.Count)));
            if (budget.Meter.EndsStep(2))
            {
                yield return default;
            }
        }

        foreach (WorkYieldPoint step in IncrementalSort.Sort(order, Compare, budget.Meter))
        {
            yield return step;
        }

        foreach (GroupValueSortKey sorted in order)
        {
            visit(StateOf(sorted.Pair));
            if (budget.Meter.EndsStep(4))
            {
                yield return default;
            }
        }
    }

    private int Compare(GroupValueSortKey left, GroupValueSortKey right)
    {
        int order = left.Group != right.Group ? left.Group.CompareTo(right.Group)
            : left.Kind != right.Kind ? (int)left.Kind - (int)right.Kind
            : left.Lead.CompareTo(right.Lead);
        if (order != 0)
        {
            return order;
        }

        ExpressionValue first = StateOf(left.Pair).First, second = StateOf(right.Pair).First;
        budget.Meter.AddBytes(256L + Math.Min(first.Length, second.Length));
        return ExpressionValue.Compare(first, second);
    }

    /// <summary>
    /// The sort key of one distinct value in an aggregation group. It caches the number, or the first bytes of a string, so that most comparisons need not
    /// fetch the value.
    /// </summary>
    private readonly record struct GroupValueSortKey(int Pair, int Group, ExpressionValueKind Kind, double Lead)
    {
        public static GroupValueSortKey Of(int pair, in ReducerState state)
        {
            const int ExactBytes = 6;
            ExpressionValue value = state.First;
            double lead = value.Kind == ExpressionValueKind.Number ? value.Number : 0;
            for (int i = 0; value.Kind == ExpressionValueKind.Text && i < ExactBytes; i++)
            {
                lead = (lead * 256) + (i < value.Length ? value.Bytes[i] : 0);
            }

            return new GroupValueSortKey(pair, state.Group, value.Kind, lead);
        }
    }
}
