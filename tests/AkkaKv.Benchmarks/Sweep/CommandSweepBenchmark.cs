using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Sweep;

/// <summary>The processor time of some hundred command shapes beside Redis's, which shows what the common commands hide.</summary>
internal static class CommandSweepBenchmark
{
    public const string Usage =
        """
        commands [--akkakv PATH] [--size N] [--groups A,B] [--all] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --size N           elements of the large collections; clients, patterns and users grow with it (10000)
          --groups A,B       only these groups of Sweep/shapes.txt
          --all              list every shape, not only those that miss the goal
          --quick            two short rounds at a size of 1000
        """;

    private const double RatioGoal = 1.3;
    private const double RatioMax = 2;

    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var (isQuick, listsAll) = (arguments.Flag("--quick"), arguments.Flag("--all"));
        var program = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram);
        var size = arguments.Number("--size", isQuick ? 1_000 : 10_000, max: 150_000);
        var groups = new CommandShapes(size).Read();
        var chosen = arguments.Choices("--groups", [.. groups.Select(group => group.Name)]);
        arguments.End();
        if (!ComparedServerExecutables.IsAvailable($"redis-server{ComparedServerExecutables.RedisSuffix}"))
        {
            return 2;
        }

        using var ours = ServerProcess.StartAkkaKv(program, "akkakv.redis-version=8.8", "akkakv.persistence.save=");
        using var theirs = ServerProcess.StartPeer(ComparedServerExecutables.Redis);
        List<ShapeCost> costs = [.. groups.Where(group => chosen.Contains(group.Name)).SelectMany(group => Measure(group, ours, theirs, size, isQuick))];
        Console.WriteLine($"Of {costs.Count} shapes at a size of {size:N0}, {costs.Count(cost => cost.Ratio < 1)} take less time than in "
            + $"{ComparedServerExecutables.Describe(theirs)}. {costs.Count(cost => cost.Ratio > RatioGoal)} take over {RatioGoal} times as long, "
            + $"and {costs.Count(cost => cost.Ratio > RatioMax)} over {RatioMax} times.");
        MarkdownTable.Header("group", "commands", "AkkaKv, µs", "Redis, µs", "ratio");
        foreach (var cost in costs.Where(cost => listsAll || cost.Ratio > RatioGoal).OrderByDescending(cost => cost.Ratio))
        {
            MarkdownTable.Row(cost.Group, $"`{cost.Shape}`", MarkdownTable.Number(cost.Ours), MarkdownTable.Number(cost.Theirs), $"{cost.Ratio:N2}");
        }

        return 0;
    }

    private static List<ShapeCost> Measure(ShapeGroup group, ServerProcess ours, ServerProcess theirs, int size, bool isQuick)
    {
        var (rounds, duration) = isQuick ? (2, TimeSpan.FromMilliseconds(2)) : (8, TimeSpan.FromMilliseconds(25));
        using ShapeRunner our = new(ours, group, size), their = new(theirs, group, size);
        for (var round = 0; round < rounds; round++)
        {
            if (group.Shapes.Find(shape => our.Measure(shape, duration) != their.Measure(shape, duration)) is { } disputed)
            {
                throw new InvalidOperationException($"Only one of the servers refuses {disputed}.");
            }

            // .NET optimises hot code only after a pause in which no new code has run.
            Thread.Sleep(isQuick ? 0 : 300);
        }

        return group.Shapes.ConvertAll(shape => new ShapeCost(group.Name, shape, our.MicrosecondsOf(shape), their.MicrosecondsOf(shape)));
    }

    private sealed record ShapeCost(string Group, string Shape, double Ours, double Theirs)
    {
        public double Ratio => Ours / Theirs;
    }
}
