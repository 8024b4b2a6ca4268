using System.Diagnostics;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Slots;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>
/// Benchmarks a cluster of many shards and three sentinels. It measures each process's idle CPU and memory use, and how killing one master affects the clients
/// of that shard and of another shard.
/// </summary>
internal static class ManyShardsBenchmark
{
    private const int Keys = 20_000;

    private static readonly string[] Roles = ["sentinel", "master", "router"];

    public static int Execute(ShardingBenchmarkOptions options)
    {
        var starting = Stopwatch.StartNew();
        using var topology = options.Start(options.Shards, options.BasePort);
        Console.WriteLine($"{options.Shards} shards of {options.Nodes} nodes on {Environment.ProcessorCount} processors were ready after "
            + $"{starting.Elapsed.TotalSeconds:F0} s.");
        using (var router = new RespConnection(topology.RouterPort))
        {
            router.FillNumbered(Keys);
            if (router.Call("DBSIZE") is var count && count != $":{Keys}")
            {
                throw new InvalidOperationException($"{Keys} keys were written, and DBSIZE says {count}.");
            }
        }

        ShowRest(topology, options);
        if (options.Nodes > 1)
        {
            ShowFailovers(topology, options);
        }

        return 0;
    }

    private static void ShowRest(LocalClusterProcesses topology, ShardingBenchmarkOptions options)
    {
        var rounds = options.Rounds;
        var shares = new List<double[]>();

        // Warm up for as long as the measurement will take, so that the JIT has fully optimised the hot code.
        Thread.Sleep(rounds * options.RoundTime);
        for (var round = 0; round < rounds; round++)
        {
            var (clock, before) = (Stopwatch.StartNew(), Seconds());
            Thread.Sleep(options.RoundTime);
            var elapsed = clock.Elapsed.TotalSeconds;
            shares.Add([.. Seconds().Zip(before, (now, then) => (now - then) / elapsed)]);
        }

        Console.WriteLine();
        Console.WriteLine("| at rest | % of a core | resident, MB |");
        Console.WriteLine("|---|---|---|");
        foreach (var (index, role) in Roles.Index())
        {
            Console.WriteLine($"| a {role} | {Percent(index):F1} | {topology.Average(role, process => process.WorkingSet64) / (1 << 20):F0} |");
        }

        if (options.Shards == 100)
        {
            PerformanceGoal.Sentinel.Record(Percent(Array.IndexOf(Roles, "sentinel")));
        }

        double Percent(int role) => 100 * MedianWithConfidenceInterval.Of(shares.Select(share => share[role])).Median;

        double[] Seconds() => [.. Roles.Select(role => topology.Average(role, process => ChildProcesses.ProcessorTime(process).TotalSeconds))];
    }

    private static void ShowFailovers(LocalClusterProcesses topology, ShardingBenchmarkOptions options)
    {
        var tags = SlotMoveLatencyClient.FindTags(KeySlot.Count);
        Console.WriteLine();
        Console.WriteLine("| killed | longest gap between writes to its shard, ms | to another shard, ms | errors there |");
        Console.WriteLine("|---|---|---|---|");
        using var other = WriterAt(0);
        for (var shard = 1; shard <= Math.Min(options.Rounds, options.Shards - 1); shard++)
        {
            using var own = WriterAt(shard);
            Thread.Sleep(options.RoundTime / 2);
            own.TakeLongestGap();
            other.TakeLongestGap();
            topology.KillMaster(shard);
            Thread.Sleep(options.RoundTime / 2);
            Console.WriteLine($"| the master of shard{shard + 1} | {own.TakeLongestGap().TotalMilliseconds:F0} | {other.TakeLongestGap().TotalMilliseconds:F0} "
                + $"| {other.Refused} |");
        }

        // Creates a client that writes to the hash slot in the middle of the given shard's slot range.
        WriteGapMeasuringClient WriterAt(int shard) => new(topology.RouterPort, $"{{{tags[(int)((shard + 0.5) * KeySlot.Count / options.Shards)]}}}");
    }
}
