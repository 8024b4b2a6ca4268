using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>Options of the benchmarks that compare a whole cluster with replicated peers; see <see cref="Usage"/>.</summary>
internal sealed record WholeClusterOptions(
    string AkkaKvProgram, string Before, string[] Clusters, string[] Peers, int Rounds, TimeSpan WarmUp, int Jobs, int Arrivals, int BasePort)
{
    public const string Usage =
        """
        cluster|arrivals|handshakes|percentiles|fsync|jobs|kills [--akkakv PATH] [--before PATH] [--clusters LIST] [--peers LIST] [--rounds N] [--seconds N] [--jobs N] [--clients N] [--base-port N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --before PATH      for kills: an earlier akkakv to compare with
          --clusters LIST    start: three members of `akkakv start`; 1, 3: `akkakv local` with so many shards (all)
          --peers LIST       the ratios are over the first that is installed (redis,valkey)
          --rounds N         the turns that each server gets (9)
          --seconds N        unmeasured load before the turns, in which .NET optimises the code (20)
          --jobs N           the jobs of one turn; with few, the time of starting hides the differences (10000)
          --clients N        the clients that connect together, after a tenth of them have done so; for kills, the idle ones (9000)
          --base-port N      the first cluster's port (7200)
          --quick            tiny sizes that only show that the benchmark works
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static WholeClusterOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new WholeClusterOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            arguments.Text("--before", ""),
            arguments.Choices("--clusters", quick ? ["start", "1"] : ["start", "1", "3"]),
            [.. arguments.Choices("--peers", ["redis", "valkey"])
                .Select(peer => peer == "redis" ? ComparedServerExecutables.Redis : ComparedServerExecutables.Valkey)],
            arguments.Number("--rounds", quick ? 1 : 9),
            TimeSpan.FromSeconds(arguments.Number("--seconds", quick ? 1 : 20)),
            arguments.Number("--jobs", quick ? 50 : 10_000),
            arguments.Number("--clients", quick ? 100 : 9000),
            arguments.Number("--base-port", 7200, max: 60_000));
        arguments.End();
        return options;
    }
}
