using System.Text.Json.Nodes;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Runs akkakv's backup, restore and copy commands as a shell script would.</summary>
internal static class BackupCommandRunner
{
    /// <summary>Runs akkakv, asserts the exit code, and returns the output.</summary>
    public static async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        using var process = TestProcess.AkkaKv(arguments);
        return await EndAsync(process, exitCode);
    }

    /// <summary>Runs akkakv with <c>--json</c>, asserts success, and returns the last line of output.</summary>
    public static async Task<JsonNode> ResultAsync(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        using var process = TestProcess.AkkaKv(environment, [.. arguments, "--json"]);
        return JsonNode.Parse((await EndAsync(process, exitCode: 0)).Split('\n').Last(line => line.StartsWith('{')))!;
    }

    public static async Task<string> EndAsync(TestProcess process, int exitCode)
    {
        Assert.True(await process.EndAsync(TimeSpan.FromMinutes(2)) == exitCode, $"Exit code {process.ExitCode} instead of {exitCode}:\n{process.Output}");
        return process.Output;
    }
}
