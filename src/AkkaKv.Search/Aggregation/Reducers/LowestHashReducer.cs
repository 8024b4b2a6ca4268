using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Values;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>
/// An aggregation reducer that samples each GROUPBY group by keeping the items with the lowest hashes. The sample is uniform and the same on every node, and
/// the samples of several shards can be merged. Each exported partial result is a hash and its item.
/// </summary>
internal abstract class LowestHashReducer(int column, int size, AggregationBudget budget) : Reducer(column)
{
    private static readonly Comparer<(double Hash, ExpressionValue Item)> ByHash = Comparer<(double Hash, ExpressionValue Item)>.Create(
        (a, b) => a.Hash.CompareTo(b.Hash));

    private readonly ChunkedList<List<(double Hash, ExpressionValue Item)>> _samples = new(budget);
    private readonly ExpressionValueWriter _hashed = budget.NewWriter();

    protected AggregationBudget Budget => budget;

    public override void AddGroup()
    {
        budget.Take(AggregationBudget.ArrayOverheadBytes);
        _samples.Add([]);
    }

    // Exports the sampled items of each GROUPBY group as partial results. An empty group yields a placeholder, so that the caller can still yield to other
    // requests during a long run of empty groups.
    public override IEnumerable<ReducerState> Export() => Enumerable.Range(0, _samples.Count).SelectMany(group =>
        _samples[group].Select(entry => new ReducerState(group, ExpressionValue.Of(entry.Hash), entry.Item)).DefaultIfEmpty(new ReducerState(group, default)));

    public override void Import(in ReducerState state)
    {
        List<(double Hash, ExpressionValue Item)> sample = _samples[state.Group];
        if (state.First.Kind != ExpressionValueKind.Number || (sample.Count == size && (size == 0 || state.First.Number >= sample[^1].Hash)))
        {
            return;
        }

        int position = ~sample.BinarySearch((state.First.Number, default), ByHash);
        if (position < 0)
        {
            return;
        }

        budget.Take(BytesOf(state.Second));
        budget.Meter.Add(sample.Count - position);
        sample.Insert(position, (state.First.Number, state.Second.Copy()));
        if (sample.Count > size)
        {
            budget.Release(BytesOf(sample[^1].Item));
            sample.RemoveAt(size);
        }
    }

    /// <summary>Returns the sampled items of one GROUPBY group with their hashes, in ascending order of hash.</summary>
    protected List<(double Hash, ExpressionValue Item)> SampleOf(int group) => _samples[group];

    /// <summary>Hashes the given values together into one number in the range [0, 1).</summary>
    protected ExpressionValue HashOf(params ReadOnlySpan<ExpressionValue> values)
    {
        const int Bits = 53;
        _hashed.Reset();
        _hashed.Encode(values);
        return ExpressionValue.Of((MurmurHash.Of64(_hashed.Pending, seed: 0) >> (64 - Bits)) / (double)(1L << Bits));
    }

    // Charge twice each entry's size to the memory budget, because a list's capacity may be up to twice its length.
    private static long BytesOf(in ExpressionValue item) =>
        (2 * Unsafe.SizeOf<(double, ExpressionValue)>())
            + (item.Kind >= ExpressionValueKind.Text ? AggregationBudget.ArrayOverheadBytes + (long)item.Length : 0);
}
