using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>Many clients connect together, as after a deployment. Each logs in, sets its name and reads. One that fails ends the benchmark.</summary>
internal static class ClientArrivalBenchmark
{
    /// <summary>After the last reply, the servers get this long for the rest of their work.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromMilliseconds(200);

    /// <summary>The time in which the servers notice that the clients have left.</summary>
    private static readonly TimeSpan Departure = TimeSpan.FromSeconds(2);

    public static int Execute(WholeClusterOptions options) => !LoadGenerator.CanRun() ? 0 : ReplicatedServer.WithAll(options, servers =>
    {
        // The load generator takes a missing key for a failure.
        foreach (var server in servers)
        {
            server.Connect(clients: 1, keys: 1).Dispose();
        }

        Console.WriteLine("The servers have just started, and nothing has warmed them up. Each row is one run, in this order.");
        MarkdownTable.Header("clients", "server", "µs of processor time each", "resident KB each", "ms until the last reply");
        foreach (var count in (int[])[options.Arrivals / 10, options.Arrivals])
        {
            foreach (var server in servers)
            {
                Measure(server, count);
                Thread.Sleep(Departure);
            }
        }
    });

    private static void Measure(ReplicatedServer server, int count)
    {
        var greeting = new RequestBatch($"{server.Login};CLIENT SETNAME web;{ThroughputTestCase.Get}", pipeline: 1, keys: 1);
        var (timeBefore, bytesBefore, clock) = (server.ProcessorTime, server.ResidentBytes, Stopwatch.StartNew());
        using var clients = new LoadGenerator(server.Addresses, count);
        clients.Run(greeting, TimeSpan.Zero);
        var elapsed = clock.Elapsed;
        Thread.Sleep(CatchUp);
        MarkdownTable.Row(
            $"{count:N0}", server.Name, MarkdownTable.Number((server.ProcessorTime - timeBefore).TotalMicroseconds / count),
            MarkdownTable.Number((server.ResidentBytes - bytesBefore) / 1024.0 / count), MarkdownTable.Number(elapsed.TotalMilliseconds));
    }
}
