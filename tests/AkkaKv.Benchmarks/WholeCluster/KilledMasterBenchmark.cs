using System.Net;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.Load;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>The pause that a writer sees when the master of <c>akkakv start</c> is killed, with and without idle clients at the other members.</summary>
internal static class KilledMasterBenchmark
{
    /// <summary>The writer is watched for this long before the kill, and again after its next write, while the idle clients move.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(3);

    public static int Execute(WholeClusterOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 0;
        }

        List<(string Name, string Program, int Idle)> rows = [("this", options.AkkaKvProgram, 0), ("this", options.AkkaKvProgram, options.Arrivals)];
        if (options.Before.Length > 0)
        {
            rows.Add(("before", options.Before, 0));
        }

        var rounds = Enumerable.Range(0, options.Rounds).Select(_ => rows.ConvertAll(row => Measure(row.Program, row.Idle, options.BasePort))).ToList();
        Console.WriteLine("The longest time between two acknowledged writes. Each kill is the first of a new cluster, and the rows take turns.");
        MarkdownTable.Header("program", "idle clients", "median, ms", "each round", "failed writes");
        foreach (var (index, row) in rows.Index())
        {
            var gapsMs = rounds.ConvertAll(round => round[index].Gap.TotalMilliseconds);
            MarkdownTable.Row(row.Name, $"{row.Idle:N0}", MarkdownTable.Median(gapsMs), string.Join("; ", gapsMs.Select(MarkdownTable.Number)),
                $"{rounds.Sum(round => round[index].Failed)}");
        }

        return 0;
    }

    private static (TimeSpan Gap, long Failed) Measure(string program, int idleClients, int port)
    {
        using var members = new StartedMembers(program, port);
        IPEndPoint[] survivors = [.. StartedMembers.Hosts[..^1].Select(host => new IPEndPoint(IPAddress.Parse(host), port))];
        using var idle = idleClients > 0 ? new LoadGenerator(survivors, idleClients) : null;
        idle?.Run(new RequestBatch($"AUTH {members.Password}", pipeline: 1, keys: 0), TimeSpan.Zero);
        using var writer = new WriteGapMeasuringClient(port, password: members.Password);
        Thread.Sleep(Watch);
        writer.TakeLongestGap();
        members.KillMaster();
        var written = writer.Written;
        Polling.Until("a write at the next master", () => writer.Written > written + 1);
        Thread.Sleep(Watch);
        return (writer.TakeLongestGap(), writer.Refused);
    }
}
