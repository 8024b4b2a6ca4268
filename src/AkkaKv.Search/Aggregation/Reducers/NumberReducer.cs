using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>The statistics that FT.AGGREGATE can compute by keeping only a few numbers per group.</summary>
internal enum NumericStatistic
{
    Count,
    Sum,
    Average,
    Minimum,
    Maximum,
    StandardDeviation,
}

/// <summary>
/// The COUNT, SUM, AVG, MIN, MAX and STDDEV reducers of FT.AGGREGATE. A row's value is added by the same code that merges the shards' partial results.
/// Non-numeric values are skipped.
/// </summary>
internal sealed class NumberReducer(NumericStatistic statistic, int column, AggregationBudget budget) : Reducer(column)
{
    // The running totals for each result group. Level is the sum, minimum, maximum or mean, depending on the statistic. Squares is the sum of
    // squared differences from the mean.
    private readonly ChunkedList<(double Count, double Level, double Squares)> _states = new(budget);

    protected override bool TakesItems => statistic == NumericStatistic.StandardDeviation;

    public override void AddGroup() => _states.Add(
        (0, statistic switch { NumericStatistic.Minimum => double.PositiveInfinity, NumericStatistic.Maximum => double.NegativeInfinity, _ => 0 }, 0));

    public override IEnumerable<ReducerState> Export() => Enumerable.Range(0, _states.Count).Select(group =>
        new ReducerState(
            group, ExpressionValue.Of(_states[group].Count), ExpressionValue.Of(_states[group].Level), ExpressionValue.Of(_states[group].Squares)));

    public override void Import(in ReducerState state) => Merge(state.Group, state.First.Number, state.Second.Number, state.Third.Number);

    public override ExpressionValue ResultOf(int group)
    {
        (double count, double level, double squares) = _states[group];
        return ExpressionValue.Of(statistic switch
        {
            NumericStatistic.Count => count,
            NumericStatistic.Sum or NumericStatistic.Average when count == 0 => double.NaN,
            NumericStatistic.Average => level / count,
            NumericStatistic.StandardDeviation => count > 1 ? Math.Sqrt(squares / (count - 1)) : 0,
            _ => level,
        });
    }

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (statistic == NumericStatistic.Count)
        {
            _states[group].Count++;
        }
        else if (value.TryGetNumber(out double number))
        {
            Merge(group, 1, number, 0);
        }
    }

    private void Merge(int group, double count, double level, double squares)
    {
        if (count == 0)
        {
            return;
        }

        ref (double Count, double Level, double Squares) state = ref _states[group];
        switch (statistic)
        {
            case NumericStatistic.Minimum:
                state.Level = double.MinNumber(state.Level, level);
                break;
            case NumericStatistic.Maximum:
                state.Level = double.MaxNumber(state.Level, level);
                break;
            case NumericStatistic.StandardDeviation:
                // Merge the variances with Chan's formula, which avoids the loss of precision of a plain sum of squares.
                double difference = level - state.Level, share = count / (state.Count + count);
                state.Squares += squares + (state.Count * share * difference * difference);
                state.Level += difference * share;
                break;
            default:
                state.Level += level;
                break;
        }

        state.Count += count;
    }
}
