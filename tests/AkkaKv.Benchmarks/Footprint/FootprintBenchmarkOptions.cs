using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Footprint;

/// <summary>Options of the idle-cost and GC-pause benchmarks; see <see cref="Usage"/>.</summary>
internal sealed record FootprintBenchmarkOptions(string AkkaKvProgram, TimeSpan Time, int Keys, int BasePort)
{
    public const string Usage =
        """
        rest, pauses [--akkakv PATH] [--seconds N] [--keys N] [--base-port PORT] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --seconds N        how long each measurement lasts (15); rest waits as long before it
          --keys N           keys of the load for pauses (1000000)
          --base-port PORT   first port of the topology (7300)
          --quick            two seconds, 10,000 keys
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static FootprintBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new FootprintBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), TimeSpan.FromSeconds(arguments.Number("--seconds", quick ? 2 : 15, max: 3600)),
            arguments.Number("--keys", quick ? 10_000 : 1_000_000), arguments.Number("--base-port", 7300, max: 65_000));
        arguments.End();
        return options;
    }
}
