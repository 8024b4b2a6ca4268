using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Options of the benchmark of slow networks, stalled disks and overload; see <see cref="Usage"/>.</summary>
internal sealed record ConditionBenchmarkOptions(string AkkaKvProgram, string Before, string[] Rows, string[] Peers, int Rounds, int BasePort, bool IsQuick)
{
    public const string Usage =
        """
        conditions [--akkakv PATH] [--before PATH] [--rows A,B] [--peers A,B|none] [--rounds N] [--base-port PORT] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --before PATH      another build, for the row loopback
          --rows A,B         round-trips, pipelines, reads, idle (needs 17,000 open files), disk (needs cc), snapshot, resync, move, memory, catalog,
                             loopback (all)
          --peers A,B        programs to compare with (Redis and Valkey)
          --rounds N         rounds of which the median is shown (3)
          --base-port PORT   first port of the clusters (7200)
          --quick            one round at tiny sizes
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static ConditionBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var peers = arguments.List("--peers", [ComparedServerExecutables.Redis, ComparedServerExecutables.Valkey]);
        var options = new ConditionBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Text("--before", ""),
            arguments.Choices("--rows", ["round-trips", "pipelines", "reads", "idle", "disk", "snapshot", "resync", "move", "memory", "catalog", "loopback"]),
            [.. peers.Where(peer => peer != "none" && ComparedServerExecutables.IsAvailable(peer))], arguments.Number("--rounds", quick ? 1 : 3, max: 100),
            arguments.Number("--base-port", 7200, max: 65_000), quick);
        arguments.End();
        return options;
    }

    public int Execute()
    {
        if (LoadGenerator.CanRun())
        {
            MarkdownTable.Header("condition", "server", "control", "under the condition", "result");
            new DelayedNetworkBenchmark(this).Execute();
            new FailoverPauseBenchmark(this).Execute();
            new OverloadBenchmark(this).Execute();
            new CatalogSizeBenchmark(this).Execute();
            new LoopbackComparison(this).Execute();
        }

        return 0;
    }

    public bool Has(params string[] rows) => rows.Intersect(Rows).Any();

    public int Size(int full) => IsQuick ? full / 40 : full;

    /// <summary>Measures without and with a condition in turn, and prints the medians and their ratio, or another result.</summary>
    public void Compare(string condition, string server, string unit, Func<bool, double> measure, Func<double, double, string>? result = null)
    {
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (Without: measure(false), With: measure(true))).ToList();
        var (without, with) = (Median(rounds.Select(round => round.Without)), Median(rounds.Select(round => round.With)));
        MarkdownTable.Row(condition, server, $"{MarkdownTable.Number(without)} {unit}", $"{MarkdownTable.Number(with)} {unit}",
            result?.Invoke(without, with) ?? $"{with / without:F2} times");

        double Median(IEnumerable<double> values) => values.Order().ElementAt(Rounds / 2);
    }
}
