using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>Part of a reducer's state for a group, as sent by one shard. Each reducer defines the meaning of the values.</summary>
internal readonly record struct ReducerState(int Group, Value First, Value Second = default, Value Third = default, Value Fourth = default);

/// <summary>
/// One REDUCE, for all groups. Its result does not depend on the order of the rows or on how they are split among shards, apart from the rounding of sums.
/// </summary>
/// <param name="column">The property that it reduces.</param>
internal abstract class Reducer(int column)
{
    /// <summary>The fixed cost of processing one value, in addition to its bytes.</summary>
    private const int ValueBytes = 128;

    /// <summary>Whether a list counts as its items.</summary>
    protected virtual bool TakesItems => false;

    /// <summary>Makes room for the group with the next number.</summary>
    public abstract void AddGroup();

    public void Add(int group, RowEvaluation evaluation)
    {
        Value value = evaluation.Row[column];
        if (value.Kind != ValueKind.List || !TakesItems)
        {
            TryAdd(group, value, evaluation);
            return;
        }

        for (ValueReader items = value.Items; !items.IsAtEnd && evaluation.Failure is null;)
        {
            TryAdd(group, items.ReadItem(), evaluation);
        }
    }

    public abstract IEnumerable<ReducerState> Export();

    /// <summary>Adds a state from <see cref="Export"/>. Its values may be anything, and stay valid only during the call.</summary>
    public abstract void Import(in ReducerState state);

    /// <summary>Long work after the last row.</summary>
    public virtual IEnumerable<WorkStep> Finish() => [];

    public abstract Value ResultOf(int group);

    /// <summary>The bytes that it reads of a row beside the value.</summary>
    protected virtual int BytesBeside(Value[] row) => 0;

    protected abstract void Add(int group, in Value value, Value[] row);

    private void TryAdd(int group, in Value value, RowEvaluation evaluation)
    {
        if (evaluation.TrySpend((long)ValueBytes + value.Length + BytesBeside(evaluation.Row)))
        {
            Add(group, value, evaluation.Row);
        }
    }
}
