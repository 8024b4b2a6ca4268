using System.Diagnostics;
using System.Globalization;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The jobs a second that real job frameworks enqueue and complete through a cluster, beside a peer with two replicas.</summary>
internal static class JobRateBenchmark
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public static int Execute(WholeClusterOptions options) => ReplicatedServer.WithAll(options, servers =>
    {
        List<Framework> frameworks = [];
        if (ClientPrograms.HasBullMq())
        {
            frameworks.Add(new("BullMQ", "node", Path.Combine(ClientPrograms.NodeFolder, "bullmq-rate.mjs"), options.Jobs));
        }

        if (ComparedServerExecutables.IsAvailable("celery"))
        {
            // Celery is several times as slow.
            frameworks.Add(new("Celery", ClientPrograms.PythonOfCelery(), Path.Combine(ClientPrograms.PythonFolder, "celery_rate.py"), options.Jobs / 5));
        }

        Console.WriteLine($"Medians of {options.Rounds} turns; in brackets {MedianWithConfidenceInterval.Bounds(options.Rounds)}.");
        MarkdownTable.Header("", "server", "jobs/s", $"over {servers[0].Name}");
        foreach (var framework in frameworks)
        {
            ReplicatedServer.TakeTurns(servers, 1, server => Run(framework with { Jobs = 3 * framework.Jobs }, server));
            var rates = ReplicatedServer.TakeTurns(servers, options.Rounds, server => Run(framework, server));
            foreach (var (server, own) in servers.Zip(rates))
            {
                var ratio = MedianWithConfidenceInterval.Of(own.Zip(rates[0], (ours, theirs) => ours / theirs));
                MarkdownTable.Row($"{framework.Name}, {framework.Jobs:N0} jobs", server.Name, MarkdownTable.Median(own), $"{ratio}");
            }
        }
    });

    private static double Run(Framework framework, ReplicatedServer server)
    {
        using var process = Process.Start(new ProcessStartInfo(framework.Interpreter, [framework.Script, $"{server.Port}", $"{framework.Jobs}"])
        {
            RedirectStandardOutput = true,
            Environment = { ["REDISCLI_AUTH"] = server.Password, ["WORKER_HOST"] = $"{server.Addresses[1 % server.Addresses.Length].Address}" },
        })!;
        var output = process.StandardOutput.ReadToEndAsync();
        if (!process.WaitForExit(Patience) || process.ExitCode != 0)
        {
            process.Kill(entireProcessTree: true);
            throw new InvalidOperationException($"{framework.Name} did not complete its jobs on {server.Name}.");
        }

        return framework.Jobs / double.Parse(output.Result, CultureInfo.InvariantCulture);
    }

    /// <summary>A script that takes a port and a number of jobs, and prints the seconds from the first enqueued job to the last completed one.</summary>
    private sealed record Framework(string Name, string Interpreter, string Script, int Jobs);
}
