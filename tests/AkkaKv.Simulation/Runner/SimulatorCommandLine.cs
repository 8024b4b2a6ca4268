using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Runner;

/// <summary>The simulator's command line, which runs many simulations, or one in detail.</summary>
internal static class SimulatorCommandLine
{
    private const string Usage = """
        --seeds N | --minutes N  [--from S] [--workers W] [--until-failure]
            runs worlds from seed S (1), W at a time (one for each processor), and reports what happened in them
        --with WORD,WORD/WORD
            with --seeds or --minutes: skips the worlds that lack one of these features; a slash separates alternatives
        --seed N [--trace | --messages]
            runs one world, and prints its events and logs, or every client's request as well
        --faults NAME,NAME
            with either: only these faults and actions, of:
        """;

    public static int Run(string[] arguments)
    {
        var (plan, seed, trace) = (new SimulationBatchPlan(), (ulong?)null, TraceLevel.None);
        for (var index = 0; index < arguments.Length; index++)
        {
            var text = arguments.ElementAtOrDefault(index + 1) ?? "";
            var isNumber = ulong.TryParse(text, CultureInfo.InvariantCulture, out var number);
            switch (arguments[index])
            {
                case "--trace": trace = TraceLevel.Events; continue;
                case "--messages": trace = TraceLevel.Messages; continue;
                case "--until-failure": plan = plan with { EndsAtFailure = true }; continue;
                case "--seed" when isNumber: seed = number; break;
                case "--seeds" when isNumber: plan = plan with { Count = number }; break;
                case "--minutes" when isNumber: plan = plan with { Duration = TimeSpan.FromMinutes((double)number) }; break;
                case "--from" when isNumber: plan = plan with { From = number }; break;
                case "--workers" when isNumber && number > 0: plan = plan with { Workers = (int)number }; break;
                case "--faults"
                    when text.Split(',').All(name => FaultSchedule.Known.Any(kind => kind.Name == name)):
                    plan = plan with { Faults = text.Split(',') }; break;
                case "--with": plan = plan with { Filter = new SeedFeatureFilter(text) }; break;
                default:
                    Console.Error.WriteLine($"Unknown option or wrong value: {arguments[index]} {text}".TrimEnd());
                    return ShowUsage();
            }
            index++;
        }

        if (plan.Filter.FindUnknownWord() is { } unknown)
        {
            Console.Error.WriteLine($"No world has '{unknown}'. Worlds have: {string.Join(", ", SeedFeatureFilter.KnownWords())}");
            return 2;
        }

        return seed is { } one ? Replay(one, trace, plan.Faults)
            : plan.Count == ulong.MaxValue && plan.Duration == TimeSpan.MaxValue ? ShowUsage()
            : new SimulationBatch(plan, Console.Out).Run() ? 0 : 1;
    }

    private static int ShowUsage()
    {
        Console.Error.WriteLine($"{Usage}\n    {string.Join(", ", FaultSchedule.Known.Select(kind => kind.Name))}");
        return 2;
    }

    private static int Replay(ulong seed, TraceLevel shown, IReadOnlyList<string>? faults)
    {
        var outcome = ClusterSimulationRun.Run(seed, shown == TraceLevel.None ? TraceLevel.Events : shown, faults);
        if (shown != TraceLevel.None)
        {
            Console.WriteLine(string.Join('\n', outcome.Trace));
        }

        Console.WriteLine(ClusterSimulationResult.Show(outcome.Counts));
        Console.WriteLine($"trace: {outcome.Trace.Count} lines, hash {outcome.TraceHash}");
        Console.WriteLine(outcome.Violation is null ? $"seed {seed} passed" : outcome.Describe());
        return outcome.Violation is null ? 0 : 1;
    }
}
