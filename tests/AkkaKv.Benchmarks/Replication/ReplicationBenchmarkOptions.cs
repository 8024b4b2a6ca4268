using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Replication;

/// <summary>Options of the replication benchmark; see <see cref="Usage"/>.</summary>
internal sealed record ReplicationBenchmarkOptions
{
    public const string Usage =
        """
        replication [--akkakv PATH] [--keys N] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --keys N           keys that a full resynchronisation sends (1000000)
          --rounds N         rounds of which the median is shown (3)
          --quick            one round with 100,000 keys
        """;

    public required string AkkaKvProgram { get; init; }

    public required int Keys { get; init; }

    public required int Rounds { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static ReplicationBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new ReplicationBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Keys = arguments.Number("--keys", quick ? 100_000 : 1_000_000),
            Rounds = arguments.Number("--rounds", quick ? 1 : 3, max: 100),
        };
        arguments.End();
        return options;
    }
}
