using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;

namespace AkkaKv.Simulation.Failures;

/// <summary>Simulated disk faults: disks that fail, fill up or lose their files, and crashes in the middle of a disk operation.</summary>
internal static class DiskFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("slow-disk", SlowDown),
        new("full-disk", (scene, host) => Break(scene, host, disk => disk.Capacity = disk.Used + scene.Random.Pick(0, 0, 100, 20_000))),
        new("failing-writes", (scene, host) => Break(scene, host, disk => disk.FailWrites = scene.Random.Pick(0.1, 1, 1))),
        new("failing-fsyncs", (scene, host) => Break(scene, host, disk => disk.FailFsyncs = scene.Random.Pick(0.2, 1, 1))),
        new("failing-renames", (scene, host) => Break(scene, host, disk => disk.FailRenames = scene.Random.Pick(0.3, 1))),
        new("wipe", Wipe),
        new("wipe-while-degraded", WipeWhileDegraded) { Fits = options => options is { HasQuorum: true, AppendFsync: not null } },
        new("wipe-sentinels", (scene, _) => WipeSentinels(scene)) { Fits = options => options is { HasQuorum: true, SentinelsShareHosts: false } },
        new("crash-in-write", (scene, host) => CrashAt(CrashPoint.InsideWrite, scene, host)),
        new("crash-at-rename", (scene, host) =>
            scene.GroupOf(host).Count(member => (member == host || scene.Random.Chance(0.5)) && CrashAt(CrashPoint.AfterRename, scene, member)) > 0),
    ];

    private const long ArmedMinMs = 5_000;

    /// <summary>Makes a disk slow, or stalls a data node's disk altogether.</summary>
    private static bool SlowDown(FaultContext scene, SimulatedHost host)
    {
        var delayUs = scene.Random.Pick(100_000, 2_000_000, 0, 0);
        if (delayUs == 0 && host.HasData)
        {
            scene.World.Count("stalled disks");
            host.Hardware.IsDiskStalled = true;
            scene.RepairAfter(scene.DrawDurationMs(), () => host.Hardware.IsDiskStalled = false);
            return true;
        }

        host.Hardware.BackgroundDelayMaxUs = delayUs == 0 ? 500_000 : delayUs;
        scene.RepairAfter(scene.DrawDurationMs(), () => host.Hardware.BackgroundDelayMaxUs = scene.World.Options.BackgroundDelayMaxUs);
        return true;
    }

    private static bool Break(FaultContext scene, SimulatedHost host, Action<SimulatedDisk> damage)
    {
        var durationMs = scene.DrawDurationMs();
        if (host is { HasRouter: true, HasData: false } || !scene.Budget.TrySpend(host, durationMs))
        {
            return false;
        }

        damage(host.Disk);
        scene.RepairAfter(durationMs, () =>
        {
            scene.World.Trace.Note(host.Name, "has a working disk again");
            (host.Disk.Capacity, host.Disk.FailWrites, host.Disk.FailFsyncs, host.Disk.FailRenames) = (null, 0, 0, 0);
        });
        return true;
    }

    private static bool Wipe(FaultContext scene, SimulatedHost host)
    {
        if (host.HasRouter || (host.HasSentinel && !scene.Budget.TryLoseSentinel(host)) || !scene.Budget.TrySpend(host))
        {
            return false;
        }

        Erase(scene, host);
        return true;
    }

    /// <summary>Restarts a node with a wiped disk while another node of its shard is down, so that the shard must wait for the node that is down.</summary>
    private static bool WipeWhileDegraded(FaultContext scene, SimulatedHost host)
    {
        const long AbsenceMinMs = 3_000, DowntimeMaxMs = 500;
        if (!host.HasData || scene.Pick(scene.GroupOf(host).Where(peer => peer != host)) is not { } absent)
        {
            return false;
        }

        var isWiped = false;
        scene.Lasting(0, DowntimeMaxMs, () => isWiped = Wipe(scene, host));
        scene.Lasting(AbsenceMinMs, long.MaxValue, () => _ = isWiped && scene.Cause("kill", absent));
        return isWiped;
    }

    private static bool WipeSentinels(FaultContext scene)
    {
        if (!scene.Budget.TryLoseSentinelMajority())
        {
            return false;
        }

        var survivor = scene.Random.Chance(0.3) ? scene.Pick(scene.World.SentinelHosts) : null;
        foreach (var sentinel in scene.World.SentinelHosts.Where(sentinel => sentinel != survivor))
        {
            Erase(scene, sentinel);
        }

        return true;
    }

    private static void Erase(FaultContext scene, SimulatedHost host)
    {
        scene.HoldDown(host);
        host.Kill();
        host.Wipe();
    }

    /// <summary>
    /// Schedules a process kill or a power cut for one of the host's next few disk operations of the given kind. That operation may happen much later.
    /// </summary>
    private static bool CrashAt(CrashPoint point, FaultContext scene, SimulatedHost host)
    {
        if (host is { HasRouter: true, HasData: false } || host.Process is null)
        {
            return false;
        }

        var isArmed = true;
        scene.RepairAfter(scene.DrawDurationMs() + ArmedMinMs, () => isArmed = false);
        host.Disk.CrashAfter(scene.Random.Pick(1, 1, 2, 3), () => _ = isArmed && scene.Cause(scene.Random.Pick("kill", "kill", "power-cut"), host), point);
        return true;
    }
}
