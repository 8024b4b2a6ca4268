using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// The FIRST_VALUE reducer of FT.AGGREGATE. Without BY, or among rows that tie, it takes the row with the lowest rank (KNN distance or earlier sort position),
/// and then the lowest key.
/// </summary>
internal sealed class FirstValueReducer(int column, SortColumn? by, AggregationBudget budget) : Reducer(column)
{
    // For each group, the best FIRST_VALUE candidate row so far, encoded as its sort value, rank, document key and the value to return.
    private readonly ChunkedList<byte[]?> _firsts = new(budget);
    private readonly ExpressionValueWriter _encoded = budget.NewWriter();

    public override void AddGroup() => _firsts.Add(null);

    public override IEnumerable<ReducerState> Export() => Enumerable.Range(0, _firsts.Count).Select(StateOf);

    public override void Import(in ReducerState state)
    {
        // Ignore a shard's partial FIRST_VALUE result that has no rank value: that shard had no candidate row for the group.
        if (state.Second.Kind == ExpressionValueKind.Missing || (_firsts[state.Group] is not null && Compare(state, StateOf(state.Group)) >= 0))
        {
            return;
        }

        ref byte[]? first = ref _firsts[state.Group];
        long size = (long)state.First.Length + state.Third.Length + state.Fourth.Length;
        AggregateLimits.CheckRowBytes(size);
        budget.Meter.AddBytes(2 * size);
        _encoded.Reset();
        _encoded.Encode([state.First, state.Second, state.Third, state.Fourth]);
        budget.Take(_encoded.Pending.Length - (first?.Length ?? -AggregationBudget.ArrayOverheadBytes));
        first = _encoded.Pending.ToArray();
    }

    public override ExpressionValue ResultOf(int group) =>
        StateOf(group).Fourth is { Kind: not ExpressionValueKind.Missing } value ? value : ExpressionValue.Null;

    protected override int ExtraBytesRead(ExpressionValue[] row) => row[AggregationPipeline.KeyColumn].Length + (by is { } key ? row[key.Column].Length : 0);

    protected override void Add(int group, in ExpressionValue value, ExpressionValue[] row)
    {
        if (by is null || value.Kind != ExpressionValueKind.Missing)
        {
            Import(new ReducerState(
                group, by is { } key ? row[key.Column] : default, row[AggregationPipeline.RankColumn], row[AggregationPipeline.KeyColumn], value));
        }
    }

    private ReducerState StateOf(int group)
    {
        if (_firsts[group] is not { } first)
        {
            return new ReducerState(group, default);
        }

        var reader = new ExpressionValueReader(first);
        return new ReducerState(group, reader.Read(), reader.Read(), reader.Read(), reader.Read());
    }

    /// <summary>Compares two rows for FIRST_VALUE. A row without a sort value comes last, in both ascending and descending order.</summary>
    private int Compare(in ReducerState left, in ReducerState right)
    {
        int order = left.First.IsNullOrMissing || right.First.IsNullOrMissing
            ? left.First.IsNullOrMissing.CompareTo(right.First.IsNullOrMissing)
            : ExpressionValue.Compare(left.First, right.First) * (by is { IsDescending: true } ? -1 : 1);
        order = order != 0 ? order : ExpressionValue.Compare(left.Second, right.Second);
        return order != 0 ? order : ResultKeyTieBreaker.Compare(left.Third.Bytes, right.Third.Bytes);
    }
}
