using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Replication;

/// <summary>Compares replication in AkkaKv and redis-server: attaching, keeping up, catching up, and the effect on the master's clients.</summary>
internal static class ReplicationComparisonBenchmark
{
    public static int Execute(ReplicationBenchmarkOptions options)
    {
        if (!RedisBenchmark.CanCompare("redis-server", "redis-benchmark"))
        {
            return 0;
        }

        var table = new ComparisonTable();
        for (var round = 0; round < options.Rounds; round++)
        {
            // Redis waits five seconds for more replicas unless told otherwise.
            Measure(() => ServerProcess.StartRedis("--repl-diskless-sync-delay", "0"), options.Keys, table);
            Measure(() => ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="), options.Keys, table);
        }

        Console.WriteLine(
            $"{options.Keys:N0} keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values, "
                + $"medians of {options.Rounds} rounds in turn on "
            + $"{Environment.ProcessorCount} processors, which master, replicas and redis-benchmark share.");
        Console.WriteLine();
        table.Print();
        return 0;
    }

    private static void Measure(Func<ServerProcess> start, int keys, ComparisonTable table)
    {
        using var trial = new ReplicationTrial(start, keys, table);
        trial.AttachIdle();
        trial.AttachUnderWrites();
        trial.KeepUp();
        trial.CatchUp();
    }
}
