using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>Simulated faults that kill, pause or slow down processes and machines.</summary>
internal static class ProcessFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("kill", Kill),
        new("kill-group", (scene, host) => ForEach(scene.GroupOf(host), scene, Kill)),
        new("kill-all", (scene, _) => ForEach(scene.World.Hosts, scene, Kill)),
        new("power-cut", CutPower),
        new("power-cut-group", (scene, host) => ForEach(scene.GroupOf(host), scene, CutPower)),
        new("remount", Remount),
        new("crash-at-disk", CrashAtDisk),
        new("terminate", Terminate),
        new("terminate-all", (scene, _) => ForEach(scene.World.Hosts, scene, Terminate)),
        new("pause", (scene, host) => Pause(scene, host, isSuspend: false)),
        new("suspend", (scene, host) => Pause(scene, host, isSuspend: true)),
        new("slow-processor", SlowDown),
        new("date-jump", JumpDate) { Fits = options => options.DateErrorMaxMs > 0 },
    ];

    private static bool ForEach(IEnumerable<SimulatedHost> hosts, FaultContext scene, Func<FaultContext, SimulatedHost, bool> fault) =>
        hosts.Count(host => fault(scene, host)) > 0;

    private static bool MayKill(FaultContext scene, SimulatedHost host) =>
        host.Process is not null && (scene.World.Options.AppendFsync is not null || scene.Budget.TrySpend(host));

    private static bool MayCutPower(FaultContext scene, SimulatedHost host) =>
        host.Process is not null && (scene.World.Options.AppendFsync == "always" || scene.Budget.TrySpend(host));

    private static bool Kill(FaultContext scene, SimulatedHost host)
    {
        if (!MayKill(scene, host))
        {
            return false;
        }

        scene.HoldDown(host);
        host.Kill();
        return true;
    }

    private static bool CutPower(FaultContext scene, SimulatedHost host)
    {
        if (!MayCutPower(scene, host))
        {
            return false;
        }

        scene.HoldDown(host);
        host.CutPower();
        return true;
    }

    /// <summary>The host's volume fails. Its process is killed, and the volume is mounted again without a reboot.</summary>
    private static bool Remount(FaultContext scene, SimulatedHost host)
    {
        if (!MayCutPower(scene, host))
        {
            return false;
        }

        scene.HoldDown(host);
        host.Kill();
        host.Disk.Remount();
        return true;
    }

    /// <summary>Injects a fault that kills the process or cuts the machine's power between two disk operations.</summary>
    private static bool CrashAtDisk(FaultContext scene, SimulatedHost host)
    {
        var isArmed = true;
        scene.RepairAfter(scene.DrawDurationMs(), () => isArmed = false);
        host.Disk.CrashAfter((int)scene.Random.Between(1, scene.Random.Pick(4, 30)),
            () => _ = isArmed && (scene.Random.Chance(0.5) ? CutPower(scene, host) : Kill(scene, host)));
        return true;
    }

    /// <summary>A restart by the service manager, which kills a process that has not ended in time.</summary>
    private static bool Terminate(FaultContext scene, SimulatedHost host)
    {
        if (host.Process is not { } process || !MayKill(scene, host))
        {
            return false;
        }

        scene.HoldDown(host);
        host.Terminate();
        scene.RepairAfter(scene.Random.Between(1_000, 30_000), () =>
        {
            if (host.Process == process)
            {
                host.Kill();
            }
        });
        return true;
    }

    private static bool Pause(FaultContext scene, SimulatedHost host, bool isSuspend)
    {
        if (host.Process?.Life is not { IsPaused: false } life)
        {
            return false;
        }

        var startNs = life.NowNs;
        life.Pause();
        scene.RepairAfter(scene.DrawDurationMs(), () =>
        {
            scene.World.Trace.Note(host.Name, "goes on");

            // A machine's monotonic clock stops while it is suspended. Sentinels time the leases they grant on that clock, so a suspend only makes them wait
            // longer for a lease to end.
            if (isSuspend && !life.IsOver)
            {
                host.Hardware.SuspendedNs += life.NowNs - startNs;
            }

            life.Resume(scene.Random);
        });
        return true;
    }

    private static bool SlowDown(FaultContext scene, SimulatedHost host)
    {
        host.Hardware.ClockReadingNs = scene.Random.Pick(50_000, 500_000);
        scene.RepairAfter(scene.DrawDurationMs(), () => host.Hardware.ClockReadingNs = scene.World.Options.ClockReadingNs);
        return true;
    }

    private static bool JumpDate(FaultContext scene, SimulatedHost host)
    {
        host.Hardware.DateErrorMs = scene.Random.Pick(-1, 1) * scene.World.Options.DateErrorMaxMs;
        return true;
    }
}
