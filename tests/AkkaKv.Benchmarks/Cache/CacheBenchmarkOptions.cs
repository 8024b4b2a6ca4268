using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Cache;

/// <summary>Options of the cache benchmark; see <see cref="Usage"/>.</summary>
internal sealed record CacheBenchmarkOptions
{
    public const string Usage =
        """
        cache [--akkakv PATH] [--minutes N | --seconds N] [--rate N] [--megabytes N] [--scale N] [--policies LIST] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --minutes N        how long in all; each policy gets its part (60)
          --seconds N        the same in seconds
          --rate N           writes a second, and as many reads (10000)
          --megabytes N      maxmemory (100)
          --scale N          values N times as large as 16 bytes to 16 KB (1)
          --policies LIST    policies of eviction (all eight)
          --quick            a minute, with allkeys-lru and volatile-ttl
        """;

    public static readonly string[] Policies =
        ["noeviction", "allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl"];

    public required string AkkaKvProgram { get; init; }

    public required TimeSpan Duration { get; init; }

    public required int Rate { get; init; }

    public required int Megabytes { get; init; }

    public required int Scale { get; init; }

    public required string[] Chosen { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static CacheBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new CacheBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Duration = TimeSpan.FromSeconds(arguments.Number("--seconds", 60 * arguments.Number("--minutes", quick ? 1 : 60, max: 1_000_000))),
            Rate = arguments.Number("--rate", 10_000, max: 1_000_000),
            Megabytes = arguments.Number("--megabytes", 100),
            Scale = arguments.Number("--scale", 1, max: 64),
            Chosen = arguments.List("--policies", quick ? ["allkeys-lru", "volatile-ttl"] : Policies),
        };
        arguments.End();
        return options.Chosen.Except(Policies).FirstOrDefault() is { } unknown ? throw arguments.Wrong($"'{unknown}' is no policy.") : options;
    }
}
