namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>Options of the startup-time benchmark; see <see cref="Usage"/>.</summary>
internal sealed record StartupBenchmarkOptions
{
    public const string Usage =
        """
        start [--akkakv PATH] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --rounds N         starts of which the median is shown (10)
          --quick            3 of them
        """;

    public required string AkkaKvProgram { get; init; }

    public required int Rounds { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static StartupBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new StartupBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Rounds = arguments.Number("--rounds", quick ? 3 : 10, max: 1000),
        };
        arguments.End();
        return options;
    }
}
