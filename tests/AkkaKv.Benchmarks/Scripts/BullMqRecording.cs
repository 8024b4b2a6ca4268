using System.Diagnostics;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Scripts;

/// <summary>
/// Records the script calls with which BullMQ adds, takes and completes jobs. Replaying them in a pipeline measures the scripts rather than Node.js and the
/// round trips. The scripts come from the installed npm package.
/// </summary>
internal static class BullMqRecording
{
    private const int Jobs = 500;

    /// <summary>The recorded workload; none if BullMQ or a Redis to record on is not installed.</summary>
    public static ScriptWorkload[] Record()
    {
        if (!ClientPrograms.HasBullMq() || !ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Redis))
        {
            return [];
        }

        using var server = ServerProcess.StartPeer(ComparedServerExecutables.Redis);
        using var node = Process.Start(
            new ProcessStartInfo("node", [Path.Combine(ClientPrograms.NodeFolder, "bullmq-record.mjs"), $"{server.Port}", $"{Jobs}"])
            {
                RedirectStandardOutput = true,
            })!;
        var lines = node.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        node.WaitForExit();
        if (node.ExitCode != 0)
        {
            throw new InvalidOperationException($"bullmq-record.mjs ended with the status {node.ExitCode}.");
        }

        byte[][][] requests = [.. lines.Select(line => line.Split(' ').Select(Convert.FromBase64String).ToArray())];
        return [new ScriptWorkload("BullMQ job: add, take, complete", [], requests, Jobs) { Check = ("ZCARD bull:mail:completed", $":{Jobs}") }];
    }
}
