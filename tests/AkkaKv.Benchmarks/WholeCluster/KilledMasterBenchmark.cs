using System.Net;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.Load;

namespace AkkaKv.Benchmarks.WholeCluster;

/// <summary>
/// The pause that a writer sees when the master of <c>akkakv start</c> is killed, with and without idle clients at the other members, and when it goes silent.
/// </summary>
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

        List<Row> rows =
        [
            new("this", options.AkkaKvProgram, Idle: 0, IsFrozen: false),
            new("this", options.AkkaKvProgram, options.Arrivals, IsFrozen: false),
            new("this", options.AkkaKvProgram, Idle: 0, IsFrozen: true),
        ];
        if (options.Before.Length > 0)
        {
            rows.Add(new Row("before", options.Before, Idle: 0, IsFrozen: false));
        }

        var rounds = Enumerable.Range(0, options.Rounds).Select(_ => rows.ConvertAll(row => Measure(row, options.BasePort))).ToList();
        Console.WriteLine("The longest time between two acknowledged writes. Each fault is the first of a new cluster, and the rows take turns.");
        MarkdownTable.Header("program", "the master is", "idle clients", "median, ms", "each round", "failed writes");
        foreach (var (index, row) in rows.Index())
        {
            var gapsMs = rounds.ConvertAll(round => round[index].Gap.TotalMilliseconds);
            MarkdownTable.Row(row.Name, row.IsFrozen ? "frozen" : "killed", $"{row.Idle:N0}", MarkdownTable.Median(gapsMs),
                string.Join("; ", gapsMs.Select(MarkdownTable.Number)), $"{rounds.Sum(round => round[index].Failed)}");
        }

        return 0;
    }

    private static (TimeSpan Gap, long Failed) Measure(Row row, int port)
    {
        using var members = new StartedMembers(row.Program, port);
        IPEndPoint[] survivors = [.. StartedMembers.Hosts[..^1].Select(host => new IPEndPoint(IPAddress.Parse(host), port))];
        using var idle = row.Idle > 0 ? new LoadGenerator(survivors, row.Idle) : null;
        idle?.Run(new RequestBatch($"AUTH {members.Password}", pipeline: 1, keys: 0), TimeSpan.Zero);
        using var writer = new WriteGapMeasuringClient(port, password: members.Password);
        Thread.Sleep(Watch);
        writer.TakeLongestGap();
        if (row.IsFrozen)
        {
            members.FreezeMaster();
        }
        else
        {
            members.KillMaster();
        }

        var written = writer.Written;
        Polling.Until("a write at the next master", () => writer.Written > written + 1);
        Thread.Sleep(Watch);
        return (writer.TakeLongestGap(), writer.Refused);
    }

    private sealed record Row(string Name, string Program, int Idle, bool IsFrozen);
}
