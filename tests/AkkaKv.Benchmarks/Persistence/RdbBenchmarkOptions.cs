using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Persistence;

/// <summary>Options of the RDB save and load benchmark; see <see cref="Usage"/>.</summary>
internal sealed record RdbBenchmarkOptions
{
    public const string Usage =
        """
        rdb [--akkakv PATH] [--keys N] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --keys N           keys in the file (1000000)
          --rounds N         rounds of which the median is shown (5)
          --quick            one round with 100,000 keys
        """;

    public required string AkkaKvProgram { get; init; }

    public required int Keys { get; init; }

    public required int Rounds { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static RdbBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new RdbBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Keys = arguments.Number("--keys", quick ? 100_000 : 1_000_000),
            Rounds = arguments.Number("--rounds", quick ? 1 : 5, max: 100),
        };
        arguments.End();
        return options;
    }
}
