using AkkaKv.Node.Health;
using AkkaKv.Node.Operations;

namespace AkkaKv.Server.Page;

/// <summary>The cluster's totals at one time, and this process's latency percentiles since the sample before. Null is unknown.</summary>
internal sealed record LoadSample(long TimeMs, long? RequestsPerSecond, long? MemoryBytes, double? P50Us, double? P99Us, double? P999Us);

/// <summary>The reply of <c>/history</c>, oldest first.</summary>
/// <param name="IntervalMs">The usual time between two samples.</param>
/// <param name="IsRouterLatency">Whether the latencies are those that the router's clients see, and not the run times of a data node's commands.</param>
/// <param name="Samples">The figures.</param>
/// <param name="Moves">The slot moves that were completed.</param>
internal sealed record LoadHistoryDocument(long IntervalMs, bool IsRouterLatency, LoadSample[] Samples, CompletedMove[] Moves);

/// <summary>The last hour of a cluster's load and slot moves, in memory. Safe from any thread.</summary>
/// <remarks>
/// A sample is taken every 10 s. A failover is marked where it began, and a slot move where it ended; a move is missed if its source stops before the next
/// sample.
/// </remarks>
internal sealed class LoadHistory
{
    /// <summary>The time between two samples.</summary>
    public const long IntervalMs = 10_000;

    private const long SpanMs = 3_600_000;
    private const int MovesMax = 500;
    private const double NanosecondsPerMicrosecond = 1000;

    private volatile LoadHistoryDocument _document = new(IntervalMs, false, [], []);
    private IReadOnlyList<long> _latencies = [];

    /// <summary>The history so far.</summary>
    public LoadHistoryDocument Read() => _document;

    /// <summary>Adds a sample. Only one thread at a time may call this.</summary>
    public void Add(ClusterStatus status, NodeReport own)
    {
        // A data node's figures must not stand in for those of a router in the same process that is silent for a moment.
        bool isRouter = own.Router is not null || _document.IsRouterLatency;
        IReadOnlyList<long> latencies = (isRouter ? own.Router?.Statistics.Latencies : own.Data?.Latencies) ?? [];
        long[] added = latencies.Count == _latencies.Count ? [.. latencies.Zip(_latencies, (now, before) => now - before)] : [];
        _latencies = [.. latencies];

        long firstBoundNs = isRouter ? RouterStatistics.BoundNanoseconds(0) : 1;
        var sample = new LoadSample(
            status.TimeMs, status.Totals.RequestsPerSecond, status.Totals.MemoryBytes,
            Percentile(added, firstBoundNs, 0.5), Percentile(added, firstBoundNs, 0.99), Percentile(added, firstBoundNs, 0.999));

        // Samples from the future are left over from before the clock was set back.
        long startMs = sample.TimeMs - SpanMs;
        _document = new(
            IntervalMs, isRouter, [.. _document.Samples.Where(old => old.TimeMs > startMs && old.TimeMs < sample.TimeMs), sample],
            [.. _document.Moves.Union(status.CompletedMoves).Where(move => move.TimeMs > startMs).OrderBy(move => move.TimeMs).TakeLast(MovesMax)]);
    }

    /// <summary>
    /// Interpolates a percentile in microseconds, in a histogram whose bounds double. It is null without requests, and if the counters were reset.
    /// </summary>
    private static double? Percentile(long[] counts, long firstBoundNs, double share)
    {
        double rank = counts.Any(count => count < 0) ? 0 : share * counts.Sum();
        for (int i = 0; i < counts.Length && rank > 0; rank -= counts[i++])
        {
            if (rank <= counts[i])
            {
                double upper = firstBoundNs << i;
                double lower = i == 0 ? 0 : upper / 2;
                return Math.Round((lower + ((upper - lower) * rank / counts[i])) / NanosecondsPerMicrosecond, 2);
            }
        }

        return null;
    }
}
