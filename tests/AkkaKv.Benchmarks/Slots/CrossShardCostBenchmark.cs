using System.Diagnostics;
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

    // Up to twelve shards, the tags b and f are on one shard, and a is on another.
    private const string Transaction = "MULTI;INCR {b}n#;INCR {a}n#;EXEC", LocalTransaction = "MULTI;INCR {b}n#;INCR {f}n#;EXEC";
    private const string Write = "MSET {b}# xxx {a}# xxx", LocalWrite = "MSET {b}# xxx {f}# xxx";
    private const string Read = "MGET {b}# {a}#";
    private const string Filling = "SET {b}# xxx;SET {a}# xxx";
    private const string SingleKeys = "SET {b}# xxx;GET {a}#";

    /// <summary>
    /// Code that runs once in each round needs minutes of load to reach the program's threshold for its final compilation. With this one (in hexadecimal) it
    /// needs seconds.
    /// </summary>
    private static readonly List<(string, string)> EarlyCompilation = [("DOTNET_TC_CallCountThreshold", "200")];

    private static readonly string[] Roles = ["router", "master", "replica"];

    /// <summary>At the usual rate, the heartbeats of forty processes fill two processors.</summary>
    private static readonly string[] SlowHeartbeats =
        ["--set", "akkakv.cluster.pulse-interval=500ms", "--set", "akkakv.sentinel.master-defaults.down-after=10s"];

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
            + $"less their time at rest and for compiling. Medians of {options.Rounds} turns; "
            + $"in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("", "control", "µs", "control, µs", "ratio", "thousand/s", "control, thousand/s");
        CompareWithControls();
        var manyShards = ManyShardsFactor * options.Shards;
        using var few = Start(options.AkkaKvProgram, options.Shards, options.BasePort, SlowHeartbeats);
        using var many = Start(options.AkkaKvProgram, manyShards, OtherPort, SlowHeartbeats);
        Array.ForEach([few, many], cluster => Polling.UntilAccepted(cluster.RouterPort, "MSETNX {b}ready 1 {a}ready 1"));
        Compare($"the transaction among {manyShards} shards", $"among {options.Shards}", new(many, Transaction), new(few, Transaction));
        return 0;
    }

    private static TimeSpan ProcessorTime(LocalClusterProcesses cluster) =>
        TimeSpan.FromTicks(Roles.Sum(role => (cluster.ProcessorTime(role) - cluster.CompilerTime(role)).Ticks));

    private static LocalClusterProcesses Start(string program, int shards, int port, params string[] settings)
    {
        var cluster = new LocalClusterProcesses(program, port, EarlyCompilation, ["--shards", $"{shards}", .. settings]);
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

    private void CompareWithControls()
    {
        using var atomic = Start(options.AkkaKvProgram, options.Shards, options.BasePort);

        // First, because the runtime optimises code for the load that it has seen first.
        if (options.Before.Length > 0)
        {
            using var before = Start(options.Before, options.Shards, OtherPort);
            Compare("`SET` and `GET`, -P 8", "an earlier build", new(atomic, SingleKeys, Pipeline: 8), new(before, SingleKeys, Pipeline: 8));
        }

        Polling.UntilAccepted(atomic.RouterPort, "MSETNX {b}ready 1 {a}ready 1");
        Compare("`MULTI`, two `INCR`, `EXEC`", "on one shard", new(atomic, Transaction), new(atomic, LocalTransaction));
        Compare("`MSET` of two keys", "on one shard", new(atomic, Write), new(atomic, LocalWrite));
        using var split = Start(options.AkkaKvProgram, options.Shards, OtherPort, "--set", "akkakv.router.split-multi-key=on");
        Compare("`MSET` of two keys", "split", new(atomic, Write), new(split, Write));
        Compare("`MGET` of two keys", "split", new(atomic, Read), new(split, Read));
        Compare("the same, -P 16", "split", new(atomic, Read, Pipeline: 16), new(split, Read, Pipeline: 16));
    }

    private void Compare(string name, string controlName, RoutedLoad measured, RoutedLoad control)
    {
        using LoadGenerator ours = new(measured.Cluster.RouterPort, Clients), theirs = new(control.Cluster.RouterPort, Clients);
        ours.Run(measured.Batch, options.RoundTime);
        theirs.Run(control.Batch, options.RoundTime);
        var (rest, controlRest) = (LoadAtRest(measured.Cluster), LoadAtRest(control.Cluster));
        var turns = Enumerable.Range(0, options.Rounds).Select(_ => (Ours: Take(ours, measured, rest), Control: Take(theirs, control, controlRest))).ToList();
        MarkdownTable.Row(name, controlName, Median(turns.Select(turn => turn.Ours.Microseconds)), Median(turns.Select(turn => turn.Control.Microseconds)),
            $"{MedianWithConfidenceInterval.Of(turns.Select(turn => turn.Ours.Microseconds / turn.Control.Microseconds))}",
            Median(turns.Select(turn => turn.Ours.Rate / 1000)), Median(turns.Select(turn => turn.Control.Rate / 1000)));

        static string Median(IEnumerable<double> values) => MarkdownTable.Number(MedianWithConfidenceInterval.Of(values).Median);
    }

    /// <summary>The processors that a cluster keeps busy without clients.</summary>
    private double LoadAtRest(LocalClusterProcesses cluster)
    {
        Thread.Sleep(Turn);
        var (before, began) = (ProcessorTime(cluster), Stopwatch.GetTimestamp());
        Thread.Sleep(options.RoundTime / 5);
        return (ProcessorTime(cluster) - before) / Stopwatch.GetElapsedTime(began);
    }

    private (double Rate, double Microseconds) Take(LoadGenerator generator, RoutedLoad load, double atRest)
    {
        var (before, began) = (ProcessorTime(load.Cluster), Stopwatch.GetTimestamp());
        var result = generator.Run(load.Batch, Turn);
        var used = ProcessorTime(load.Cluster) - before - (Stopwatch.GetElapsedTime(began) * atRest);
        return (result.Rate, used.TotalMicroseconds / result.Requests);
    }

    private sealed record RoutedLoad(LocalClusterProcesses Cluster, string Request, int Pipeline = 1)
    {
        public RequestBatch Batch { get; } = new(Request, Pipeline, Keys);
    }
}
