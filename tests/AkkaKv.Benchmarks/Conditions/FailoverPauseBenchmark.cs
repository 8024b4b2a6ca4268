using System.Net;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Measures the longest pause of a writer at the router, each time in a new cluster.</summary>
internal sealed class FailoverPauseBenchmark(ConditionBenchmarkOptions options)
{
    private int SentinelPort => options.BasePort + 11;

    public void Execute()
    {
        if (options.Has("idle"))
        {
            var count = options.Size(8_000);
            Compare("planned failover", _ => Polling.UntilAccepted(SentinelPort, "SENTINEL FAILOVER mymaster COORDINATED"));
            Compare("frozen master", cluster => ChildProcesses.Freeze(MasterOf(cluster), isFrozen: true));
            Compare("killed master", cluster => cluster.KillMaster(0));

            void Compare(string name, Action<LocalClusterProcesses> fault) =>
                options.Compare($"{name}, {count:N0} idle clients", "AkkaKv, router", "ms", hasIdle => Replace(hasIdle ? count : 0, fault));
        }

        if (options.Has("disk") && ComparedServerExecutables.IsAvailable("cc"))
        {
            options.Compare("the master's disk stalls (control: a frozen master)", "AkkaKv, router", "ms", Hang);
        }
    }

    private static int MasterOf(LocalClusterProcesses cluster) => cluster.Members.First(member => member.Role == "master").Id;

    private double Replace(int idleCount, Action<LocalClusterProcesses> fault)
    {
        using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort);
        var idle = new List<RespConnection>();
        while (idle.Count < idleCount)
        {
            idle.Add(new RespConnection(cluster.RouterPort));
            idle[^1].Call("GET k");
        }

        var pauseMs = MeasurePause(afterMs: 8_000, () =>
        {
            fault(cluster);
            Polling.Until("a new master",
                () => BestEffortCommandSender.MasterBy(new(IPAddress.Loopback, SentinelPort)) is { } master && master.Port != cluster.MasterPort(0));
        });
        ChildProcesses.Freeze(MasterOf(cluster), isFrozen: false);
        idle.ForEach(client => client.Dispose());
        return pauseMs;
    }

    private double Hang(bool isDisk)
    {
        using var disk = new StallingDisk();
        using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, disk.Environment, []);
        var master = MasterOf(cluster);
        try
        {
            // A master whose disk stalls goes on serving for ten seconds before it is replaced.
            return MeasurePause(
                afterMs: 15_000, isDisk ? () => disk.Stall($"data-{cluster.MasterPort(0)}") : () => ChildProcesses.Freeze(master, isFrozen: true));
        }
        finally
        {
            ChildProcesses.Freeze(master, isFrozen: false);
            if (isDisk)
            {
                disk.Repair();
            }
        }
    }

    private double MeasurePause(int afterMs, Action fault)
    {
        using var writer = new WriteGapMeasuringClient(options.BasePort);
        Thread.Sleep(options.Size(3_000));
        writer.TakeLongestGap();
        fault();
        Thread.Sleep(options.IsQuick ? 2_000 : afterMs);
        var written = writer.Written;
        Polling.Until("a write", () => writer.Written > written);
        return writer.TakeLongestGap().TotalMilliseconds;
    }
}
