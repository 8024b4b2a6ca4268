using System.Diagnostics;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Footprint;

/// <summary>Processor time and memory of empty servers and of <c>akkakv local</c>, without clients.</summary>
internal static class IdleCostProbe
{
    private const double Megabyte = 1024 * 1024;

    public static int Execute(FootprintOptions options)
    {
        using var node = ServerProcess.StartAkkaKv(options.AkkaKvProgram);
        using var redis = Peers.IsAvailable(Peers.Redis) ? ServerProcess.StartPeer(Peers.Redis) : null;
        using var valkey = Peers.IsAvailable(Peers.Valkey) ? ServerProcess.StartPeer(Peers.Valkey) : null;
        using var local = new LocalProcesses(options.AkkaKvProgram, options.BasePort);
        ServerProcess[] servers = [.. new[] { node, redis, valkey }.OfType<ServerProcess>()];
        Thread.Sleep(options.Time);
        var costs = Measure([.. servers.Select(server => server.Id), .. local.Members.Select(member => member.Id)], options.Time);

        Console.WriteLine($"Averages over {options.Time.TotalSeconds} s, beginning {options.Time.TotalSeconds} s after the start; memory at the end.");
        Markdown.Header("", "processes", "% of a core", "resident, MB", "proportional, MB");
        foreach (var server in servers)
        {
            Show($"{Peers.Describe(server)}, empty", [costs[server.Id]]);
        }

        Cost[] whole = [.. local.Members.Select(member => costs[member.Id])];
        Show("`akkakv local`", whole);
        foreach (var role in local.Members.GroupBy(member => member.Role, member => costs[member.Id]))
        {
            Show($"of that: {role.Key}", [.. role]);
        }

        Goal.EmptyNode.Record(costs[node.Id].ResidentMb);
        Goal.LocalProcessor.Record(whole.Sum(cost => cost.Percent));
        Goal.LocalMemory.Record(whole.Sum(cost => cost.ResidentMb));
        return 0;
    }

    private static Dictionary<int, Cost> Measure(int[] processIds, TimeSpan time)
    {
        var before = processIds.Select(Process.GetProcessById).ToDictionary(process => process, Processes.ProcessorTime);
        var clock = Stopwatch.StartNew();
        Thread.Sleep(time);
        var costs = new Dictionary<int, Cost>();
        foreach (var (process, used) in before)
        {
            using (process)
            {
                costs[process.Id] = new Cost(
                    100 * (Processes.ProcessorTime(process) - used) / clock.Elapsed, process.WorkingSet64 / Megabyte, ProportionalMb(process.Id));
            }
        }

        return costs;
    }

    private static double ProportionalMb(int processId) => OperatingSystem.IsLinux()
        ? long.Parse(File.ReadLines($"/proc/{processId}/smaps_rollup").First(line => line.StartsWith("Pss:", StringComparison.Ordinal)).Split(' ')[^2]) / 1024.0
        : double.NaN;

    private static void Show(string what, Cost[] costs) => Markdown.Row(
        what, $"{costs.Length}", Markdown.Number(costs.Sum(cost => cost.Percent)),
        Markdown.Number(costs.Sum(cost => cost.ResidentMb)), Markdown.Number(costs.Sum(cost => cost.ProportionalMb)));

    private sealed record Cost(double Percent, double ResidentMb, double ProportionalMb);
}
