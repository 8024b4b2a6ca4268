using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Documents;

/// <summary>Options of <see cref="JsonAndBloomBenchmark"/>; see <see cref="Usage"/>.</summary>
internal sealed record DocumentBenchmarkOptions(string AkkaKvProgram, int Rounds, TimeSpan RoundTime, int Count)
{
    public const string Usage =
        """
        documents [--akkakv PATH] [--rounds N] [--round-ms N] [--count N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --rounds N         turns of each request (21)
          --round-ms N       length of a turn (25)
          --count N          documents whose memory is measured (1000000)
          --quick            one round, 10,000 documents
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static DocumentBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new DocumentBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Number("--rounds", quick ? 1 : 21, max: 1000),
            TimeSpan.FromMilliseconds(arguments.Number("--round-ms", 25, max: 60_000)), arguments.Number("--count", quick ? 10_000 : 1_000_000));
        arguments.End();
        return options;
    }
}
