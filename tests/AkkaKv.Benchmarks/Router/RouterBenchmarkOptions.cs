using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Router;

/// <summary>Options of the router benchmark; see <see cref="Usage"/>.</summary>
internal sealed record RouterBenchmarkOptions(string AkkaKvProgram, int Rounds, int Seconds, int BasePort)
{
    public const string Usage =
        """
        router [--akkakv PATH] [--rounds N] [--seconds N] [--base-port PORT] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --rounds N         rounds of which the median is shown (7)
          --seconds N        about how long each load lasts (2)
          --base-port PORT   first port of the topology (7200)
          --quick            one round of one second each
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static RouterBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new RouterBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Number("--rounds", quick ? 1 : 7, max: 100),
            arguments.Number("--seconds", quick ? 1 : 2, max: 60), arguments.Number("--base-port", 7200, max: 65_000));
        arguments.End();
        return options;
    }
}
