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
            options.Compare($"planned failover, {count:N0} idle clients", "AkkaKv, router", "ms", hasIdle => Replace(hasIdle ? count : 0, isPlanned: true));
            options.Compare($"killed master, {count:N0} idle clients", "AkkaKv, router", "ms", hasIdle => Replace(hasIdle ? count : 0, isPlanned: false));
        }

        if (options.Has("disk") && ComparedServerExecutables.IsAvailable("cc"))
        {
            options.Compare("the master's disk stalls (control: a frozen master)", "AkkaKv, router", "ms", Hang);
        }
    }

    private double Replace(int idleCount, bool isPlanned)
    {
        using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort);
        var idle = new List<RespConnection>();
        while (idle.Count < idleCount)
        {
            idle.Add(new RespConnection(cluster.RouterPort));
            idle[^1].Call("GET k");
        }

        var pauseMs = MeasurePause(() =>
        {
            if (isPlanned)
            {
                Polling.UntilAccepted(SentinelPort, "SENTINEL FAILOVER mymaster COORDINATED");
            }
            else
            {
                cluster.KillMaster(0);
            }

            Polling.Until("a new master",
                () => BestEffortCommandSender.MasterBy(new(IPAddress.Loopback, SentinelPort)) is { } master && master.Port != cluster.MasterPort(0));
        });
        idle.ForEach(client => client.Dispose());
        return pauseMs;
    }

    private double Hang(bool isDisk)
    {
        using var disk = new StallingDisk();
        using var cluster = new LocalClusterProcesses(options.AkkaKvProgram, options.BasePort, disk.Environment, []);
        var master = cluster.Members.First(member => member.Role == "master").Id;
        try
        {
            return MeasurePause(isDisk ? () => disk.Stall($"data-{cluster.MasterPort(0)}") : () => ChildProcesses.Freeze(master, isFrozen: true));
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

    private double MeasurePause(Action fault)
    {
        using var writer = new WriteGapMeasuringClient(options.BasePort);
        Thread.Sleep(options.Size(3_000));
        writer.TakeLongestGap();
        fault();

        // A master whose disk stalls goes on serving for ten seconds before it is replaced.
        Thread.Sleep(options.IsQuick ? 2_000 : 15_000);
        var written = writer.Written;
        Polling.Until("a write", () => writer.Written > written);
        return writer.TakeLongestGap().TotalMilliseconds;
    }
}
