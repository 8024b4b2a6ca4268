using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>
/// Measures the cost of sharding: memory per key, and rates at the masters and through the router, for several shards and for a single master without slots.
/// Redis is measured with the same client on the same processors for comparison.
/// </summary>
internal static class ShardingOverheadBenchmark
{
    /// <summary>The default number of keys per shard. The request count of each benchmark case is tuned for this number.</summary>
    public const int KeysPerShard = 1_000_000;

    private const int RedisMastersMin = 3;

    private static readonly (string Test, int Pipeline, int Requests, ClientConnectionMode Way)[] Rows =
    [
        ("SET", 16, 400_000, ClientConnectionMode.Router), ("GET", 16, 400_000, ClientConnectionMode.Router), ("SET", 1, 40_000, ClientConnectionMode.Router),
        ("GET", 1, 40_000, ClientConnectionMode.Router),

        // Short benchmark runs skip the cases that connect directly to the masters. Multithreaded redis-benchmark checks for completion only four times a
        // second, which is too coarse to time a short run.
        ("SET", 16, 1_200_000, ClientConnectionMode.MastersByThreads), ("GET", 16, 1_200_000, ClientConnectionMode.MastersByThreads),
        ("SET", 16, 1_200_000, ClientConnectionMode.Masters),
        ("GET", 16, 1_200_000, ClientConnectionMode.Masters),
    ];

    private enum ClientConnectionMode
    {
        Router,

        /// <summary>
        /// Requests go directly to the masters. The benchmark client is set up identically for sharded and unsharded servers: one thread, and the same total
        /// number of keys.
        /// </summary>
        Masters,

        /// <summary>
        /// Requests go directly to the masters, as <c>redis-benchmark --cluster</c> sends them by default: each master gets its own thread and the full number
        /// of keys.
        /// </summary>
        MastersByThreads,
    }

    public static int Execute(ShardingBenchmarkOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-benchmark"))
        {
            return 0;
        }

        using var one = options.Start(1, options.BasePort);
        using var several = options.Start(options.Shards, options.BasePort + LocalClusterProcesses.ShardOffset);
        var hasRedis = options.Keys >= KeysPerShard && options.Shards >= RedisMastersMin && RedisBenchmark.IsInstalled("redis-server")
            && RedisBenchmark.IsInstalled("redis-cli");
        using var redis = hasRedis ? ServerProcess.StartRedis() : null;
        using var redisCluster = hasRedis
            ? new RedisCluster(options.Shards, options.BasePort + ((options.Shards + 1) * LocalClusterProcesses.ShardOffset))
            : null;
        Console.WriteLine(
            $"Medians of {options.Rounds} rounds in turn on {Environment.ProcessorCount} processors; "
                + $"in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        var columns = hasRedis ? .. : ..^1;
        MarkdownTable.Header(new[] { "", "one master", $"{options.Shards} shards", "shards / one", "Redis Cluster / redis-server" }[columns]);
        var (bytesOfOne, bytesOfSeveral) = (BytesPerKey(one, options.Keys), BytesPerKey(several, options.Keys * options.Shards));
        Row($"bytes for each of {options.Keys:N0} keys at a master", $"{bytesOfOne:F1}", $"{bytesOfSeveral:F1}", $"{bytesOfSeveral / bytesOfOne:F2}", "");
        foreach (var (name, pipeline, requests, way) in Rows.Where(row => row.Way == ClientConnectionMode.Router || options.Keys >= KeysPerShard))
        {
            var test = RedisBenchmarkCase.Of(name);
            var (toOne, toSeveral, words) = way switch
            {
                ClientConnectionMode.Router => (test, test, "through the router"),
                ClientConnectionMode.Masters => (With(test, "--threads", "1"), With(test, "--cluster", "--threads", "1", "-r",
                    $"{RedisBenchmarkCase.KeySpace / options.Shards}"), "at the masters, one client's thread for all"),
                _ => (test, With(test, "--cluster"), "at the masters"),
            };
            var ours = PairedThroughputResult.Measure(
                options.Rounds,
                () => several.FrozenDuring(() => Rate(PortOf(one), toOne)),
                () => one.FrozenDuring(() => Rate(PortOf(several), toSeveral)));
            var theirs = way != ClientConnectionMode.Masters || redis is null || redisCluster is null
                ? null
                : one.FrozenDuring(() => several.FrozenDuring(
                    () => PairedThroughputResult.Measure(options.Rounds, () => Rate(redis.Port, toOne), () => Rate(redisCluster.Port(0), toSeveral))));
            Row($"{name} -P {pipeline} {words}, thousand/s", $"{ours.First / 1000:F1}", $"{ours.Second / 1000:F1}", ours.Ratio, theirs?.Ratio ?? "");

            int PortOf(LocalClusterProcesses topology) => way == ClientConnectionMode.Router ? topology.RouterPort : topology.MasterPort(0);

            double Rate(int port, RedisBenchmarkCase of) =>
                RedisBenchmark.Rate(port, of, pipeline, (int)Math.Max(1000, (long)requests * options.Keys / KeysPerShard));
        }

        return 0;

        void Row(params string[] cells) => MarkdownTable.Row(cells[columns]);
    }

    private static RedisBenchmarkCase With(RedisBenchmarkCase test, params string[] arguments) => test with { Arguments = [.. arguments, .. test.Arguments] };

    private static double BytesPerKey(LocalClusterProcesses topology, int keys)
    {
        using var router = new RespConnection(topology.RouterPort);
        router.FillNumbered(keys);
        var bytes = router.InfoNumber("memory", "used_memory")!.Value;
        router.Call("FLUSHALL");
        return (double)bytes / keys;
    }
}
