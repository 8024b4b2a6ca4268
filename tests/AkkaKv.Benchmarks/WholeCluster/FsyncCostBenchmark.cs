using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The rate of writes with <c>appendfsync always</c>, beside that with the default. The disk decides most of it.</summary>
internal static class FsyncCostBenchmark
{
    private const int Keys = 10_000;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    public static int Execute(WholeClusterOptions options) => !LoadGenerator.CanRun() ? 0 : ReplicatedServer.WithAll(options, servers =>
    {
        Console.WriteLine($"Medians of {options.Rounds} turns; in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("clients", "server", "SETs a second with `everysec`", "with `always`", "ratio");
        var batch = new RequestBatch(ThroughputTestCase.Set, pipeline: 1, Keys);
        foreach (var clients in (int[])[48, 1])
        {
            var generators = servers.ToDictionary(server => server, server => server.Connect(clients, Keys));
            ReplicatedServer.TakeTurns(servers, 1, server => MeasureRate(server, "everysec", options.WarmUp));
            var turns = ReplicatedServer.TakeTurns(
                servers, options.Rounds, server => (Always: MeasureRate(server, "always", Turn), EverySecond: MeasureRate(server, "everysec", Turn)));
            foreach (var (server, own) in servers.Zip(turns))
            {
                MarkdownTable.Row(
                    $"{clients}", server.Name, MarkdownTable.Median(own.Select(turn => turn.EverySecond)),
                    MarkdownTable.Median(own.Select(turn => turn.Always)),
                    $"{MedianWithConfidenceInterval.Of(own.Select(turn => turn.Always / turn.EverySecond))}");
                generators[server].Dispose();
            }

            double MeasureRate(ReplicatedServer server, string policy, TimeSpan time)
            {
                using var connection = new RespConnection(server.Port);
                connection.Call(server.Login);
                connection.Call($"CONFIG SET appendfsync {policy}");
                var clock = Stopwatch.StartNew();
                return generators[server].Run(batch, time).Requests / clock.Elapsed.TotalSeconds;
            }
        }
    });
}
