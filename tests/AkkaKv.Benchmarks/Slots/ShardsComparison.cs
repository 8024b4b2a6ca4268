using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>What shards cost: the memory of a key and the rates at the masters and through the router, of several shards beside those of a single master without slots.</summary>
internal static class ShardsComparison
{
    private const int KeysPerShard = 1_000_000;

    private static readonly (string Test, int Pipeline, int Requests, Way Way)[] Rows =
    [
        ("SET", 16, 600_000, Way.Router), ("GET", 16, 600_000, Way.Router), ("SET", 1, 50_000, Way.Router), ("GET", 1, 50_000, Way.Router),

        // With threads redis-benchmark looks four times a second whether it is done.
        ("SET", 16, 2_000_000, Way.Masters), ("GET", 16, 2_000_000, Way.Masters), ("SET", 16, 2_000_000, Way.MastersByThreads), ("GET", 16, 2_000_000, Way.MastersByThreads),
    ];

    private enum Way
    {
        Router,

        /// <summary>The same client on both sides: one thread, and as many keys in all.</summary>
        Masters,

        /// <summary>What <c>redis-benchmark --cluster</c> does by itself: a thread and all keys for each master.</summary>
        MastersByThreads,
    }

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
        foreach (var (name, pipeline, requests, way) in Rows)
        {
            var test = BenchmarkTest.Find(name)!;
            var (toOne, toSeveral, words) = way switch
            {
                Way.Router => (test, test, "through the router"),
                Way.Masters => (With(test, "--threads", "1"), With(test, "--cluster", "--threads", "1", "-r", $"{test.Keyspace / options.Shards}"), "at the masters"),
                _ => (test, With(test, "--cluster"), "at the masters, a client's thread for each"),
            };
            var (alone, shared) = (new List<double>(), new List<double>());
            for (var round = 0; round <= options.Rounds; round++)
            {
                alone.Add(several.StillDuring(() => RedisBenchmark.Rate(way == Way.Router ? one.RouterPort : one.MasterPort(0), toOne, pipeline, requests)));
                shared.Add(one.StillDuring(() => RedisBenchmark.Rate(way == Way.Router ? several.RouterPort : several.MasterPort(0), toSeveral, pipeline, requests)));
            }

            // The machine's speed changes from minute to minute, so each round has a ratio of its own. The first one warms up.
            var ratios = shared.Zip(alone, (ofSeveral, ofOne) => ofSeveral / ofOne).Skip(1).ToList();
            Console.WriteLine(
                $"| {name} -P {pipeline} {words}, thousand/s | {Median(alone.Skip(1)) / 1000:F1} | {Median(shared.Skip(1)) / 1000:F1} | {Median(ratios):F2} ({ratios.Min():F2} to {ratios.Max():F2}) |");
        }

        return 0;

        double Median(IEnumerable<double> values) => values.Order().ElementAt(options.Rounds / 2);
    }

    private static BenchmarkTest With(BenchmarkTest test, params string[] arguments) => test with { Arguments = [.. arguments, .. test.Arguments] };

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
