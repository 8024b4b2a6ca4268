using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>Counts the memory that one aggregation holds, and the work since its last yield.</summary>
internal sealed class AggregationBudget(long bytesMax, SharedQueryMemoryBudget.QueryMemoryReservation share)
{
    /// <summary>The overhead of an array beyond its content, including references to it.</summary>
    public const int ArrayOverheadBytes = 48;

    public QueryWorkMeter Meter { get; } = new();

    public long Bytes { get; private set; }

    /// <summary>Charges memory to the query's budget before the memory is allocated.</summary>
    public void Take(long bytes)
    {
        AggregateLimits.CheckQueryBytes(Bytes + bytes, bytesMax);
        share.Add(bytes);
        Bytes += bytes;
    }

    public void Release(long bytes)
    {
        share.Add(-bytes);
        Bytes -= bytes;
    }
}
