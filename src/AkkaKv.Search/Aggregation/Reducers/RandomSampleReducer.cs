using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// The RANDOM_SAMPLE reducer of FT.AGGREGATE, which keeps the values with the lowest hashes. Each value is hashed together with its row's key, so its chance of
/// being sampled is proportional to the number of rows that have it.
/// </summary>
internal sealed class RandomSampleReducer(int column, int size, AggregationBudget budget) : LowestHashReducer(column, size, budget)
{
    private readonly ExpressionValueWriter _items = budget.NewWriter();

    protected override bool TakesItems => true;

    /// <summary>Returns the values that RANDOM_SAMPLE has picked for a group of rows. The result is valid until the next call.</summary>
    public override ExpressionValue ResultOf(int group)
    {
        _items.Reset();
        long size = SampleOf(group).Sum(static entry => (long)ExpressionValueWriter.SizeOf(entry.Item));
        AggregateLimits.CheckRowBytes(size);
        _items.Reserve((int)size);
        foreach ((_, ExpressionValue item) in SampleOf(group))
        {
            _items.Encode(item);
        }

        Budget.Meter.AddBytes(4L * _items.Pending.Length);
        return _items.Finish().AsList(SampleOf(group).Count);
    }

    protected override int ExtraBytesRead(ExpressionValue[] row) => row[AggregationPipeline.KeyColumn].Length;

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (value.Kind != ExpressionValueKind.Missing)
        {
            Import(new ReducerState(group, HashOf(row[AggregationPipeline.KeyColumn], value), value));
        }
    }
}
