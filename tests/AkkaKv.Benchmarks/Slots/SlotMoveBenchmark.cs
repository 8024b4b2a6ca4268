using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>
/// Measures moving a quarter of the slots to another master while a client writes to them. Compares three AkkaKv masters with three Redis Cluster masters that
/// use <c>redis-cli --cluster reshard</c>.
/// </summary>
internal static class SlotMoveBenchmark
{
    public const int MovingSlots = 4096;

    public static int Execute(SlotMoveBenchmarkOptions options)
    {
        var ours = new List<SlotMoveMeasurement>();
        var redis = new List<SlotMoveMeasurement>();
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(MeasureLocal(options));
            if (RedisBenchmark.IsInstalled("redis-server"))
            {
                redis.Add(MeasureRedis(options));
            }
        }

        Console.WriteLine($"{MovingSlots} slots with {options.Keys:N0} {(options.IsOneHash ? "fields of one hash" : "keys")} of 32 bytes move while one client "
            + $"writes to them; medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors.");
        Console.WriteLine();
        Console.WriteLine("| | time | the client's longest wait | 999 of 1000 are below | longest wait before the move |");
        Console.WriteLine("|---|---|---|---|---|");
        foreach (var (name, figures) in new[] { ("akkakv", ours), ("redis-server", redis) })
        {
            if (figures.Count > 0)
            {
                Console.WriteLine($"| {name} | {Median(figures, one => one.Seconds):F1} s | {Median(figures, one => one.Longest):F0} ms | "
                    + $"{Median(figures, one => one.P999):F1} ms | {Median(figures, one => one.LongestBefore):F0} ms |");
            }
        }

        return 0;
    }

    /// <summary>Moves the first slots between two AkkaKv masters, and waits for the end.</summary>
    public static void Move(int from, int to)
    {
        using var source = new RespConnection(from);
        using var target = new RespConnection(to);
        source.Call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", $"{MovingSlots - 1}", "NODE", target.Call("CLUSTER MYID"));
        Conditions.Polling.Until("the end of the move", () => !IsOwner(source, from));
    }

    private static SlotMoveMeasurement MeasureLocal(SlotMoveBenchmarkOptions options)
    {
        using var topology = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, "--shards", "3", "--replicas", "0");
        var (from, to) = (topology.MasterPort(0), topology.MasterPort(1));
        ClusterStateReader.AwaitOk(from);
        return Measure(options, from, () => Move(from, to));
    }

    private static SlotMoveMeasurement MeasureRedis(SlotMoveBenchmarkOptions options)
    {
        using var cluster = new RedisCluster(3, options.BasePort);
        return Measure(options, cluster.Port(0), () =>
        {
            using var source = new RespConnection(cluster.Port(0));
            using var target = new RespConnection(cluster.Port(1));
            RedisCluster.Manage(
                "reshard", $"127.0.0.1:{cluster.Port(0)}", "--cluster-from", source.Call("CLUSTER MYID"), "--cluster-to", target.Call("CLUSTER MYID"),
                "--cluster-slots", $"{MovingSlots}", "--cluster-pipeline", "100");
        });
    }

    private static SlotMoveMeasurement Measure(SlotMoveBenchmarkOptions options, int port, Action move)
    {
        using (var filling = new RespConnection(port))
        {
            filling.SendMany(options.Keys, (request, i) => (options.IsOneHash
                ? request.Add("HSET"u8).Add($"{{{SlotMoveLatencyClient.Tags[0]}}}:hash").Add($"{i}")
                : request.Add("SET"u8).Add($"{{{SlotMoveLatencyClient.Tags[i % MovingSlots]}}}:{i}")).Add(new byte[32]));
        }

        double before;
        using (var writer = new SlotMoveLatencyClient(port))
        {
            writer.Start();
            Thread.Sleep(3000);
            before = writer.Stop().Longest;
        }

        using var during = new SlotMoveLatencyClient(port);
        during.Start();
        Thread.Sleep(200);
        var began = Stopwatch.GetTimestamp();
        move();
        var time = Stopwatch.GetElapsedTime(began);
        Thread.Sleep(500);
        var (longest, p999) = during.Stop();
        return new SlotMoveMeasurement(time.TotalSeconds, longest, p999, before);
    }

    private static bool IsOwner(RespConnection connection, int port) =>
        connection.Call("CLUSTER NODES").Split('\n')
            .Any(line => line.Contains($":{port}@", StringComparison.Ordinal) && line.Contains(" 0-", StringComparison.Ordinal));

    private static double Median(List<SlotMoveMeasurement> figures, Func<SlotMoveMeasurement, double> select) =>
        figures.Select(select).Order().ElementAt(figures.Count / 2);

    private sealed record SlotMoveMeasurement(double Seconds, double Longest, double P999, double LongestBefore);
}
