using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>A quarter of the slots goes to another master while a client writes to them: three masters of ours, and three of Redis Cluster with <c>redis-cli --cluster reshard</c>.</summary>
internal static class SlotMoveComparison
{
    public const int MovingSlots = 4096;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    public static int Execute(SlotsOptions options)
    {
        var ours = new List<Figures>();
        var redis = new List<Figures>();
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(MeasureLocal(options));
            if (RedisBenchmark.IsInstalled("redis-server"))
                redis.Add(MeasureRedis(options));
        }

        Console.WriteLine($"{MovingSlots} slots with {options.Keys:N0} {(options.IsOneHash ? "fields of one hash" : "keys")} of 32 bytes move while one client writes to them; medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors.");
        Console.WriteLine();
        Console.WriteLine("| | time | the client's longest wait | 999 of 1000 are below | longest wait before the move |");
        Console.WriteLine("|---|---|---|---|---|");
        foreach (var (name, figures) in new[] { ("akkakv", ours), ("redis-server", redis) })
        {
            if (figures.Count > 0)
                Console.WriteLine($"| {name} | {Median(figures, one => one.Seconds):F1} s | {Median(figures, one => one.Longest):F0} ms | {Median(figures, one => one.P999):F1} ms | {Median(figures, one => one.LongestBefore):F0} ms |");
        }

        return 0;
    }

    private static Figures MeasureLocal(SlotsOptions options)
    {
        using var topology = new LocalProcesses(options.AkkaKvProgram, options.BasePort, "--shards", "3", "--replicas", "0");
        var (from, to) = (topology.MasterPort(0), topology.MasterPort(1));
        AwaitCluster(from);
        return Measure(options, from, () =>
        {
            using var source = new RespConnection(from);
            using var target = new RespConnection(to);
            source.Call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", $"{MovingSlots - 1}", "NODE", target.Call("CLUSTER MYID"));
            while (IsOwner(source, from))
                Thread.Sleep(10);
        });
    }

    private static Figures MeasureRedis(SlotsOptions options)
    {
        var servers = new List<ServerProcess>();
        try
        {
            for (var count = 0; count < 3; count++)
                servers.Add(ServerProcess.StartRedis("--cluster-enabled", "yes", "--cluster-port", $"{options.BasePort + count + 1}"));
            RedisCli(["--cluster", "create", .. servers.Select(server => $"127.0.0.1:{server.Port}"), "--cluster-yes"]);
            AwaitCluster(servers[0].Port);
            return Measure(options, servers[0].Port, () =>
            {
                using var source = new RespConnection(servers[0].Port);
                using var target = new RespConnection(servers[1].Port);
                RedisCli(
                [
                    "--cluster", "reshard", $"127.0.0.1:{servers[0].Port}", "--cluster-from", source.Call("CLUSTER MYID"), "--cluster-to", target.Call("CLUSTER MYID"),
                    "--cluster-slots", $"{MovingSlots}", "--cluster-pipeline", "100", "--cluster-yes",
                ]);
            });
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
        }
    }

    private static Figures Measure(SlotsOptions options, int port, Action move)
    {
        using (var filling = new RespConnection(port))
        {
            filling.SendMany(options.Keys, (request, i) => (options.IsOneHash
                ? request.Add("HSET"u8).Add($"{{{ClusterWriter.Tags[0]}}}:hash").Add($"{i}")
                : request.Add("SET"u8).Add($"{{{ClusterWriter.Tags[i % MovingSlots]}}}:{i}")).Add(new byte[32]));
        }

        double before;
        using (var writer = new ClusterWriter(port))
        {
            writer.Start();
            Thread.Sleep(3000);
            before = writer.Stop().Longest;
        }

        using var during = new ClusterWriter(port);
        during.Start();
        Thread.Sleep(200);
        var began = Stopwatch.GetTimestamp();
        move();
        var time = Stopwatch.GetElapsedTime(began);
        Thread.Sleep(500);
        var (longest, p999) = during.Stop();
        return new Figures(time.TotalSeconds, longest, p999, before);
    }

    private static bool IsOwner(RespConnection connection, int port) =>
        connection.Call("CLUSTER NODES").Split('\n').Any(line => line.Contains($":{port}@", StringComparison.Ordinal) && line.Contains(" 0-", StringComparison.Ordinal));

    private static void AwaitCluster(int port)
    {
        var waiting = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                using var connection = new RespConnection(port);
                if (connection.Call("CLUSTER INFO").Contains("cluster_state:ok", StringComparison.Ordinal) && connection.Call("SET", $"{{{ClusterWriter.Tags[0]}}}", "1") == "+OK")
                    return;
            }
            catch (Exception exception) when (exception is SocketException or IOException or InvalidOperationException)
            {
                if (waiting.Elapsed > TimeSpan.FromSeconds(60))
                    throw new TimeoutException($"The cluster of port {port} did not serve: {exception.Message}", exception);
            }

            Thread.Sleep(50);
        }
    }

    private static void RedisCli(IEnumerable<string> arguments)
    {
        using var process = Process.Start(new ProcessStartInfo("redis-cli", arguments) { RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(Patience) || process.ExitCode != 0)
            throw new InvalidOperationException($"redis-cli {string.Join(' ', arguments.Take(2))} failed: {output.Result}");
    }

    private static double Median(List<Figures> figures, Func<Figures, double> select) => figures.Select(select).Order().ElementAt(figures.Count / 2);

    private sealed record Figures(double Seconds, double Longest, double P999, double LongestBefore);
}
