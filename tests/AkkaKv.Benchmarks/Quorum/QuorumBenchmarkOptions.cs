using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Quorum;

/// <summary>Options of the quorum benchmark; see <see cref="Usage"/>.</summary>
internal sealed record QuorumBenchmarkOptions
{
    public const string Usage =
        """
        quorum [--akkakv PATH] [--rounds N] [--seconds N] [--warm-up N] [--base-port PORT] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --rounds N         rounds of which the median is shown (3)
          --seconds N        how long each load lasts (4)
          --warm-up N        seconds of load before that (10)
          --base-port PORT   first port of the topology (7300)
          --quick            one round of one second each
        """;

    public required string AkkaKvProgram { get; init; }

    public required int Rounds { get; init; }

    public required int Seconds { get; init; }

    public required TimeSpan WarmUp { get; init; }

    public required int BasePort { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static QuorumBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new QuorumBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Rounds = arguments.Number("--rounds", quick ? 1 : 3, max: 100),
            Seconds = arguments.Number("--seconds", quick ? 1 : 4, max: 600),
            WarmUp = TimeSpan.FromSeconds(arguments.Number("--warm-up", quick ? 1 : 10, max: 600)),
            BasePort = arguments.Number("--base-port", 7300, max: 65_000),
        };
        arguments.End();
        return options;
    }
}
