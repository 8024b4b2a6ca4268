using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Proof.Mutations;

/// <summary>
/// Gives each mutant to random simulated clusters, whatever test is listed for it. This measures the simulator: a fault that only a test written for it
/// finds would not have been found before somebody thought of it.
/// </summary>
/// <param name="from">The first seed.</param>
/// <param name="worlds">Worlds for each mutant before it counts as not found.</param>
/// <param name="output">Gets the table, a row at a time.</param>
internal sealed partial class WorldHunt(int from, int worlds, TextWriter output)
{
    private const string Simulator = "AkkaKv.Simulation";

    private static readonly TimeSpan RunTimeMax = TimeSpan.FromHours(1);

    /// <summary>False if one was not found.</summary>
    public async Task<bool> RunAsync(IReadOnlyList<Mutant> mutants)
    {
        using var sources = new SourceCopy();
        var found = 0;
        await output.WriteLineAsync("| mistake | seed | worlds tried | checker |\n|---|---|---|---|");
        foreach (var mutant in mutants)
        {
            var written = await HuntAsync(sources, mutant);
            var failure = Failure().Matches(written).MinBy(match => long.Parse(match.Groups["seed"].Value, CultureInfo.InvariantCulture));
            var seed = failure?.Groups["seed"].Value;
            var counts = seed is not null && (await SimulateAsync(sources, "--seed", seed)).ExitCode == 0;
            found += counts ? 1 : 0;
            var verdict = counts ? seed : seed is null ? "**none**" : $"**{seed} fails without the mutant, too**";
            await output.WriteLineAsync($"| {mutant.Name} | {verdict} | {Summary().Match(written).Groups["count"].Value} | {failure?.Groups["checker"].Value} |");
        }
        await output.WriteLineAsync($"\n{found} of {mutants.Count} found");
        return found == mutants.Count;
    }

    private async Task<string> HuntAsync(SourceCopy sources, Mutant mutant)
    {
        using var built = await sources.BuildMutantAsync(mutant, Simulator);
        return (await SimulateAsync(sources, "--seeds", Text(worlds), "--from", Text(from), "--with", mutant.Worlds ?? "", "--until-failure")).Output;
    }

    private static Task<(int ExitCode, string Output)> SimulateAsync(SourceCopy sources, params string[] arguments) =>
        sources.RunAsync(RunTimeMax, "dotnet", [SourceCopy.AssemblyOf(Simulator), .. arguments]);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^seed (?<seed>\d+) failed: (?<checker>[^:\n]+)", RegexOptions.Multiline)]
    private static partial Regex Failure();

    [GeneratedRegex(@"^(?<count>\d+) worlds of seeds", RegexOptions.Multiline)]
    private static partial Regex Summary();
}
