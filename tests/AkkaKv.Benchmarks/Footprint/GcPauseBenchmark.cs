using System.Diagnostics;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Footprint;

/// <summary>The garbage collector's pauses under load: in a single node, and in three nodes with a quorum, append-only files and snapshots.</summary>
internal static class GcPauseBenchmark
{
    private const int Connections = 50;
    private const int StepsPerSnapshot = 4;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);
    private static readonly string[] Commands = [ThroughputTestCase.Set, ThroughputTestCase.Get, "SET session:# value PX 1000", "HSET hash:# field #",
        "ZADD zset # element:#"];

    public static int Execute(FootprintBenchmarkOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 0;
        }

        Console.WriteLine($"{options.Keys:N0} keys are filled, and then {Connections} connections run for {options.Time.TotalSeconds} s. "
            + $"The quorum's nodes write append-only files and take turns at BGSAVE.");
        MarkdownTable.Header("", "thousand commands/s", "snapshots", "collections", "all pauses, ms", "longest pause, ms");
        var longest = new List<(string, double)>();
        using (var node = ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="))
        {
            longest.AddRange(Measure([("single node", node.Port)], options));
        }

        using (var local = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort))
        {
            var port = local.MasterPort(0);
            longest.AddRange(Measure([("quorum's master", port), ("first replica", port + 1), ("second replica", port + 2)], options));
        }

        PerformanceGoal.Pause.Record(longest);
        return 0;
    }

    /// <summary>Puts the first node under load, and returns each node's longest GC pause.</summary>
    private static List<(string, double)> Measure((string Name, int Port)[] nodes, FootprintBenchmarkOptions options)
    {
        // Wait before resetting the statistics. A node records a GC pause only at its next timer tick, so a pause from startup could otherwise be counted after
        // the reset.
        Thread.Sleep(Step);
        foreach (var (_, port) in nodes)
        {
            using var connection = new RespConnection(port);
            connection.Call("CONFIG RESETSTAT");
        }

        GcCounters[] before = [.. nodes.Select(node => GcCounters.Of(node.Port))];
        LoadGenerator.Fill(nodes[0].Port, ThroughputTestCase.Set, options.Keys);
        var (clock, commands, snapshots) = (Stopwatch.StartNew(), 0L, new int[nodes.Length]);
        for (var step = 0; clock.Elapsed < options.Time; step++)
        {
            var saver = step / StepsPerSnapshot % nodes.Length;
            if (nodes.Length > 1 && step % StepsPerSnapshot == 0 && TrySave(nodes[saver].Port))
            {
                snapshots[saver]++;
            }

            using var generator = new LoadGenerator(nodes[0].Port, Connections);
            commands += Commands.Length * generator.Run(new RequestBatch(string.Join(';', Commands), pipeline: step % 2 == 0 ? 1 : 4, options.Keys),
                Step).Requests;
        }

        var (rate, longest) = (MarkdownTable.Number(commands / clock.Elapsed.TotalMilliseconds), new List<(string, double)>());
        foreach (var (index, (name, port)) in nodes.Index())
        {
            var after = GcCounters.Of(port);
            MarkdownTable.Row(
                name, index == 0 ? rate : "", $"{snapshots[index]}", $"{after.Collections - before[index].Collections}",
                $"{after.TotalMs - before[index].TotalMs:F1}", $"{after.LongestMs:F1}");
            longest.Add((name, after.LongestMs));
        }

        return longest;
    }

    private static bool TrySave(int port)
    {
        using var connection = new RespConnection(port);
        try
        {
            connection.Call("BGSAVE SCHEDULE");
            return true;
        }
        catch (InvalidOperationException refusal) when (refusal.Message.Contains("in progress", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private sealed record GcCounters(long Collections, double TotalMs, double LongestMs)
    {
        public static GcCounters Of(int port)
        {
            using var connection = new RespConnection(port);
            return new GcCounters(Field("gc_collections"), Field("gc_pause_total_usec") / 1000.0, Field("gc_pause_max_usec") / 1000.0);

            long Field(string name) => connection.InfoNumber("stats", name) ?? throw new InvalidOperationException($"INFO lacks {name}.");
        }
    }
}
