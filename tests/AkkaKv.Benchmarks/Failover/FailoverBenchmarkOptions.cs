using System.Globalization;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>Options of the failover benchmark; see <see cref="Usage"/>.</summary>
internal sealed record FailoverBenchmarkOptions
{
    public const string Usage =
        """
        failover [--akkakv PATH] [--kind KIND,…] [--trials N] [--redis N] [--base-port PORT] [--set PATH=VALUE]…
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --kind KIND,…      how the master goes: kill (kill -9), stop (SIGSTOP), coordinated (SENTINEL FAILOVER … COORDINATED),
                             command (FAILOVER, sent to the master itself), cut (its host is cut off: on Linux as root, in network
                             namespaces, with the settings' defaults); all unless given
          --trials N         how often, in one and the same topology, each kind (10)
          --redis N          the same with redis-server and redis-sentinel, down-after-milliseconds 1000, N times each kind that they have (0)
          --base-port PORT   first port of the topology (7300)
          --set PATH=VALUE   a setting for every process of it, e.g. akkakv.replication.quorum.nodes= for asynchronous replication
        """;

    public string AkkaKvProgram { get; init; } = SideBySideBenchmarkOptions.BuiltProgram;

    public int Trials { get; init; } = 10;

    public IReadOnlyList<FailoverKind> Kinds { get; init; } = Enum.GetValues<FailoverKind>();

    public int RedisTrials { get; init; }

    public int BasePort { get; init; } = 7300;

    public IReadOnlyList<string> Sets { get; init; } = [];

    public bool IsAsynchronous => Sets.Contains("akkakv.replication.quorum.nodes=");

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static FailoverBenchmarkOptions Parse(ReadOnlySpan<string> arguments)
    {
        var options = new FailoverBenchmarkOptions();
        for (var i = 0; i < arguments.Length; i += 2)
        {
            var value = i + 1 < arguments.Length ? arguments[i + 1] : throw new FormatException($"{arguments[i]} lacks its value.\n{Usage}");
            options = arguments[i] switch
            {
                "--akkakv" => options with { AkkaKvProgram = value },
                "--trials" => options with { Trials = Number(value, 1_000) },
                "--kind" => options with { Kinds = [.. value.Split(',').Select(Kind)] },
                "--redis" => options with { RedisTrials = Number(value, 1_000, min: 0) },
                "--set" => options with { Sets = [.. options.Sets, "--set", value] },
                "--base-port" => options with { BasePort = Number(value, 65_000) },
                _ => throw new FormatException($"{arguments[i]} is unknown.\n{Usage}"),
            };
        }
        return options;
    }

    private static FailoverKind Kind(string text) => Enum.TryParse<FailoverKind>(text, ignoreCase: true, out var kind) && !int.TryParse(text, out _)
        ? kind
        : throw new FormatException($"'{text}' is no kind of failover.\n{Usage}");

    private static int Number(string text, int max, int min = 1) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new FormatException($"'{text}' is no number from {min} to {max}.\n{Usage}");
}
