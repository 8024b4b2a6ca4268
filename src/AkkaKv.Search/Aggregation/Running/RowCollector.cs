using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>The runtime form of a stage's end. It collects rows, or the same stage's results from each shard, and then feeds rows to the next stage.</summary>
internal abstract class RowCollector
{
    /// <summary>The number of results before any LIMIT.</summary>
    public abstract long Total { get; }

    /// <summary>The number of rows that it gives, after <see cref="Finish"/>.</summary>
    public abstract int Count { get; }

    /// <summary>Counts a row. If this returns true, <see cref="Add"/> must follow, with the late loads done.</summary>
    public virtual bool Offer(Value[] row) => true;

    /// <summary>Takes the current row. Its bytes are overwritten afterwards.</summary>
    public abstract void Add(RowEvaluation evaluation);

    /// <summary>Writes all that it has collected, as records.</summary>
    public abstract IEnumerable<WorkStep> Export(RecordWriter part);

    /// <summary>Reads one record of a part.</summary>
    public abstract void Import(ref ValueReader record, bool isFirstOfPart);

    public abstract IEnumerable<WorkStep> Finish();

    /// <summary>Puts one of its rows into the first columns of <paramref name="row"/>.</summary>
    public abstract void Read(int position, Value[] row);
}
