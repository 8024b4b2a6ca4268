using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Proof.Mutations;

/// <summary>
/// Gives each mutant to random simulated clusters, whatever test is listed for it. This measures the simulator: a fault that only a test written for it
/// finds would not have been found before somebody thought of it.
/// </summary>
/// <param name="from">The first seed. The worlds must pass without a mutant, which <c>--seeds</c> of the simulator shows.</param>
/// <param name="worlds">Worlds for each mutant before it counts as not found.</param>
/// <param name="output">Gets the table, a row at a time.</param>
internal sealed partial class WorldHunt(int from, int worlds, TextWriter output)
{
    private const string Simulator = "tests/AkkaKv.Simulation";
    private const string Output = "bin/Release/net10.0";

    private static readonly TimeSpan RunTimeMax = TimeSpan.FromHours(1);

    /// <summary>False if one was not found.</summary>
    public async Task<bool> RunAsync(IReadOnlyList<Mutant> mutants)
    {
        using var sources = new SourceCopy();
        await sources.BuildAsync(Simulator);
        var found = 0;
        await output.WriteLineAsync("| mistake | seed | checker |\n|---|---|---|");
        foreach (var mutant in mutants)
        {
            var failure = await HuntAsync(sources, mutant);
            found += failure is null ? 0 : 1;
            await output.WriteLineAsync($"| {mutant.Name} | {failure?.Groups["seed"].Value ?? $"**none of {worlds}**"} | {failure?.Groups["checker"].Value} |");
        }
        await output.WriteLineAsync($"\n{found} of {mutants.Count} found");
        return found == mutants.Count;
    }

    /// <summary>Compiles only the changed projects, and puts their assemblies into the simulator's directory for the time of the run.</summary>
    private async Task<Match?> HuntAsync(SourceCopy sources, Mutant mutant)
    {
        using var changed = sources.Change(mutant);
        var originals = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var project in mutant.Changes.Select(change => change.File.Split('/')[1]).Distinct())
        {
            await sources.BuildAsync($"src/{project}", "--no-restore", "--no-dependencies");
            var used = sources.PathOf($"{Simulator}/{Output}/{project}.dll");
            if (!File.Exists(used))
                continue;
            originals[used] = await File.ReadAllBytesAsync(used);
            File.Copy(sources.PathOf($"src/{project}/{Output}/{project}.dll"), used, overwrite: true);
        }

        var (_, written) = originals.Count == 0 ? (0, "") : await sources.RunAsync(
            RunTimeMax, "dotnet", $"{Simulator}/{Output}/AkkaKv.Simulation.dll", "--seeds", Text(worlds), "--from", Text(from), "--until-failure");
        foreach (var (path, bytes) in originals)
            await File.WriteAllBytesAsync(path, bytes);
        return Failure().Matches(written).MinBy(match => long.Parse(match.Groups["seed"].Value, CultureInfo.InvariantCulture));
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^seed (?<seed>\d+) failed: (?<checker>[^:\n]+)", RegexOptions.Multiline)]
    private static partial Regex Failure();
}
