using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Cache;

/// <summary>
/// Compares full caches: an AkkaKv node and redis-server get the same requests at the same time, under each eviction policy in turn, while a client and a
/// replica stall. The figures cover the second half of each policy's run.
/// </summary>
internal static class CacheEvictionBenchmark
{
    public static int Execute(CacheBenchmarkOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-server"))
        {
            return 2;
        }

        Console.WriteLine($"maxmemory {options.Megabytes} MB, values of {16 * options.Scale} bytes to {16 * options.Scale} KB, {options.Rate:N0} writes and as "
            + $"many reads a second, {options.Duration.TotalSeconds:N0} s in all; AkkaKv / Redis");
        Console.WriteLine();
        Console.WriteLine("| policy | keys | hit rate, % | resident, MB | evicted | refused writes | longest wait, ms |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        foreach (var policy in options.Chosen)
        {
            using var redis = ServerProcess.StartRedis("--maxmemory", $"{options.Megabytes}mb", "--maxmemory-policy", policy);
            using var node = ServerProcess.StartAkkaKv(
                options.AkkaKvProgram, "akkakv.persistence.save=", "akkakv.replication.backlog-size=1mb", $"akkakv.keyspace.max-memory={options.Megabytes}mb",
                $"akkakv.keyspace.eviction.policy={policy}");
            Task<CacheBenchmarkResult>[] lives =
                [.. new[] { node, redis }.Select(server => Task.Factory.StartNew(() => Live(server, options), TaskCreationOptions.LongRunning))];
            var (ours, theirs) = (lives[0].GetAwaiter().GetResult(), lives[1].GetAwaiter().GetResult());
            Console.WriteLine(
                $"| {policy} | {Compare(ours.Keys, theirs.Keys)} | {ours.HitRate:F1} / {theirs.HitRate:F1} | {Compare(ours.ResidentMb, theirs.ResidentMb)} "
                + $"| {Compare(ours.Evicted, theirs.Evicted)} | {Compare(ours.Refused, theirs.Refused)} | {ours.LongestMs:F0} / {theirs.LongestMs:F0} |");
        }

        return 0;
    }

    private static string Compare(double ours, double theirs) => $"{ours:N0} / {theirs:N0}{(theirs > 0 ? $" = {ours / theirs:F2}" : "")}";

    private static CacheBenchmarkResult Live(ServerProcess server, CacheBenchmarkOptions options)
    {
        var duration = options.Duration / options.Chosen.Length;
        var clients = new CacheLoadGenerator(server.Port, options.Rate, new CacheBenchmarkWorkload(options.Scale));
        var load = Task.Factory.StartNew(() => clients.Run(duration), TaskCreationOptions.LongRunning);
        var guests = Task.Factory.StartNew(() => clients.RunStalledPeers(duration), TaskCreationOptions.LongRunning);
        using var connection = new RespConnection(server.Port);
        load.Wait(duration / 2);
        var evictedBefore = connection.InfoNumber("stats", "evicted_keys") ?? 0;
        var (keys, resident, samples) = (0.0, 0.0, 0);
        do
        {
            keys += long.Parse(connection.Call("DBSIZE").AsSpan(1));
            resident += server.ResidentBytes;
            samples++;
        }
        while (!load.Wait(TimeSpan.FromSeconds(1)));
        var evicted = (connection.InfoNumber("stats", "evicted_keys") ?? 0) - evictedBefore;
        guests.Wait();
        return new CacheBenchmarkResult(
            keys / samples, 100.0 * clients.Hits / Math.Max(1, clients.Hits + clients.Misses), resident / samples / (1 << 20), evicted, clients.Refused,
            clients.Longest.TotalMilliseconds);
    }

    private sealed record CacheBenchmarkResult(double Keys, double HitRate, double ResidentMb, double Evicted, double Refused, double LongestMs);
}
