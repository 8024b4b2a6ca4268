using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The processor time that all processes of a cluster spend on a request, beside that of a peer with two replicas.</summary>
internal static class ClusterCostBenchmark
{
    private const int Clients = 50;
    private const int Keys = 100_000;
    private const int PoolSize = 30;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(500);

    /// <summary>After a turn, the peers' replicas get this long to do their part of it.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromMilliseconds(30);

    public static int Execute(WholeClusterOptions options) => !LoadGenerator.CanRun() ? 0 : ReplicatedServer.WithAll(options, servers =>
    {
        Console.WriteLine(
            $"{Clients} clients, {Keys:N0} keys. Medians of {options.Rounds} turns; in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("", "server", "µs of processor time", $"over {servers[0].Name}", "requests/s");
        var generators = servers.ToDictionary(server => server, server => server.Connect(Clients, Keys));
        foreach (var pipeline in (int[])[1, 16])
        {
            foreach (var request in (string[])[ThroughputTestCase.Get, ThroughputTestCase.Set])
            {
                var batch = new RequestBatch(request, pipeline, Keys);
                Measure(options, servers, $"{request.Split(' ')[0]} -P {pipeline}", (server, time) => generators[server].Run(batch, time).Requests);
            }
        }

        // No client leaves before the end, because a router would give its link to the master to the next one.
        List<RespConnection> open = [];
        Measure(options, servers, "connect, AUTH, EXISTS, stay open", (server, _) => OpenPool(server, open));
        open.ForEach(connection => connection.Dispose());
        Array.ForEach([.. generators.Values], generator => generator.Dispose());
    });

    private static long OpenPool(ReplicatedServer server, List<RespConnection> open)
    {
        for (var number = 0; number < PoolSize; number++)
        {
            var connection = new RespConnection(server.Addresses[number % server.Addresses.Length]);
            open.Add(connection);
            connection.Call(server.Login);
            connection.Call("EXISTS key");
        }

        return PoolSize;
    }

    /// <summary>Prints a row for each server. The load runs for a given time, and returns the number of its requests.</summary>
    private static void Measure(WholeClusterOptions options, IReadOnlyList<ReplicatedServer> servers, string name, Func<ReplicatedServer, TimeSpan, long> load)
    {
        var clusters = servers.TakeLast(options.Clusters.Length);
        ReplicatedServer.TakeTurns(servers, 1, server => load(server, clusters.Contains(server) ? options.WarmUp : Turn));
        var turns = ReplicatedServer.TakeTurns(servers, options.Rounds, server =>
        {
            var (before, clock) = (server.ProcessorTime, Stopwatch.StartNew());
            var requests = load(server, Turn);
            var rate = requests / clock.Elapsed.TotalSeconds;
            Thread.Sleep(CatchUp);
            return (Microseconds: (server.ProcessorTime - before).TotalMicroseconds / requests, Rate: rate);
        });
        foreach (var (server, own) in servers.Zip(turns))
        {
            var ratio = MedianWithConfidenceInterval.Of(own.Zip(turns[0], (ours, theirs) => ours.Microseconds / theirs.Microseconds));
            MarkdownTable.Row(name, server.Name, MarkdownTable.Median(own.Select(turn => turn.Microseconds)), $"{ratio}",
                MarkdownTable.Median(own.Select(turn => turn.Rate)));
        }
    }
}
