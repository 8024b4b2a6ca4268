using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Backups;

/// <summary>Options of the backup benchmark; see <see cref="Usage"/>.</summary>
internal sealed record BackupBenchmarkOptions(string Program, string[] Parts, int Keys, int Rounds, int BasePort)
{
    public const string Usage =
        """
        backup [--akkakv PATH] [--parts A,B] [--keys N] [--rounds N] [--base-port N] [--quick]
          --parts A,B        of wait, follow, restore and memory (all)
          --keys N           keys in the backup (1000000); memory also runs with ten times as many
          --rounds N         rounds of which the median is shown (5)
          --base-port N      the first port of the three shards (27000)
          --quick            one round with 100,000 keys
        """;

    private static readonly Dictionary<string, Action<BackupBenchmarkOptions>> Measurements = new()
    {
        ["wait"] = BackupImpactBenchmark.MeasureWaits,
        ["follow"] = BackupImpactBenchmark.MeasureFollower,
        ["restore"] = BackupToolCostBenchmark.MeasureRestore,
        ["memory"] = BackupToolCostBenchmark.MeasureMemory,
    };

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static BackupBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new BackupBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            arguments.Text("--parts", string.Join(',', Measurements.Keys)).Split(','),
            arguments.Number("--keys", quick ? 100_000 : 1_000_000, max: 10_000_000),
            arguments.Number("--rounds", quick ? 1 : 5, max: 100),
            arguments.Number("--base-port", 27_000, max: 65_000));
        arguments.End();
        return options.Parts.Except(Measurements.Keys).FirstOrDefault() is { } unknown
            ? throw new FormatException($"--parts: '{unknown}' is unknown.")
            : options;
    }

    public int Execute()
    {
        foreach (var part in Parts)
        {
            Measurements[part](this);
        }

        return 0;
    }

    /// <summary>Starts a single node without persistence, filled with <paramref name="keys"/> keys.</summary>
    public ServerProcess StartNode(int keys = 0)
    {
        var node = ServerProcess.StartAkkaKv(Program, "akkakv.persistence.save=");
        using var connection = new RespConnection(node.Port);
        connection.FillNumbered(keys);
        return node;
    }
}
