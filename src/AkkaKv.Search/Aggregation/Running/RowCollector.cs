using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Executes the sort or grouping that ends a pipeline stage. It collects rows, or each shard's results for that stage, and then passes rows to the next stage.
/// </summary>
internal abstract class RowCollector
{
    /// <summary>The number of results before any LIMIT.</summary>
    public abstract long Total { get; }

    /// <summary>The number of rows that the collector outputs, after <see cref="Finish"/>.</summary>
    public abstract int Count { get; }

    /// <summary>
    /// Counts a row towards the total, and returns whether the row is to be kept. If so, the caller must load the fields that only kept rows need, and then
    /// call <see cref="Add"/>.
    /// </summary>
    public virtual bool Offer(ExpressionValue[] row) => true;

    /// <summary>Adds the current aggregation row to the collector. The row's bytes are overwritten after the call, so anything kept must be copied.</summary>
    public abstract void Add(RowExpressionContext evaluation);

    /// <summary>Writes the collected rows or groups as the records of a shard's partial result.</summary>
    public abstract IEnumerable<WorkYieldPoint> Export(PartialAggregateWriter part);

    /// <summary>Merges one row or group from a shard's partial aggregation result into this collector.</summary>
    public abstract void Import(ref ExpressionValueReader record, bool isFirstOfPart);

    public abstract IEnumerable<WorkYieldPoint> Finish();

    /// <summary>Copies the output row at a position into the first columns of <paramref name="row"/>.</summary>
    public abstract void Read(int position, ExpressionValue[] row);
}
