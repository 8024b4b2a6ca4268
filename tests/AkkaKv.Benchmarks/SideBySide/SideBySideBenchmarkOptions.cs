using AkkaKv.Benchmarks.Rates;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>Options of the side-by-side throughput benchmark; see <see cref="Usage"/>.</summary>
internal sealed record SideBySideBenchmarkOptions
{
    public const string Usage =
        """
        redis [--akkakv PATH] [--before PATH] [--peers LIST] [--tests get,set] [--pipelines 1,16,64] [OPTION]…
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --before PATH      a second akkakv program to compare it with
          --peers LIST       redis,valkey,garnet,floor (all that are on the PATH), or none
          --rounds N         rounds of which the median is shown (9); a confidence interval needs 6
          --round-ms N       a server's time in each round (100)
          --requests N       instead of a time: requests of a round without pipelining; with it ten times as many
          --warm-up-ms N     load before each test, repeated while a server still compiles code (400)
          --keys N           keys, or elements of the collection (1000000)
          --tests LIST       ping,set,get,incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,lrange_100,mset,xadd,evalsha (all of these);
                             large: set_1k, get_1k and so on with 4k, 16k, 64k, 256k, 1m and 4m
          --pipelines LIST   requests in flight on each connection (1,16,64)
          --connections N    connections (50, with large values 10)
          --against-itself   redis-server against redis-server: shows how far to trust the ratios on this machine
          --garnet PATH      Garnet's program, which `dotnet tool install garnet-server` brings
          --shared           servers and load generator share all processors; by default it has one and they have the others
          --details          also latencies, and how busy the servers and the load generator were
          --quick            one short round over 20,000 keys
        """;

    private static readonly string[] AllPeers = ["redis", "valkey", "garnet", "floor"];

    /// <summary>The path of the akkakv executable built from src/AkkaKv.Server, in the same build configuration as this benchmark.</summary>
    public static string BuiltProgram { get; } = FindBuiltProgram();

    public required string AkkaKvProgram { get; init; }

    public required int Rounds { get; init; }

    /// <summary>A second akkakv build to compare with; empty for none.</summary>
    public required string Before { get; init; }

    public required string[] Peers { get; init; }

    public required TimeSpan RoundTime { get; init; }

    /// <summary>The number of requests per round; with 0 a round lasts <see cref="RoundTime"/>.</summary>
    public required int Requests { get; init; }

    public required TimeSpan WarmUp { get; init; }

    public required int Keys { get; init; }

    public required bool SharesProcessors { get; init; }

    public required bool ShowsDetails { get; init; }

    public required ThroughputTestCase[] Tests { get; init; }

    public required int[] Pipelines { get; init; }

    public required bool AgainstItself { get; init; }

    /// <summary>The name or path of the garnet-server program.</summary>
    public required string Garnet { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static SideBySideBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new SideBySideBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", BuiltProgram),
            Rounds = arguments.Number("--rounds", quick ? 1 : 9, max: 1000),
            Requests = arguments.Number("--requests", 0, max: 10_000_000),
            Before = arguments.Text("--before", ""),
            Peers = arguments.Choices("--peers", [.. AllPeers, "none"]),
            RoundTime = TimeSpan.FromMilliseconds(arguments.Number("--round-ms", quick ? 20 : 100, max: 10_000)),
            WarmUp = TimeSpan.FromMilliseconds(arguments.Number("--warm-up-ms", quick ? 20 : 400, max: 10_000)),
            Keys = arguments.Number("--keys", quick ? 20_000 : 1_000_000),
            SharesProcessors = arguments.Flag("--shared") || Environment.ProcessorCount == 1,
            ShowsDetails = arguments.Flag("--details"),
            Tests = [.. arguments.List("--tests", [])
                .SelectMany(name => name == "large"
                    ? ThroughputTestCase.Large
                    : [ThroughputTestCase.Find(name) ?? throw arguments.Wrong($"'{name}' is no test.")])],
            Pipelines = arguments.Numbers("--pipelines", [1, 16, 64], max: 10_000),
            AgainstItself = arguments.Flag("--against-itself"),
            Garnet = arguments.Text("--garnet", SideBySide.ComparedServerExecutables.Garnet),
        };
        var connections = arguments.Number("--connections", 0, max: 10_000);
        arguments.End();
        var tests = options.Tests.Length > 0 ? options.Tests : ThroughputTestCase.All;
        return options with { Tests = [.. tests.Select(test => connections == 0 ? test : test with { Connections = connections })] };
    }

    // Derives the akkakv path from this program's: tests/AkkaKv.Benchmarks/bin/Release/net11.0/ gives src/AkkaKv.Server/bin/Release/net11.0/akkakv.
    private static string FindBuiltProgram()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var root = output.Parent?.Parent?.Parent?.Parent?.Parent?.FullName ?? ".";
        var name = OperatingSystem.IsWindows() ? "akkakv.exe" : "akkakv";
        return Path.Combine(root, "src", "AkkaKv.Server", "bin", output.Parent?.Name ?? "Release", output.Name, name);
    }
}
