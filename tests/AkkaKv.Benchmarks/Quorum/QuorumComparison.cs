using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Quorum;

/// <summary>What it costs that no acknowledged write is lost: a master with two replicas that answers when a majority has the write, the same one without that, and redis-server with <c>WAIT 1</c> behind each write.</summary>
internal static class QuorumComparison
{
    /// <summary>.NET compiles code finally while it runs, for which clients that take all processors leave little time.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(8);

    private static readonly (string Name, BatchLoad Load, int Clients, int Pipeline)[] Rows =
    [
        ("SET, 50 clients, -P 16", BatchLoad.Set, 50, 16), ("GET, 50 clients, -P 16", BatchLoad.Get, 50, 16), ("SET, 50 clients, -P 1", BatchLoad.Set, 50, 1), ("SET, one client, -P 1", BatchLoad.Set, 1, 1),
    ];

    public static int Execute(QuorumOptions options)
    {
        var time = TimeSpan.FromSeconds(options.Seconds);
        var (quorum, alone, redis) = (new double[Rows.Length, options.Rounds], new double[Rows.Length, options.Rounds], new double[Rows.Length, options.Rounds]);
        var hasRedis = RedisBenchmark.IsInstalled("redis-server");
        for (var round = 0; round < options.Rounds; round++)
        {
            MeasureLocal(options, [], (row, rate) => quorum[row, round] = rate);
            MeasureLocal(options, ["--set", "akkakv.replication.quorum.nodes="], (row, rate) => alone[row, round] = rate);
            if (!hasRedis)
                continue;
            using var master = ServerProcess.StartRedis("--repl-diskless-sync-delay", "0");
            using var first = ServerProcess.StartRedis("--replicaof", $"127.0.0.1 {master.Port}");
            using var second = ServerProcess.StartRedis("--replicaof", $"127.0.0.1 {master.Port}");
            Measure(master.Port, waits: true, (row, rate) => redis[row, round] = rate);
        }

        Console.WriteLine($"Requests a second, medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors, which all servers and clients share.");
        Console.WriteLine();
        Console.WriteLine("| | quorum of three | asynchronous | quorum / asynchronous | redis-server, WAIT 1 behind each SET |");
        Console.WriteLine("|---|---|---|---|---|");
        for (var row = 0; row < Rows.Length; row++)
        {
            var (ours, without) = (Median(quorum, row), Median(alone, row));
            Console.WriteLine($"| {Rows[row].Name} | {ours:N0} | {without:N0} | {ours / without:F2} | {(hasRedis ? $"{Median(redis, row):N0}" : "–")} |");
        }

        return 0;

        void MeasureLocal(QuorumOptions options, string[] sets, Action<int, double> add)
        {
            using var topology = new LocalProcesses(options.AkkaKvProgram, options.BasePort, sets);
            Measure(topology.MasterPort(0), waits: false, add);
        }

        void Measure(int port, bool waits, Action<int, double> add)
        {
            AwaitReplicas(port);
            BatchLoad.Fill(port);
            BatchLoad.Set.Run(port, 50, 16, WarmUp);
            BatchLoad.Get.Run(port, 50, 16, WarmUp);
            for (var row = 0; row < Rows.Length; row++)
                add(row, (waits && Rows[row].Load == BatchLoad.Set ? BatchLoad.SetAndWait : Rows[row].Load).Run(port, Rows[row].Clients, Rows[row].Pipeline, time));
        }
    }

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
                    return;
            }
            catch (Exception exception) when (exception is SocketException or IOException or InvalidOperationException)
            {
                if (waiting.Elapsed > TimeSpan.FromSeconds(60))
                    throw new TimeoutException($"Port {port} did not serve with two replicas: {exception.Message}", exception);
            }

            Thread.Sleep(50);
        }
    }

    private static double Median(double[,] figures, int row)
    {
        var sorted = Enumerable.Range(0, figures.GetLength(1)).Select(round => figures[row, round]).Order().ToArray();
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
