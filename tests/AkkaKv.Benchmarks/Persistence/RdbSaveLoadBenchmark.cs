using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Persistence;

/// <summary>
/// Measures how long an AkkaKv node and redis-server each take to save many keys to an RDB file, and to start up from that file. The two servers are measured
/// alternately.
/// </summary>
internal static class RdbSaveLoadBenchmark
{
    private static readonly TimeSpan SaveLimit = TimeSpan.FromMinutes(2);

    public static int Execute(RdbBenchmarkOptions options)
    {
        var table = new ComparisonTable();
        var hasRedis = RedisBenchmark.CanCompare("redis-server");
        using var node = ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save=");
        using var redis = hasRedis ? ServerProcess.StartRedis() : null;
        var empty = (node.StartTime, redis?.StartTime ?? default);
        ServerProcess[] servers = redis is null ? [node] : [redis, node];
        foreach (var server in servers)
        {
            using var connection = new RespConnection(server.Port);
            connection.FillNumbered(options.Keys);
        }

        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var server in servers)
            {
                Measure(server, table);
            }
        }

        Console.WriteLine(
            $"{options.Keys:N0} keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values, "
                + $"medians of {options.Rounds} rounds in turn. "
            + $"An empty start took {empty.Item1.TotalMilliseconds:F0} ms, redis-server's {empty.Item2.TotalMilliseconds:F0} ms.");
        Console.WriteLine();
        table.Print();
        return 0;
    }

    private static void Measure(ServerProcess server, ComparisonTable table)
    {
        using (var connection = new RespConnection(server.Port))
        {
            var start = Stopwatch.GetTimestamp();
            connection.Call("SAVE");
            table.Add("SAVE, ms", server, Stopwatch.GetElapsedTime(start).TotalMilliseconds);

            start = Stopwatch.GetTimestamp();
            connection.Call("BGSAVE");
            while (connection.InfoNumber("persistence", "rdb_bgsave_in_progress") != 0)
            {
                if (Stopwatch.GetElapsedTime(start) > SaveLimit)
                {
                    throw new TimeoutException($"BGSAVE of {server.Name} took longer than {SaveLimit}.");
                }

                Thread.Sleep(2);
            }

            table.Add("BGSAVE, ms", server, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        server.StartAgain();
        table.Add("start with the file, to the first PONG, ms", server, server.StartTime.TotalMilliseconds);
    }
}
