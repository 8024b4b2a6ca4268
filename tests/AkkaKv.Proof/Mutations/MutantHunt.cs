using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Proof.Mutations;

/// <summary>Builds each mutant and runs worlds, or tests, until one of them finds it. One that nobody finds is a hole in the checks.</summary>
/// <param name="seeds">Worlds for each before it counts as not found.</param>
/// <param name="output">Gets the table, a row at a time.</param>
internal sealed partial class MutantHunt(int seeds, TextWriter output)
{
    private static readonly TimeSpan RunTimeMax = TimeSpan.FromMinutes(10);

    /// <summary>Hunts all of them. False if one was not found.</summary>
    public async Task<bool> RunAsync(IReadOnlyList<Mutant> mutants)
    {
        using var sources = new SourceCopy();
        var missed = 0;
        await output.WriteLineAsync("| mistake | found by | after |\n|---|---|---|");
        foreach (var mutant in mutants)
        {
            using var changed = sources.Change(mutant);
            var (finder, after) = mutant.IsForSimulator ? await SimulateAsync(sources, mutant.Theme) : await TestAsync(sources, mutant.TestProject, mutant.TestFilter);
            if (finder is null)
                missed++;
            await output.WriteLineAsync($"| {mutant.Name} | {finder ?? "**nobody**"} | {after} |");
        }
        await output.WriteLineAsync($"\n{mutants.Count - missed} of {mutants.Count} found");
        return missed == 0;
    }

    private async Task<(string? Finder, string After)> SimulateAsync(SourceCopy sources, string theme)
    {
        const string Project = "tests/AkkaKv.Simulation";
        await sources.BuildAsync(Project);
        string[] themed = theme.Length > 0 ? ["--theme", theme] : [];
        var (code, written) = await sources.RunAsync(
            RunTimeMax, "dotnet", [$"{Project}/bin/Release/net10.0/AkkaKv.Simulation.dll", "--models", .. themed, "--seeds", seeds.ToString(CultureInfo.InvariantCulture), "--until-failure"]);
        if (code == -1)
            return ("a world that never ends", "");
        var first = Failure().Matches(written).MinBy(match => long.Parse(match.Groups["seed"].Value, CultureInfo.InvariantCulture));
        return first is null ? (null, $"{seeds} worlds") : ($"simulation: {first.Groups["checker"].Value}", $"{first.Groups["seed"].Value} worlds");
    }

    private static async Task<(string? Finder, string After)> TestAsync(SourceCopy sources, string project, string filter)
    {
        await sources.BuildAsync(project);
        var (code, written) = await sources.RunAsync(RunTimeMax, "dotnet", "test", project, "-c", "Release", "--no-build", "--filter", filter);
        var failed = FailedTest().Match(written);
        return code == 0 ? (null, "") : ($"test {failed.Groups["name"].Value.Replace('_', ' ')}", "");
    }

    [GeneratedRegex(@"^seed (?<seed>\d+) failed: (?<checker>[^:\n]+)", RegexOptions.Multiline)]
    private static partial Regex Failure();

    [GeneratedRegex(@"^\s+Failed [\w.]+\.(?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex FailedTest();
}
