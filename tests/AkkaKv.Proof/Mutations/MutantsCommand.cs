using System.CommandLine;

namespace AkkaKv.Proof.Mutations;

/// <summary>The <c>mutants</c> command: introduces known bugs into a copy of the sources, and shows which tests detect them.</summary>
internal static class MutantsCommand
{
    /// <summary>Defines the <c>mutants</c> command and its options.</summary>
    public static Command Create()
    {
        var command = new Command("mutants", "Make mistakes in a copy of the cores, one at a time, and show which check finds each; 0: all were found.");
        var only = new Option<string>("--only")
        {
            Description = "Only those whose name or test filter contains this. | separates alternatives.",
            DefaultValueFactory = _ => "",
        };
        var worlds = new Option<int?>("--worlds")
        {
            Description = "Instead of running tests, give each that is marked 'worlds' to this many random simulated clusters.",
        };
        var from = new Option<int>("--from") { Description = "With --worlds: the first seed.", DefaultValueFactory = _ => 1 };
        command.Add(only);
        command.Add(worlds);
        command.Add(from);
        command.SetAction(async (parsed, _) =>
        {
            var chosen = MutantList.Read().Where(mutant => $"{mutant.Name}\n{mutant.Tests?.Filter}" is var text
                && parsed.GetValue(only)!.Split('|').Any(part => text.Contains(part, StringComparison.OrdinalIgnoreCase))).ToList();
            var hunt = parsed.GetValue(worlds) is { } count
                ? new MutantSimulationRun(parsed.GetValue(from), count, Console.Out).RunAsync([.. chosen.Where(mutant => mutant.Worlds is not null)])
                : new MutantTestRun(Console.Out).RunAsync([.. chosen.Where(mutant => mutant.Tests is not null)]);
            return await hunt ? 0 : 1;
        });
        return command;
    }
}
