using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;

namespace AkkaKv.Simulation.Failures;

/// <summary>Disks that fail, fill up, lose their files or go back in time.</summary>
internal static class DiskFaults
{
    public static readonly Fault[] All =
    [
        new("slow-disk", SlowDown),
        new("full-disk", (scene, host) => Break(scene, host, disk => disk.Capacity = disk.Used + scene.Random.Pick(0, 100, 20_000))),
        new("failing-writes", (scene, host) => Break(scene, host, disk => disk.FailWrites = scene.Random.Pick(0.1, 1))),
        new("failing-fsyncs", (scene, host) => Break(scene, host, disk => disk.FailFsyncs = scene.Random.Pick(0.2, 1))),
        new("failing-renames", (scene, host) => Break(scene, host, disk => disk.FailRenames = scene.Random.Pick(0.3, 1))),
        new("wipe", Wipe),
        new("wipe-sentinels", WipeSentinels) { Fits = options => options is { HasQuorum: true, SentinelsShareHosts: false } },
        new("flip-bit", FlipBit) { Fits = options => options.HasQuorum },
        new("older-copy", GoBackToCopy) { Fits = options => options.HasQuorum },
    ];

    /// <summary>The files with keys, except those that a node has put aside.</summary>
    public static bool IsDataFile(string path) =>
        (path.EndsWith("/dump.rdb", StringComparison.Ordinal) || path.Contains("/appendonlydir/", StringComparison.Ordinal))
        && !path.Contains("/kept/", StringComparison.Ordinal) && !path.Contains("/former", StringComparison.Ordinal);

    private static bool SlowDown(FaultScene scene, Host host)
    {
        host.Hardware.BackgroundDelayMaxUs = scene.Random.Pick(100_000, 2_000_000);
        scene.RepairAfter(scene.DrawDurationMs(), () => host.Hardware.BackgroundDelayMaxUs = scene.World.Options.BackgroundDelayMaxUs);
        return true;
    }

    private static bool Break(FaultScene scene, Host host, Action<SimulatedDisk> damage)
    {
        var durationMs = scene.DrawDurationMs();
        if (host.HasRouter || !scene.Budget.TrySpend(host, durationMs))
            return false;
        damage(host.Disk);
        scene.RepairAfter(durationMs, () =>
        {
            scene.World.Trace.Note(host.Name, "has a working disk again");
            (host.Disk.Capacity, host.Disk.FailWrites, host.Disk.FailFsyncs, host.Disk.FailRenames) = (null, 0, 0, 0);
        });
        return true;
    }

    private static bool Wipe(FaultScene scene, Host host)
    {
        if (host.HasRouter || (host.HasSentinel && !scene.Budget.TryLoseSentinel(host)) || !scene.Budget.TrySpend(host))
            return false;
        Erase(scene, host);
        return true;
    }

    private static bool WipeSentinels(FaultScene scene, Host host)
    {
        if (!host.HasSentinel || !scene.Budget.TryLoseSentinelMajority())
            return false;
        foreach (var sentinel in scene.World.SentinelHosts.Where(sentinel => sentinel == host || scene.Random.Chance(0.8)))
            Erase(scene, sentinel);
        return true;
    }

    private static void Erase(FaultScene scene, Host host)
    {
        scene.HoldDown(host);
        host.Kill();
        host.Wipe();
    }

    private static bool FlipBit(FaultScene scene, Host host)
    {
        if (!host.HasData || !scene.Budget.TrySpend(host))
            return false;
        scene.HoldDown(host);
        host.Kill();
        host.Disk.FlipBit(IsDataFile);
        return true;
    }

    /// <summary>A volume is restored from a snapshot, and the operator deletes <c>quorum.json</c> as the manual says.</summary>
    private static bool GoBackToCopy(FaultScene scene, Host host)
    {
        if (!host.HasData || host.HasSentinel)
            return false;
        var copy = host.Disk.Snapshot();
        scene.RepairAfter(scene.DrawDurationMs(), () =>
        {
            if (!scene.Budget.TrySpend(host))
                return;
            host.Kill();
            scene.World.Trace.Note(host.Name, "goes back to an older copy of its disk");
            host.Disk.Wipe();
            host.Disk.Restore(copy, path => !path.EndsWith("/quorum.json", StringComparison.Ordinal));
        });
        return true;
    }
}
