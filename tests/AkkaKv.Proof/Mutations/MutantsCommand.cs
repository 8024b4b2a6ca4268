using System.CommandLine;

namespace AkkaKv.Proof.Mutations;

/// <summary><c>mutants</c>: makes known mistakes in a copy of the cores and shows what finds them.</summary>
internal static class MutantsCommand
{
    /// <summary>Describes the command.</summary>
    public static Command Create()
    {
        var command = new Command("mutants", "Make mistakes in a copy of the cores, one at a time, and show which check finds each and how soon; 0: all were found.");
        var only = new Option<string>("--only") { Description = "Only those whose name, or who should find them, contains this: simulator quorum. | separates alternatives.", DefaultValueFactory = _ => "" };
        var seeds = new Option<int>("--seeds") { Description = "Simulated worlds for each before it counts as not found.", DefaultValueFactory = _ => 5_000 };
        var worlds = new Option<int?>("--worlds") { Description = "Give each to this many random simulated clusters instead of the check that is listed for it." };
        var from = new Option<int>("--from") { Description = "With --worlds: the first seed.", DefaultValueFactory = _ => 1 };
        command.Add(only);
        command.Add(seeds);
        command.Add(worlds);
        command.Add(from);
        command.SetAction(async (parsed, _) =>
        {
            var chosen = MutantList.Read().Where(mutant => $"{mutant.Name}\n{mutant.Finder}" is var text
                && parsed.GetValue(only)!.Split('|').Any(part => text.Contains(part, StringComparison.OrdinalIgnoreCase))).ToList();
            var hunt = parsed.GetValue(worlds) is { } count
                ? new WorldHunt(parsed.GetValue(from), count, Console.Out).RunAsync(chosen)
                : new MutantHunt(parsed.GetValue(seeds), Console.Out).RunAsync(chosen);
            return await hunt ? 0 : 1;
        });
        return command;
    }
}
