using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>Part of a reducer's state for a group, as sent by one shard. Each reducer defines the meaning of the values.</summary>
internal readonly record struct ReducerState(
    int Group, ExpressionValue First, ExpressionValue Second = default, ExpressionValue Third = default, ExpressionValue Fourth = default);

/// <summary>
/// Computes one REDUCE clause of FT.AGGREGATE for all groups. Its result does not depend on the order of the rows or on how they are split among shards, apart
/// from the rounding of sums.
/// </summary>
/// <param name="column">The column of the property to reduce.</param>
internal abstract class Reducer(int column)
{
    /// <summary>The fixed cost, in bytes, that is charged to the query's work budget for each value on top of the value's length.</summary>
    private const int ValueBytes = 128;

    /// <summary>Whether the reducer processes each item of a list value separately.</summary>
    protected virtual bool TakesItems => false;

    /// <summary>Allocates the reducer's state for one more group.</summary>
    public abstract void AddGroup();

    public void Add(int group, RowExpressionContext evaluation)
    {
        ExpressionValue value = evaluation.Row[column];
        if (value.Kind != ExpressionValueKind.List || !TakesItems)
        {
            TryAdd(group, value, evaluation);
            return;
        }

        for (ExpressionValueReader items = value.Items; !items.IsAtEnd && evaluation.Failure is null;)
        {
            TryAdd(group, items.ReadItem(), evaluation);
        }
    }

    public abstract IEnumerable<ReducerState> Export();

    /// <summary>
    /// Merges a partial aggregate from another reducer's <see cref="Export"/> into this reducer. The imported values have not been validated, and must not be
    /// referenced after the call.
    /// </summary>
    public abstract void Import(in ReducerState state);

    /// <summary>Finishes the reducer's work after the last input row, yielding periodically so that other requests can run.</summary>
    public virtual IEnumerable<WorkYieldPoint> Finish() => [];

    public abstract ExpressionValue ResultOf(int group);

    /// <summary>
    /// The number of bytes that the reducer reads from a row in addition to the value being aggregated. They are charged to the query's work budget.
    /// </summary>
    protected virtual int ExtraBytesRead(ExpressionValue[] row) => 0;

    protected abstract void Add(int group, in ExpressionValue value, ExpressionValue[] row);

    private void TryAdd(int group, in ExpressionValue value, RowExpressionContext evaluation)
    {
        if (evaluation.TrySpend((long)ValueBytes + value.Length + ExtraBytesRead(evaluation.Row)))
        {
            Add(group, value, evaluation.Row);
        }
    }
}
