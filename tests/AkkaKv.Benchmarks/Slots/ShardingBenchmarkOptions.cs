using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>Options of the sharding benchmarks; see <see cref="Usage"/>.</summary>
internal sealed record ShardingBenchmarkOptions(string AkkaKvProgram, int Shards, int Nodes, int Rounds, int BasePort, TimeSpan RoundTime, int Keys)
{
    public const string Usage =
        """
        shards, fleet, transactions [--akkakv PATH] [--shards N] [--nodes N] [--rounds N] [--seconds N] [--keys N] [--base-port PORT] [--before PATH]
          [--rows A,B] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --shards N         shards (3)
          --nodes N          data nodes of each (1); with more than one, fleet kills masters
          --rounds N         rounds of which the median is shown (7)
          --seconds N        fleet: how long a round lasts; transactions: all rounds of a load (10)
          --keys N           shards: keys of each shard; requests scale with it, and with fewer only the router is measured (1000000)
          --base-port PORT   first port of the topologies (7400)
          --before PATH      transactions: also compares requests with one key with this earlier program
          --rows A,B         transactions: some of single, controls and many (all)
          --quick            one round
        """;

    /// <summary>An earlier build; empty if there is none.</summary>
    public string Before { get; init; } = "";

    /// <summary>The groups of rows to measure.</summary>
    public string[] Rows { get; init; } = [];

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static ShardingBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var options = new ShardingBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Number("--shards", 3, max: 128),
            arguments.Number("--nodes", 1, max: 10),
            arguments.Number("--rounds", arguments.Flag("--quick") ? 1 : 7, max: 100), arguments.Number("--base-port", 7400, max: 50_000),
            TimeSpan.FromSeconds(arguments.Number("--seconds", 10, max: 600)),
            arguments.Number("--keys", ShardingOverheadBenchmark.KeysPerShard, max: 10_000_000))
        {
            Before = arguments.Text("--before", ""),
            Rows = arguments.Text("--rows", "single,controls,many").Split(','),
        };
        arguments.End();
        return options.Shards > 1 ? options : throw arguments.Wrong("--shards must be 2 at least.");
    }

    /// <summary>Starts a topology with the given number of shards.</summary>
    public LocalClusterProcesses Start(int shards, int basePort) => new(AkkaKvProgram, basePort, "--shards", $"{shards}", "--replicas", $"{Nodes - 1}");
}
