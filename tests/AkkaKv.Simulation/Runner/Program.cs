using System.Globalization;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Places;
using AkkaKv.Simulation.Slots;

namespace AkkaKv.Simulation.Runner;

/// <summary>Many worlds, or one in detail.</summary>
internal static class Program
{
    private const string Usage = """
        --seeds N [--from S] [--workers W] [--until-failure]
            runs N worlds, the first with seed S (1), W at a time (one for each processor), and reports what happened
        --seed N [--trace | --messages]
            runs one world; prints what happened in it, or every message as well
        --false-alarms MINUTES
            how often sentinels take a master for down that is not, in networks from good to bad, in so many simulated minutes each
        --fleet
            clusters of 10, 100 and 1,000 nodes whose masters all die at once, and how many messages they exchange
        --slots N [--from S]
            runs N worlds of several shards, in which slots are given from one to another
        --places N [--from S] | --place SEED
            runs N worlds in which data nodes come and go and the sentinels give them places, or shows one
        --theme NAME ...
            before --seed or --seeds: gives all worlds this theme, which otherwise every fifth has one of:
        """;

    public static int Main(string[] arguments)
    {
        if (arguments is not ["--models", .. var modelArguments])
            return ClusterCommand.Run(arguments);
        arguments = modelArguments;
        WorldTheme? theme = null;
        if (arguments is ["--theme", var name, .. var others] && (theme = WorldTheme.Find(name)) is not null)
            arguments = others;
        switch (arguments)
        {
            case ["--seed", var text] when TryParse(text, out var seed):
                return Replay(seed, theme, TraceLevel.Events, isShown: false);
            case ["--seed", var text, "--trace"] when TryParse(text, out var seed):
                return Replay(seed, theme, TraceLevel.Events, isShown: true);
            case ["--seed", var text, "--messages"] when TryParse(text, out var seed):
                return Replay(seed, theme, TraceLevel.Messages, isShown: true);
            case ["--seeds", var text, .. var rest] when TryParse(text, out var count) && TryParse(rest, out var from, out var workers, out var endsEarly):
                return new SwarmRun(from, count, workers, endsEarly, Console.Out, theme).Run() ? 0 : 1;
            case ["--false-alarms", var text] when int.TryParse(text, CultureInfo.InvariantCulture, out var minutes) && minutes > 0:
                return new FalseAlarms(minutes, Console.Out).Run() ? 0 : 1;
            case ["--fleet"]:
                return new Fleet(Console.Out).Run() ? 0 : 1;
            case ["--slots", var text] when TryParse(text, out var count):
                return RunSlots(1, count);
            case ["--slots", var text, "--from", var begin] when TryParse(text, out var count) && TryParse(begin, out var from):
                return RunSlots(from, count);
            case ["--places", var text] when TryParse(text, out var count):
                return RunPlaces(1, count);
            case ["--places", var text, "--from", var begin] when TryParse(text, out var count) && TryParse(begin, out var from):
                return RunPlaces(from, count);
            case ["--place", var text] when TryParse(text, out var seed):
                PlaceWorld.Run(seed, trace: Console.WriteLine);
                return 0;
            default:
                Console.Error.WriteLine($"{Usage}\n    {string.Join(", ", WorldTheme.All.Concat(WorldTheme.ByName).Select(known => known.Name))}");
                return 2;
        }
    }

    private static int Replay(ulong seed, WorldTheme? theme, TraceLevel trace, bool isShown)
    {
        var outcome = Simulator.Run(seed, trace: trace, theme: theme);
        if (isShown)
        {
            Console.WriteLine(outcome.Options);
            foreach (var line in outcome.Trace)
                Console.WriteLine(line);
        }
        Console.WriteLine(outcome.Statistics);
        Console.WriteLine($"trace: {outcome.Trace.Count} lines, hash {outcome.TraceHash}");
        Console.WriteLine(outcome.Violation is null ? $"seed {seed} passed" : outcome.Describe());
        return outcome.Violation is null ? 0 : 1;
    }

    private static int RunSlots(ulong from, ulong count)
    {
        var changes = 0L;
        var failed = RunAll(from, count, seed => Interlocked.Add(ref changes, SlotWorld.Run(seed).Newest!.Version - 1));
        Console.WriteLine($"{count} worlds of several shards, {changes} changes of their slot maps, {failed} failed");
        return failed == 0 ? 0 : 1;
    }

    private static int RunPlaces(ulong from, ulong count)
    {
        var (writes, moves, places) = (0L, 0L, 0L);
        var failed = RunAll(from, count, seed =>
        {
            var checks = PlaceWorld.Run(seed);
            Interlocked.Add(ref writes, checks.Writes);
            Interlocked.Add(ref moves, checks.Moves);
            Interlocked.Add(ref places, checks.Places);
        });
        Console.WriteLine($"{count} worlds of nodes that come and go, {places} places given, {moves} moves of slots, {writes} writes, {failed} failed");
        return failed == 0 ? 0 : 1;
    }

    private static int RunAll(ulong from, ulong count, Action<ulong> run)
    {
        var failed = 0;
        Parallel.For((long)from, (long)(from + count), seed =>
        {
            if (InvariantViolation.Of(() => run((ulong)seed)) is not { } violation)
                return;
            Interlocked.Increment(ref failed);
            Console.WriteLine($"seed {seed}: {violation.Message}");
        });
        return failed;
    }

    private static bool TryParse(string text, out ulong number) => ulong.TryParse(text, CultureInfo.InvariantCulture, out number);

    private static bool TryParse(string[] rest, out ulong from, out int workers, out bool endsEarly)
    {
        (from, workers) = (1, Environment.ProcessorCount);
        endsEarly = rest is [.., "--until-failure"];
        if (endsEarly)
            rest = rest[..^1];
        for (; rest is [var name, var value, .. var others]; rest = others)
        {
            var isKnown = name switch
            {
                "--from" => TryParse(value, out from),
                "--workers" => int.TryParse(value, CultureInfo.InvariantCulture, out workers) && workers > 0,
                _ => false,
            };
            if (!isKnown)
                return false;
        }
        return rest.Length == 0;
    }
}
