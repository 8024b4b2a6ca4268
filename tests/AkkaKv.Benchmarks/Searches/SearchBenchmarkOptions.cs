using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Searches;

/// <summary>Options of <see cref="SearchBenchmark"/>; see <see cref="Usage"/>.</summary>
internal sealed record SearchBenchmarkOptions(string AkkaKvProgram, int Count, int Rounds)
{
    public const string Usage =
        """
        search [--akkakv PATH] [--count N] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --count N          documents in the small index, at least 100; the large one has ten times as many (100000)
          --rounds N         turns of each request (15)
          --quick            one round, 1,000 documents
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static SearchBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new SearchBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Number("--count", quick ? 1000 : 100_000, max: 10_000_000),
            arguments.Number("--rounds", quick ? 1 : 15, max: 1000));
        arguments.End();
        return options.Count >= 100 ? options : throw arguments.Wrong("--count is less than 100.");
    }
}
