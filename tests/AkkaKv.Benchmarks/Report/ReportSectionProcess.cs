using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Report;

/// <summary>
/// The output of one section of the benchmark report, and its results for the performance goals. An incomplete section is still shown, and is measured again by
/// the next report.
/// </summary>
internal sealed record ReportSectionResult(string Command, string Output, string[] Goals, bool IsComplete);

/// <summary>
/// Runs a section in its own process group and temporary directory, so that a crash or a hang leaves nothing behind that would disturb the next.
/// </summary>
internal static class ReportSectionProcess
{
    private static readonly string[] RedisPrograms = ["redis-server", "redis-sentinel", "redis-cli", "redis-benchmark"];

    public static ReportSectionResult Run(ReportSection section, BenchmarkReportOptions options, CancellationToken interrupted)
    {
        var scratch = Directory.CreateTempSubdirectory("akkakv-report-").FullName;
        var (command, goals) = (section.Command(options.IsSmoke), Path.Combine(scratch, "goals"));
        File.WriteAllText(goals, "");
        LinkRedis(scratch);
        var start = new ProcessStartInfo(
            "setsid", [ChildProcesses.Self, .. command.Split(' ').Select(word => word == ReportSection.Program ? options.AkkaKvProgram : word)])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                [PerformanceGoal.FileVariable] = goals,
                ["TMPDIR"] = scratch,
                ["PATH"] = $"{scratch}:{Environment.GetEnvironmentVariable("PATH")}",
            },
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        using (interrupted.Register(() => process.Kill(entireProcessTree: true)))
        {
            if (!process.WaitForExit(TimeSpan.FromMinutes(section.MinutesMax)))
            {
                Console.Error.WriteLine($"{section.Name} has not ended within {section.MinutesMax} minutes.");
                process.Kill(entireProcessTree: true);
                process.WaitForExit();
            }
        }

        ChildProcesses.KillGroup(process.Id);
        var text = output.Wait(TimeSpan.FromSeconds(10), CancellationToken.None) ? output.Result.Trim() : "";
        var result = new ReportSectionResult(command, text, File.ReadAllLines(goals), process.ExitCode == 0 && text.Length > 0);
        Remove(scratch);
        return result;
    }

    /// <summary>Most benchmarks call Redis's programs without a path, so those names must resolve to the Redis version that the report states.</summary>
    private static void LinkRedis(string directory)
    {
        foreach (var program in RedisPrograms)
        {
            if (ComparedServerExecutables.Find(program + ComparedServerExecutables.RedisSuffix) is { } path)
            {
                File.CreateSymbolicLink(Path.Combine(directory, program), path);
            }
        }
    }

    private static void Remove(string directory)
    {
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (IOException failure)
        {
            Console.Error.WriteLine($"{directory} is left behind: {failure.Message}");
        }
    }
}
