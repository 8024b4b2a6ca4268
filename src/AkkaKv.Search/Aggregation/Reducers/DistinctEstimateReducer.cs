using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// The COUNT_DISTINCTISH reducer. It estimates the count from the lowest hashes: the more distinct values there are, the closer to zero those lie. The standard
/// error is about 3 %.
/// </summary>
internal sealed class DistinctEstimateReducer(int column, AggregationBudget budget) : LowestHashReducer(column, Size, budget)
{
    /// <summary>How many of the lowest hashes COUNT_DISTINCTISH keeps per group of rows. With fewer distinct values than this, the count is exact.</summary>
    public const int Size = 1024;

    public override ExpressionValue ResultOf(int group)
    {
        List<(double Hash, ExpressionValue Item)> sample = SampleOf(group);
        return ExpressionValue.Of(sample.Count < Size ? sample.Count : Math.Max(Size, Math.Round((Size - 1) / sample[^1].Hash)));
    }

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (!value.IsNullOrMissing)
        {
            Import(new ReducerState(group, HashOf(value)));
        }
    }
}
