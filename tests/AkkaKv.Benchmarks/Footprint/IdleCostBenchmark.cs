using System.Diagnostics;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Footprint;

/// <summary>Processor time and memory of empty servers and of <c>akkakv local</c>, without clients.</summary>
internal static class IdleCostBenchmark
{
    private const double Megabyte = 1024 * 1024;

    public static int Execute(FootprintBenchmarkOptions options)
    {
        using var node = ServerProcess.StartAkkaKv(options.AkkaKvProgram);
        using var redis = ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Redis)
            ? ServerProcess.StartPeer(ComparedServerExecutables.Redis)
            : null;
        using var valkey = ComparedServerExecutables.IsAvailable(ComparedServerExecutables.Valkey)
            ? ServerProcess.StartPeer(ComparedServerExecutables.Valkey)
            : null;
        using var local = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort);
        ServerProcess[] servers = [.. new[] { node, redis, valkey }.OfType<ServerProcess>()];
        Thread.Sleep(options.Time);
        var costs = Measure([.. servers.Select(server => server.Id), .. local.Members.Select(member => member.Id)], options.Time);

        Console.WriteLine($"Averages over {options.Time.TotalSeconds} s, beginning {options.Time.TotalSeconds} s after the start; memory at the end.");
        MarkdownTable.Header("", "processes", "% of a core", "resident, MB", "proportional, MB");
        foreach (var server in servers)
        {
            Show($"{ComparedServerExecutables.Describe(server)}, empty", [costs[server.Id]]);
        }

        IdleResourceUse[] whole = [.. local.Members.Select(member => costs[member.Id])];
        Show("`akkakv local`", whole);
        foreach (var role in local.Members.GroupBy(member => member.Role, member => costs[member.Id]))
        {
            Show($"of that: {role.Key}", [.. role]);
        }

        PerformanceGoal.EmptyNode.Record(costs[node.Id].ResidentMb);
        PerformanceGoal.LocalProcessor.Record(whole.Sum(cost => cost.Percent));
        PerformanceGoal.LocalMemory.Record(whole.Sum(cost => cost.ResidentMb));
        return 0;
    }

    private static Dictionary<int, IdleResourceUse> Measure(int[] processIds, TimeSpan time)
    {
        var before = processIds.Select(Process.GetProcessById).ToDictionary(process => process, ChildProcesses.ProcessorTime);
        var clock = Stopwatch.StartNew();
        Thread.Sleep(time);
        var costs = new Dictionary<int, IdleResourceUse>();
        foreach (var (process, used) in before)
        {
            using (process)
            {
                costs[process.Id] = new IdleResourceUse(
                    100 * (ChildProcesses.ProcessorTime(process) - used) / clock.Elapsed, process.WorkingSet64 / Megabyte, ProportionalMb(process.Id));
            }
        }

        return costs;
    }

    private static double ProportionalMb(int processId) => OperatingSystem.IsLinux()
        ? long.Parse(File.ReadLines($"/proc/{processId}/smaps_rollup").First(line => line.StartsWith("Pss:", StringComparison.Ordinal)).Split(' ')[^2]) / 1024.0
        : double.NaN;

    private static void Show(string what, IdleResourceUse[] costs) => MarkdownTable.Row(
        what, $"{costs.Length}", MarkdownTable.Number(costs.Sum(cost => cost.Percent)),
        MarkdownTable.Number(costs.Sum(cost => cost.ResidentMb)), MarkdownTable.Number(costs.Sum(cost => cost.ProportionalMb)));

    private sealed record IdleResourceUse(double Percent, double ResidentMb, double ProportionalMb);
}
