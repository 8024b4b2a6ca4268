using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Proof.Mutations;

/// <summary>
/// Runs each mutant in random simulated clusters, whatever test is listed for it. This measures how well the simulator finds bugs for which no test has been
/// written.
/// </summary>
/// <param name="from">The seed of the first simulated cluster.</param>
/// <param name="worlds">How many simulated clusters are tried before a mutant counts as undetected.</param>
/// <param name="output">Receives the result table, one row at a time.</param>
internal sealed partial class MutantSimulationRun(int from, int worlds, TextWriter output)
{
    private const string Simulator = "AkkaKv.Simulation";

    private static readonly TimeSpan RunTimeMax = TimeSpan.FromHours(1);

    /// <summary>Runs the simulations for each mutant. Returns false if any mutant was not detected.</summary>
    public async Task<bool> RunAsync(IReadOnlyList<Mutant> mutants)
    {
        using var sources = new TemporarySourceTree();
        var found = 0;
        await output.WriteLineAsync("| mistake | seed | worlds tried | checker | seeds that fail without it |\n|---|---|---|---|---|");
        foreach (var mutant in mutants)
        {
            var (failure, tried, failingAnyway) = await HuntAsync(sources, mutant);
            found += failure is null ? 0 : 1;
            await output.WriteLineAsync(
                $"| {mutant.Name} | {failure?.Groups["seed"].Value ?? "**none**"} | {tried} | {failure?.Groups["checker"].Value} | "
                    + $"{string.Join(' ', failingAnyway)} |");
        }
        await output.WriteLineAsync($"\n{found} of {mutants.Count} found");
        return found == mutants.Count;
    }

    private static long SeedOf(Match failure) => long.Parse(failure.Groups["seed"].Value, CultureInfo.InvariantCulture);

    private async Task<(Match? Failure, int Tried, List<long> FailingAnyway)> HuntAsync(TemporarySourceTree sources, Mutant mutant)
    {
        var (next, tried, failingAnyway) = ((long)from, 0, new List<long>());
        while (tried < worlds)
        {
            string written;
            using (await sources.BuildMutantAsync(mutant, Simulator))
            {
                written = (await SimulateAsync(sources, "--seeds", Text(worlds - tried), "--from", Text(next), "--with", mutant.Worlds ?? "",
                    "--until-failure")).Output;
            }

            tried += Summary().Match(written) is { Success: true } summary ? int.Parse(summary.Groups["count"].Value, CultureInfo.InvariantCulture) : 0;
            if (Failure().Matches(written).MinBy(SeedOf) is not { } failure)
            {
                break;
            }

            if ((await SimulateAsync(sources, "--seed", Text(SeedOf(failure)))).ExitCode == 0)
            {
                return (failure, tried, failingAnyway);
            }

            failingAnyway.Add(SeedOf(failure));
            next = SeedOf(failure) + 1;
        }
        return (null, tried, failingAnyway);
    }

    private static Task<(int ExitCode, string Output)> SimulateAsync(TemporarySourceTree sources, params string[] arguments) =>
        sources.RunAsync(RunTimeMax, "dotnet", [TemporarySourceTree.AssemblyOf(Simulator), .. arguments]);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^seed (?<seed>\d+) failed: (?<checker>[^:\n]+)", RegexOptions.Multiline)]
    private static partial Regex Failure();

    [GeneratedRegex(@"^(?<count>\d+) worlds of seeds", RegexOptions.Multiline)]
    private static partial Regex Summary();
}
