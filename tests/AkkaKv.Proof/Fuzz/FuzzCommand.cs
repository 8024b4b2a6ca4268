using System.CommandLine;
using System.Diagnostics;
using AkkaKv.Proof.Fuzz.Coverage;

namespace AkkaKv.Proof.Fuzz;

/// <summary>The <c>fuzz</c> command: fuzzes all parsers of untrusted bytes for a given time, or reruns one input.</summary>
internal static class FuzzCommand
{
    /// <summary>Defines the <c>fuzz</c> command and its options.</summary>
    public static Command Create()
    {
        var command = new Command(
            "fuzz", "Give random and mutated inputs to everything that parses bytes from outside; 0: nothing found, 1: inputs are written to files.");
        var minutes = new Option<double>("--minutes") { Description = "How long, all targets together.", DefaultValueFactory = _ => 5 };
        var target = new Option<string>("--target") { Description = $"Only this one: {string.Join(", ", FuzzTargets.Names)}.", DefaultValueFactory = _ => "" };
        var seed = new Option<int>("--seed") { Description = "Decides all inputs.", DefaultValueFactory = _ => Environment.TickCount & 0xFFFFFF };
        var folder = new Option<string>("--folder") { Description = "Where inputs with findings are written.", DefaultValueFactory = _ => "fuzz-findings" };
        var input = new Option<string>("--input") { Description = "Run this file, once.", DefaultValueFactory = _ => "" };
        foreach (Option option in (Option[])[minutes, target, seed, folder, input])
        {
            command.Add(option);
        }

        command.SetAction(async (parsed, cancel) =>
        {
            string one = parsed.GetValue(target)!;
            if (one.Length > 0 && !FuzzTargets.Names.Contains(one))
            {
                await Console.Error.WriteLineAsync($"--target: there is no '{one}'; there are {string.Join(", ", FuzzTargets.Names)}");
                return 2;
            }
            if (parsed.GetValue(input) is { Length: > 0 } file)
            {
                return Again(one, file);
            }

            string[] targets = one.Length > 0 ? [one] : [.. FuzzTargets.Names];
            var options = new FuzzOptions(
                targets, TimeSpan.FromMinutes(parsed.GetValue(minutes)) / targets.Length, parsed.GetValue(seed), parsed.GetValue(folder)!);
            Console.WriteLine($"seed {options.Seed}, {options.PerTarget.TotalSeconds:0} s for each target");
            return await FuzzSupervisor.RunAsync(options, Console.Out, cancel) ? 0 : 1;
        });
        return command;
    }

    /// <summary>Defines the command that fuzzes a single target, which <see cref="FuzzSupervisor"/> starts in a child process.</summary>
    public static Command CreateOne()
    {
        var command = new Command("fuzz-one", "Fuzz one target in this process.") { Hidden = true };
        var target = new Option<string>("--target") { Required = true };
        var seconds = new Option<double>("--seconds") { Required = true };
        var seed = new Option<int>("--seed") { Required = true };
        var folder = new Option<string>("--folder") { Required = true };
        var current = new Option<string>("--current") { Required = true };
        foreach (Option option in (Option[])[target, seconds, seed, folder, current])
        {
            command.Add(option);
        }

        command.SetAction(parsed =>
        {
            // Set up branch coverage recording before any instrumented code runs.
            BranchCoverageMap? map = BranchCoverageMap.Attach();
            using var announced = new CurrentFuzzInputFile(parsed.GetValue(current)!);
            using IFuzzTarget one = FuzzTargets.Make(parsed.GetValue(target)!);
            var clock = Stopwatch.StartNew();
            double limit = parsed.GetValue(seconds);
            var inputs = new FuzzInputs(one, parsed.GetValue(seed));
            (_, FuzzFinding? finding) = FuzzLoop.Run(one, inputs, _ => clock.Elapsed.TotalSeconds > limit, map, announced.Announce);
            if (map is not null)
            {
                Console.WriteLine($"{one.Name}: {map.Count} branches were taken, {inputs.KeptCount} inputs did something new");
            }

            if (finding is null)
            {
                return 0;
            }

            Console.WriteLine(FuzzSupervisor.Write(parsed.GetValue(folder)!, one.Name, finding));
            return FuzzSupervisor.ExitWithFinding;
        });
        return command;
    }

    private static int Again(string target, string file)
    {
        if (target.Length == 0)
        {
            Console.Error.WriteLine("--input needs --target");
            return 2;
        }
        using IFuzzTarget one = FuzzTargets.Make(target);
        string? what = FuzzLoop.Try(one, File.ReadAllBytes(file));
        Console.WriteLine(what ?? "nothing found");
        return what is null ? 0 : 1;
    }
}
