using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>Tracks how much memory one FT.AGGREGATE query uses, and how much work it has done since it last yielded to other requests.</summary>
internal sealed class AggregationBudget(long bytesMax, SharedQueryMemoryBudget.QueryMemoryReservation share)
{
    /// <summary>The bytes charged to an aggregation for each array on top of its content, including the references to the array.</summary>
    public const int ArrayOverheadBytes = 48;

    public QueryYieldCounter Meter { get; } = new();

    public long Bytes { get; private set; }

    /// <summary>Charges memory to the query's budget before the memory is allocated.</summary>
    public void Take(long bytes)
    {
        AggregateLimits.CheckQueryBytes(Bytes + bytes, bytesMax);
        share.Add(bytes);
        Bytes += bytes;
    }

    /// <summary>Creates a scratch buffer whose arrays are charged. Each of thousands of reducers can have one.</summary>
    public ExpressionValueWriter NewWriter() => new(Take);

    public void Release(long bytes)
    {
        share.Add(-bytes);
        Bytes -= bytes;
    }
}
