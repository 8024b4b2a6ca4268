using System.Diagnostics;
using AkkaKv.Benchmarks.Replication;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks;

/// <summary>
/// Measures a master's longest PING latency while a replica does a full resynchronisation of many keys, with and without a client that overwrites keys. A run
/// of equal length without a replica shows the machine's own stalls. The replicas discard what they receive, so that they do not compete with the master for
/// processors, which they would not share in production.
/// </summary>
internal static class ReplicaAttachLatencyBenchmark
{
    private const int Times = 9;

    public static int Execute(int keyCount)
    {
        using var data = new PrefilledBenchmarkStore(keyCount);
        Console.WriteLine(
            $"{keyCount:N0} keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values, "
                + $"{Environment.ProcessorCount} processors; "
            + $"the longest PING of the master during each of {Times} full resynchronisations, ms");
        Console.WriteLine();
        Console.WriteLine("| | least | median | most | without a replica, median | most | one resynchronisation |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        Measure(static () => ServerProcess.StartAkkaKv(SideBySideBenchmarkOptions.BuiltProgram, "akkakv.persistence.save="), data);

        // Turn off Redis's default five-second wait for more replicas before it starts a full resynchronisation.
        if (RedisBenchmark.CanCompare("redis-server"))
        {
            Measure(static () => ServerProcess.StartRedis("--repl-diskless-sync-delay", "0"), data);
        }

        return 0;
    }

    private static void Measure(Func<ServerProcess> start, PrefilledBenchmarkStore data)
    {
        using var master = start();
        using (var connection = new RespConnection(master.Port))
        {
            connection.Fill(data);
        }

        // Warm-up: the first full resynchronisation is not measured.
        SnapshotDiscardingReplica.ReadAll(master.Port);
        Attach(master, master.Name);

        using var stop = new CancellationTokenSource();
        var writer = new Thread(() => Write(master.Port, data, stop.Token));
        writer.Start();
        Attach(master, $"{master.Name}, under writes");
        stop.Cancel();
        writer.Join();
    }

    private static void Attach(ServerProcess master, string what)
    {
        var (longest, alone, taken) = (new double[Times], new double[Times], new double[Times]);
        for (var i = 0; i < Times; i++)
        {
            var begun = Stopwatch.GetTimestamp();
            longest[i] = LongestPing(master, () => SnapshotDiscardingReplica.ReadAll(master.Port));
            taken[i] = Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
            alone[i] = LongestPing(master, () => Thread.Sleep((int)taken[i]));
        }

        foreach (var figures in (double[][])[longest, alone, taken])
        {
            Array.Sort(figures);
        }

        Console.WriteLine(
            $"| {what} | {longest[0]:F1} | {longest[Times / 2]:F1} | {longest[^1]:F1} | {alone[Times / 2]:F1} | {alone[^1]:F1} | {taken[Times / 2]:F0} |");
    }

    private static double LongestPing(ServerProcess master, Action meanwhile)
    {
        using var probe = new PingLatencySampler(master.Port);
        meanwhile();
        return probe.End();
    }

    private static void Write(int port, PrefilledBenchmarkStore data, CancellationToken stop)
    {
        using var connection = new RespConnection(port);
        var random = new Random(1);
        while (!stop.IsCancellationRequested)
        {
            connection.Call($"SET {System.Text.Encoding.ASCII.GetString(data.Key(random.Next(data.KeyCount)))} changed");
        }
    }
}
