using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>The TOLIST reducer of FT.AGGREGATE, which returns each group's distinct values in ascending order.</summary>
internal sealed class ToListReducer(int column, AggregationBudget budget) : DistinctReducer(column, budget)
{
    private readonly ChunkedList<ExpressionValue> _lists = new(budget);
    private readonly ExpressionValueWriter _items = new();

    protected override bool TakesItems => true;

    public override void AddGroup()
    {
        base.AddGroup();
        _lists.Add(ExpressionValue.Of([]).AsList(0));
    }

    public override IEnumerable<WorkYieldPoint> Finish()
    {
        int count = 0;
        return VisitInOrder(state =>
        {
            int size = ExpressionValueWriter.SizeOf(state.First);
            AggregateLimits.CheckRowBytes((long)_items.Pending.Length + size);

            // The output buffer grows by doubling, so it may use up to twice as much memory as its content.
            Budget.Take(2L * size);
            Budget.Meter.AddBytes(size);
            _items.Encode(state.First);
            if (++count == base.ResultOf(state.Group).Number)
            {
                (_lists[state.Group], count) = (_items.Finish().AsList(count), 0);
            }
        });
    }

    public override ExpressionValue ResultOf(int group) => _lists[group];
}
