using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Quorum;

/// <summary>
/// Measures the cost of quorum writes: a master with two replicas that replies when a majority has the write, the same master with asynchronous replication,
/// and redis-server with <c>WAIT 1</c> after each write.
/// </summary>
internal static class QuorumWriteCostBenchmark
{
    private const int Keys = 100_000;

    /// <summary>The number of intervals in which each workload is measured, so that one stall does not decide the median.</summary>
    private const int Parts = 5;

    private static readonly (string Name, string Request, int Clients, int Pipeline)[] Rows =
    [
        ("SET, 50 clients, -P 16", ThroughputTestCase.Set, 50, 16), ("GET, 50 clients, -P 16", ThroughputTestCase.Get, 50, 16),
        ("SET, 50 clients, -P 1", ThroughputTestCase.Set, 50, 1),
        ("SET, one client, -P 1", ThroughputTestCase.Set, 1, 1),
    ];

    public static int Execute(QuorumBenchmarkOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 0;
        }

        List<QuorumMeasurement> quorum = [], asynchronous = [], redis = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            quorum.AddRange(MeasureLocal(options));
            asynchronous.AddRange(MeasureLocal(options, "--set", "akkakv.replication.quorum.nodes="));
            if (RedisBenchmark.IsInstalled("redis-server"))
            {
                redis.AddRange(MeasureRedis(options));
            }
        }

        Console.WriteLine($"Requests a second / µs of processor time for one on all three nodes; medians of {options.Rounds * Parts} samples.");
        MarkdownTable.Header("", "quorum of three", "asynchronous", "rate, quorum / asynchronous", "redis-server, WAIT 1 behind each SET");
        for (var row = 0; row < Rows.Length; row++)
        {
            var (with, without) = (Median(quorum, row), Median(asynchronous, row));
            MarkdownTable.Row(Rows[row].Name, Show(with), Show(without), $"{with.Rate / without.Rate:F2}", redis.Count > 0 ? Show(Median(redis, row)) : "–");
        }

        PerformanceGoal.QuorumWrite.Record(Median(quorum, Rows.Length - 1).ProcessorMicroseconds);
        return 0;
    }

    private static List<QuorumMeasurement> MeasureLocal(QuorumBenchmarkOptions options, params string[] sets)
    {
        using var topology = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, sets);
        return Measure(topology.MasterPort(0), options, behindSet: "", () => topology.ProcessorTime("master") + topology.ProcessorTime("replica"));
    }

    private static List<QuorumMeasurement> MeasureRedis(QuorumBenchmarkOptions options)
    {
        using var master = ServerProcess.StartRedis("--repl-diskless-sync-delay", "0");
        using var first = ServerProcess.StartRedis("--replicaof", $"127.0.0.1 {master.Port}");
        using var second = ServerProcess.StartRedis("--replicaof", $"127.0.0.1 {master.Port}");
        return Measure(master.Port, options with { WarmUp = options.WarmUp / 10 }, ";WAIT 1 1000",
            () => master.ProcessorTime + first.ProcessorTime + second.ProcessorTime);
    }

    private static List<QuorumMeasurement> Measure(int port, QuorumBenchmarkOptions options, string behindSet, Func<TimeSpan> processorTime)
    {
        AwaitReplicas(port);
        LoadGenerator.Fill(port, ThroughputTestCase.Set, Keys);

        // Warm up with a single client. That causes the most replica acknowledgements, and leaves .NET a processor for optimising the code that handles them.
        using (var single = new LoadGenerator(port, 1))
        {
            single.Run(new RequestBatch(ThroughputTestCase.Set, 1, Keys), options.WarmUp);
        }

        var figures = new List<QuorumMeasurement>();
        foreach (var (row, (_, request, clients, pipeline)) in Rows.Index())
        {
            using var generator = new LoadGenerator(port, clients);
            var batch = new RequestBatch(request == ThroughputTestCase.Set ? request + behindSet : request, pipeline, Keys);
            generator.Run(batch, options.WarmUp / 10);
            for (var part = 0; part < Parts; part++)
            {
                var before = processorTime();
                var result = generator.Run(batch, TimeSpan.FromSeconds(options.Seconds) / Parts);
                figures.Add(new QuorumMeasurement(row, result.Rate, (processorTime() - before).TotalMicroseconds / result.Requests));
            }
        }

        return figures;
    }

    private static QuorumMeasurement Median(List<QuorumMeasurement> all, int row)
    {
        var parts = all.FindAll(part => part.Row == row);
        return new QuorumMeasurement(
            row, MedianWithConfidenceInterval.Of(parts.Select(part => part.Rate)).Median,
            MedianWithConfidenceInterval.Of(parts.Select(part => part.ProcessorMicroseconds)).Median);
    }

    private static string Show(QuorumMeasurement figures) => $"{figures.Rate:N0} / {MarkdownTable.Number(figures.ProcessorMicroseconds)}";

    private static void AwaitReplicas(int port)
    {
        var waiting = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                using var connection = new RespConnection(port);
                connection.Call("SET", "key", "value");
                if (connection.Call("WAIT", "2", "1000") == ":2")
                {
                    return;
                }
            }
            catch (Exception exception) when (exception is SocketException or IOException or InvalidOperationException)
            {
                if (waiting.Elapsed > TimeSpan.FromSeconds(60))
                {
                    throw new TimeoutException($"Port {port} did not serve with two replicas: {exception.Message}", exception);
                }
            }

            Thread.Sleep(50);
        }
    }

    private sealed record QuorumMeasurement(int Row, double Rate, double ProcessorMicroseconds);
}
