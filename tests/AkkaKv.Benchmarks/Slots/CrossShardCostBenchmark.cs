using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>Measures what atomicity across shards costs. Each request takes turns with a control, so that the machine's changes of speed affect both.</summary>
internal sealed class CrossShardCostBenchmark(ShardingBenchmarkOptions options)
{
    private const int Clients = 50;
    private const int Keys = 10_000;
    private const int ManyShardsFactor = 4;
    private const int ClusterPairs = 3;

    // Up to twelve shards, the tags b and f are on one shard, and a is on another.
    private const string Transaction = "MULTI;INCR {b}n#;INCR {a}n#;EXEC", LocalTransaction = "MULTI;INCR {b}n#;INCR {f}n#;EXEC";
    private const string Write = "MSET {b}# xxx {a}# xxx", LocalWrite = "MSET {b}# xxx {f}# xxx";
    private const string Read = "MGET {b}# {a}#";
    private const string RandomWrite = "SET key# xxx", RandomRead = "GET key#";
    private const string Script = "EVAL redis.call('INCR',KEYS[1])return(redis.call('INCR',KEYS[2])) 2 n# n#";
    private const string Filling = "SET {b}# xxx;SET {a}# xxx";
    private const string SingleKeys = "SET {b}# xxx;GET {a}#";

    /// <summary>The warm-up of a load, which the runtime needs to compile its code, is as long as all its turns.</summary>
    private TimeSpan Turn => options.RoundTime / options.Rounds;

    private int OtherPort => options.BasePort + ((options.Shards + 1) * LocalClusterProcesses.ShardOffset);

    public int Execute()
    {
        if (!LoadGenerator.CanRun())
        {
            return 0;
        }

        Console.WriteLine($"{Clients} clients, {options.Shards} shards of three nodes. Processor time of the router and all data nodes for a request, "
            + $"their idle work included. Medians of {options.Rounds} turns; "
            + $"in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("", "control", "µs", "control, µs", "ratio", "thousand/s", "control, thousand/s");
        if (options.Rows.Contains("single") && options.Before.Length > 0)
        {
            // Two processes of one build differ too, because the runtime compiles each by its own profile.
            Report("`SET` and `GET`, -P 8", "an earlier build", [.. Enumerable.Range(0, ClusterPairs).SelectMany(_ => TakeTurnsWithEarlierBuild())]);
        }

        if (options.Rows.Contains("controls"))
        {
            CompareWithControls();
        }

        if (options.Rows.Contains("many"))
        {
            CompareWithManyShards();
        }

        return 0;
    }

    private static void Report(string name, string controlName, List<(TurnResult Ours, TurnResult Control)> turns)
    {
        MarkdownTable.Row(name, controlName,
            MarkdownTable.Median(turns.Select(turn => turn.Ours.Microseconds)), MarkdownTable.Median(turns.Select(turn => turn.Control.Microseconds)),
            $"{MedianWithConfidenceInterval.Of(turns.Select(turn => turn.Ours.Microseconds / turn.Control.Microseconds))}",
            MarkdownTable.Median(turns.Select(turn => turn.Ours.Rate / 1000)), MarkdownTable.Median(turns.Select(turn => turn.Control.Rate / 1000)));
    }

    private static TimeSpan ProcessorTime(LocalClusterProcesses cluster) => cluster.TotalProcessorTime("router", "master", "replica");

    private static LocalClusterProcesses Start(string program, int shards, int port, params string[] settings)
    {
        var cluster = new LocalClusterProcesses(program, port, ["--shards", $"{shards}", .. settings]);
        try
        {
            Polling.UntilAccepted(cluster.RouterPort, "MSET {b}ready 1 {a}ready 1");
            LoadGenerator.Fill(cluster.RouterPort, Filling, Keys);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    private List<(TurnResult Ours, TurnResult Control)> TakeTurnsWithEarlierBuild()
    {
        using var ours = Start(options.AkkaKvProgram, options.Shards, options.BasePort);
        using var before = Start(options.Before, options.Shards, OtherPort);
        return TakeTurns(new(ours, SingleKeys, Pipeline: 8), new(before, SingleKeys, Pipeline: 8));
    }

    private void CompareWithManyShards()
    {
        var manyShards = ManyShardsFactor * options.Shards;
        using var many = Start(options.AkkaKvProgram, manyShards, OtherPort);
        using var few = Start(options.AkkaKvProgram, options.Shards, options.BasePort);
        Array.ForEach([few, many], cluster => Polling.UntilAccepted(cluster.RouterPort, "MSETNX {b}ready 1 {a}ready 1"));
        Compare($"the transaction among {manyShards} shards", $"among {options.Shards}", new(many, Transaction), new(few, Transaction));
    }

    private void CompareWithControls()
    {
        using var atomic = Start(options.AkkaKvProgram, options.Shards, options.BasePort);
        Polling.UntilAccepted(atomic.RouterPort, "MSETNX {b}ready 1 {a}ready 1");
        Compare("`MULTI`, two `INCR`, `EXEC`", "on one shard", new(atomic, Transaction), new(atomic, LocalTransaction));
        Compare("`MSET` of two keys", "on one shard", new(atomic, Write), new(atomic, LocalWrite));
        Compare("a script on two random keys", "`INCR`", new(atomic, Script), new(atomic, "INCR n#"));
        using var split = Start(options.AkkaKvProgram, options.Shards, OtherPort, "--set", "akkakv.router.split-multi-key=on");
        Compare("`MSET` of two keys", "split", new(atomic, Write), new(split, Write));
        Compare("`MGET` of two keys", "split", new(atomic, Read), new(split, Read));
        Compare("the same, -P 16", "split", new(atomic, Read, Pipeline: 16), new(split, Read, Pipeline: 16));
        Compare("`SET` in order, -P 16", "split", new(atomic, RandomWrite, Pipeline: 16), new(split, RandomWrite, Pipeline: 16));
        Compare("`GET` in order, -P 16", "split", new(atomic, RandomRead, Pipeline: 16), new(split, RandomRead, Pipeline: 16));
    }

    private void Compare(string name, string controlName, RoutedLoad measured, RoutedLoad control) => Report(name, controlName, TakeTurns(measured, control));

    private List<(TurnResult Ours, TurnResult Control)> TakeTurns(RoutedLoad measured, RoutedLoad control)
    {
        using LoadGenerator ours = new(measured.Cluster.RouterPort, Clients), theirs = new(control.Cluster.RouterPort, Clients);
        ours.Run(measured.Batch, options.RoundTime);
        theirs.Run(control.Batch, options.RoundTime);
        return [.. Enumerable.Range(0, options.Rounds).Select(_ => (Take(ours, measured), Take(theirs, control)))];
    }

    private TurnResult Take(LoadGenerator generator, RoutedLoad load)
    {
        var before = ProcessorTime(load.Cluster);
        var result = generator.Run(load.Batch, Turn);
        var used = ProcessorTime(load.Cluster) - before;
        return new(result.Rate, used.TotalMicroseconds / result.Requests);
    }

    private sealed record TurnResult(double Rate, double Microseconds);

    private sealed record RoutedLoad(LocalClusterProcesses Cluster, string Request, int Pipeline = 1)
    {
        public RequestBatch Batch { get; } = new(Request, Pipeline, Keys);
    }
}
