using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>Options of the slot-move benchmark; see <see cref="Usage"/>.</summary>
internal sealed record SlotMoveBenchmarkOptions
{
    public const string Usage =
        """
        slots [--akkakv PATH] [--keys N] [--hash] [--rounds N] [--base-port PORT] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --keys N           keys in the 4,096 slots that move (1,000,000)
          --hash             one hash with that many fields instead
          --rounds N         rounds of which the median is shown (3)
          --base-port PORT   first port of the topology (7400)
          --quick            one round with 50,000 keys
        """;

    public required string AkkaKvProgram { get; init; }

    public required int Keys { get; init; }

    public required bool IsOneHash { get; init; }

    public required int Rounds { get; init; }

    public required int BasePort { get; init; }

    /// <exception cref="FormatException">An argument is unknown or lacks its value; the message says which.</exception>
    public static SlotMoveBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new SlotMoveBenchmarkOptions
        {
            AkkaKvProgram = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram),
            Keys = arguments.Number("--keys", quick ? 50_000 : 1_000_000, max: 100_000_000),
            IsOneHash = arguments.Flag("--hash"),
            Rounds = arguments.Number("--rounds", quick ? 1 : 3, max: 100),
            BasePort = arguments.Number("--base-port", 7400, max: 65_000),
        };
        arguments.End();
        return options;
    }
}
