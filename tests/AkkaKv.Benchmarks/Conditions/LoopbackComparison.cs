using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Compares two builds' clusters on loopback. They take many short turns, so that the machine's changes of speed affect both.</summary>
/// <remarks>Each round has new clusters, because two processes of one build differ too: the runtime compiles each by its own profile.</remarks>
internal sealed class LoopbackComparison(ConditionBenchmarkOptions options)
{
    private const int TurnsPerRound = 15;
    private const int Keys = 100_000;

    /// <summary>
    /// Many times the latency of a pipeline, so that a turn measures the steady rate. It is out of step with the heartbeats, which would otherwise always fall
    /// into the same build's turn.
    /// </summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(170);

    private static readonly (string Request, int Clients, int Pipeline)[] Loads =
        [("SET key:# xxx", 50, 16), ("SET key:# xxx", 50, 1), ("SET key:# xxx", 1, 1), ("GET key:#", 50, 16), ("GET key:#", 50, 1)];

    public void Execute()
    {
        if (!options.Has("loopback") || options.Before.Length == 0)
        {
            return;
        }

        foreach (var row in Enumerable.Range(0, options.Rounds).SelectMany(_ => MeasureRound()).GroupBy(turn => (turn.Load, turn.Server)))
        {
            MarkdownTable.Row($"{row.Key.Load} with a quorum (control: the other build)", row.Key.Server,
                $"{row.Average(turn => turn.Before.Rate):N0} a second", $"{row.Average(turn => turn.Ours.Rate):N0} a second",
                $"{MedianWithConfidenceInterval.Of(row.Select(turn => turn.Ours.Rate / turn.Before.Rate))} times; data nodes' processor time "
                + $"{row.Sum(turn => turn.Ours.Microseconds) / row.Sum(turn => turn.Before.Microseconds):F2} times");
        }
    }

    private List<TurnRates> MeasureRound()
    {
        using var ours = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort);
        using var before = new LocalClusterProcesses(options.Before, options.BasePort + LocalClusterProcesses.ShardOffset);
        return [.. Measure("AkkaKv", ours, before, one => one.MasterPort(0)), .. Measure("AkkaKv, router", ours, before, one => one.RouterPort)];
    }

    private IEnumerable<TurnRates> Measure(
        string server, LocalClusterProcesses ourCluster, LocalClusterProcesses clusterBefore, Func<LocalClusterProcesses, int> portOf)
    {
        var (port, portBefore) = (portOf(ourCluster), portOf(clusterBefore));
        foreach (var one in (int[])[port, portBefore])
        {
            Polling.UntilAccepted(one, "SET ready 1");
            LoadGenerator.Fill(one, "SET key:# xxx", Keys);
        }

        var warmUp = TimeSpan.FromMilliseconds(options.Size(10_000));
        foreach (var (request, clients, pipeline) in Loads)
        {
            var batch = new RequestBatch(request, pipeline, Keys);
            using LoadGenerator ours = new(port, clients), before = new(portBefore, clients);
            ours.Run(batch, warmUp);
            before.Run(batch, warmUp);
            warmUp = TimeSpan.FromMilliseconds(options.Size(1_000));
            for (var turn = 0; turn < TurnsPerRound; turn++)
            {
                yield return new TurnRates(
                    $"{request[..3]} -c {clients} -P {pipeline}", server, TakeTurn(clusterBefore, before, batch), TakeTurn(ourCluster, ours, batch));
            }
        }
    }

    private static TurnResult TakeTurn(LocalClusterProcesses cluster, LoadGenerator load, RequestBatch batch)
    {
        var timeBefore = DataNodeTime();
        var result = load.Run(batch, Turn);
        return new TurnResult(result.Rate, (DataNodeTime() - timeBefore).TotalMicroseconds / result.Requests);

        TimeSpan DataNodeTime() => cluster.ProcessorTime("master") + cluster.ProcessorTime("replica");
    }

    /// <summary>Requests a second, and the processor time of the three data nodes for one request.</summary>
    private sealed record TurnResult(double Rate, double Microseconds);

    private sealed record TurnRates(string Load, string Server, TurnResult Before, TurnResult Ours);
}
