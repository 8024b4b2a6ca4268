namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>The time from starting a server's process to its first reply: an AkkaKv node and redis-server in turn.</summary>
internal static class StartupTimeBenchmark
{
    public static int Execute(StartupBenchmarkOptions options)
    {
        var hasRedis = RedisBenchmark.CanCompare("redis-server");
        var table = new ComparisonTable();
        var (ours, theirs) = (new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            using (var node = ServerProcess.StartAkkaKv(options.AkkaKvProgram))
            {
                Add(table, ours, node);
            }

            if (!hasRedis)
            {
                continue;
            }

            using var redis = ServerProcess.StartRedis();
            Add(table, theirs, redis);
        }

        Console.WriteLine($"Medians of {options.Rounds} starts. Fastest and slowest: "
            + $"akkakv {ours.Min():F0} and {ours.Max():F0} ms{(hasRedis ? $", redis-server {theirs.Min():F0} and {theirs.Max():F0} ms" : "")}.");
        Console.WriteLine();
        table.Print();
        return 0;
    }

    private static void Add(ComparisonTable table, List<double> times, ServerProcess server)
    {
        times.Add(server.StartTime.TotalMilliseconds);
        table.Add("start of the process to the first PONG, ms", server, times[^1]);
    }
}
