using System.Text.RegularExpressions;

namespace AkkaKv.Proof.Mutations;

/// <summary>Runs the tests listed for each mutant (a deliberate bug). A mutant that its tests do not detect reveals a gap in the tests.</summary>
/// <param name="output">Receives the result table, one row at a time.</param>
internal sealed partial class MutantTestRun(TextWriter output)
{
    private static readonly TimeSpan RunTimeMax = TimeSpan.FromMinutes(4);

    /// <summary>Runs the listed tests for each mutant. Returns false if any mutant was not detected.</summary>
    public async Task<bool> RunAsync(IReadOnlyList<Mutant> mutants)
    {
        using var sources = new TemporarySourceTree();
        var found = 0;
        await output.WriteLineAsync("| mistake | found by |\n|---|---|");
        foreach (var mutant in mutants)
        {
            using var built = await sources.BuildMutantAsync(mutant, mutant.Tests!.Project);
            var (code,
                written) = await sources.RunAsync(
                    RunTimeMax, "dotnet", "test", TemporarySourceTree.AssemblyOf(mutant.Tests.Project), "--filter", mutant.Tests.Filter);
            var finder = FailedTest().Match(written) is { Success: true } failed
                ? failed.Groups["name"].Value.Replace('_', ' ')
                : "a test that crashes or never ends";
            found += code == 0 ? 0 : 1;
            await output.WriteLineAsync($"| {mutant.Name} | {(code == 0 ? "**nobody**" : finder)} |");
        }
        await output.WriteLineAsync($"\n{found} of {mutants.Count} found");
        return found == mutants.Count;
    }

    [GeneratedRegex(@"^\s+Failed [\w.]+\.(?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex FailedTest();
}
