using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>What shards cost: the memory of a key and the rates at the masters and through the router, of several shards beside those of a single master without slots.</summary>
internal static class ShardsComparison
{
    private const int KeysPerShard = 1_000_000;

    private static readonly (string Test, int Pipeline, int Requests, bool IsRouted)[] Rows =
    [
        ("SET", 16, 600_000, true), ("GET", 16, 600_000, true), ("SET", 1, 50_000, true), ("GET", 1, 50_000, true),

        // In cluster mode redis-benchmark looks four times a second whether it is done.
        ("SET", 16, 2_000_000, false), ("GET", 16, 2_000_000, false),
    ];

    public static int Execute(ShardsOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-benchmark"))
            return 0;
        using var one = options.Start(1, options.BasePort);
        using var several = options.Start(options.Shards, options.BasePort + LocalProcesses.ShardOffset);
        Console.WriteLine($"Medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors.");
        Console.WriteLine();
        Console.WriteLine($"| | one master | {options.Shards} shards | shards / one |");
        Console.WriteLine("|---|---|---|---|");
        Print("bytes for each of a million keys at a master", BytesPerKey(one, 1), BytesPerKey(several, options.Shards));
        foreach (var (name, pipeline, requests, isRouted) in Rows)
        {
            var test = BenchmarkTest.Find(name)!;
            var (alone, shared) = (new List<double>(), new List<double>());
            for (var round = 0; round <= options.Rounds; round++)
            {
                alone.Add(RedisBenchmark.Rate(isRouted ? one.RouterPort : one.MasterPort(0), test, pipeline, requests));
                shared.Add(isRouted
                    ? RedisBenchmark.Rate(several.RouterPort, test, pipeline, requests)
                    : RedisBenchmark.Rate(several.MasterPort(0), test with { Arguments = ["--cluster", .. test.Arguments] }, pipeline, requests));
            }

            Print($"{name} -P {pipeline} {(isRouted ? "through the router" : "at the masters")}, thousand/s", Median(alone) / 1000, Median(shared) / 1000);
        }

        return 0;

        // The first round warms up.
        double Median(List<double> rates) => rates.Skip(1).Order().ElementAt(options.Rounds / 2);
    }

    private static void Print(string what, double one, double several) => Console.WriteLine($"| {what} | {one:F1} | {several:F1} | {several / one:F2} |");

    private static double BytesPerKey(LocalProcesses topology, int shards)
    {
        using var router = new RespConnection(topology.RouterPort);
        router.FillNumbered(KeysPerShard * shards);
        var bytes = router.InfoNumber("memory", "used_memory")!.Value;
        router.Call("FLUSHALL");
        return (double)bytes / (KeysPerShard * shards);
    }
}
