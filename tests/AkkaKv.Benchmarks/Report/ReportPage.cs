using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Report;

/// <summary>
/// The benchmark report: the template page.md, filled with the sections measured so far. Results are stored under a digest of the program and the setup, so a
/// report never mixes two builds.
/// </summary>
internal sealed class ReportPage
{
    private readonly BenchmarkReportOptions _options;
    private readonly string _directory;

    public ReportPage(BenchmarkReportOptions options)
    {
        _options = options;
        var program = Path.GetDirectoryName(options.AkkaKvProgram)!;
        Setup =
            $"""
            - AkkaKv on {RuntimeInformation.FrameworkDescription}.
            - Peers: {string.Join(", ", ((string[])[ComparedServerExecutables.Redis, ComparedServerExecutables.Valkey, ComparedServerExecutables.Garnet]).Select(VersionOf))}. `redis-server` in a table is the first.
            - Machine: {Environment.ProcessorCount} processors ({ProcessorModel()}), which servers and clients share; Linux {Environment.OSVersion.Version.ToString(2)}.
            """;
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        digest.AppendData(Encoding.UTF8.GetBytes($"{Setup}{options.IsSmoke}"));
        foreach (var file in Directory.GetFiles(program, "akkakv*", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive }).Order())
        {
            digest.AppendData(File.ReadAllBytes(file));
        }

        _directory =
            Directory.CreateDirectory(Path.Combine(BenchmarkReportOptions.KeptDirectory, Convert.ToHexStringLower(digest.GetCurrentHash())[..12])).FullName;
    }

    /// <summary>A Markdown list that describes the benchmarked software and the machine.</summary>
    public string Setup { get; }

    public ReportSectionResult? Kept(ReportSection section) =>
        File.Exists(FileOf(section)) ? JsonSerializer.Deserialize<ReportSectionResult>(File.ReadAllText(FileOf(section))) : null;

    /// <summary>Stores a section's result, unless a failed result would replace a complete one.</summary>
    public void Keep(ReportSection section, ReportSectionResult result)
    {
        if (result.IsComplete || Kept(section) is not { IsComplete: true })
        {
            File.WriteAllText(FileOf(section), JsonSerializer.Serialize(result));
        }
    }

    public void Write()
    {
        using var template = new StreamReader(typeof(ReportPage).Assembly.GetManifestResourceStream("page.md")!);
        string[] goals = [.. ReportSection.All.SelectMany(section => Kept(section)?.Goals ?? [])];
        var page = new StringBuilder(template.ReadToEnd())
            .Replace("{{setup}}", Setup + (_options.IsSmoke ? "\n- **A trial at tiny sizes: the figures mean nothing.**" : ""))
            .Replace("{{goals}}", string.Join('\n', PerformanceGoal.All.Select(goal => goal.RowIn(goals))));
        foreach (var section in ReportSection.All)
        {
            page.Replace("{{" + section.Name + "}}", TextOf(section));
        }

        File.WriteAllText(_options.Output, page.ToString());
    }

    private static string VersionOf(string peer)
    {
        if (ComparedServerExecutables.Find(peer) is null)
        {
            return $"{peer} (not installed)";
        }

        using var server = peer == ComparedServerExecutables.Garnet ? ServerProcess.StartGarnet(peer) : ServerProcess.StartPeer(peer);
        return ComparedServerExecutables.Describe(server);
    }

    private static string ProcessorModel() =>
        File.ReadLines("/proc/cpuinfo").FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[1].Trim()
        ?? RuntimeInformation.ProcessArchitecture.ToString();

    private string TextOf(ReportSection section) => Kept(section) is { } result
        ? $"`BENCH {result.Command}`{(result.IsComplete ? "" : " **did not finish.**")}\n\n{result.Output}".TrimEnd()
        : $"`BENCH {section.Command(_options.IsSmoke)}` was not run on this build.";

    private string FileOf(ReportSection section) => Path.Combine(_directory, $"{section.Name}.json");
}
