using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// The QUANTILE reducer: the smallest of a group's numbers such that the given fraction of them is at or below it. The result is exact, whereas Redis estimates
/// it.
/// </summary>
internal sealed class QuantileReducer(int column, double share, AggregationBudget budget) : DistinctReducer(column, budget)
{
    private readonly ChunkedList<(double Count, double Passed, double Result)> _groups = new(budget);

    protected override bool TakesItems => true;

    public override void AddGroup()
    {
        base.AddGroup();
        _groups.Add((0, 0, double.NaN));
    }

    public override void Import(in ReducerState state)
    {
        base.Import(state);
        _groups[state.Group].Count += state.Second.Number;
    }

    public override IEnumerable<WorkYieldPoint> Finish() => VisitInOrder(state =>
    {
        ref (double Count, double Passed, double Result) group = ref _groups[state.Group];
        if (group.Passed == 0 || group.Passed / group.Count < share)
        {
            group.Result = state.First.Number;
        }

        group.Passed += state.Second.Number;
    });

    public override ExpressionValue ResultOf(int group) => ExpressionValue.Of(_groups[group].Result);

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (value.TryGetNumber(out double number) && !double.IsNaN(number))
        {
            base.Add(group, ExpressionValue.Of(number), row);
        }
    }
}
