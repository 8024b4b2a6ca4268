using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// Simulated faults that hit several hosts at once, as an orchestrator or a rack failure does. Independent random faults would seldom take down a whole group
/// for the same period.
/// </summary>
internal static class CorrelatedFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("terminate-group", (scene, host) => CauseAt(scene.GroupOf(host), scene, "terminate")),
        new("wipe-group", WipeAllButOne) { Fits = options => options.HasQuorum },
        new("sentinel-outage", StopSentinels) { Fits = options => !options.SentinelsShareHosts },
        new("redeploy", (scene, _) => Redeploy(scene)) { Fits = options => options is { HasQuorum: true, SentinelsShareHosts: false, AppendFsync: not null } },
        new("zone-outage", LoseZone) { Fits = options => options.Zones.Length > 0, ChanceMin = 0.6 },
    ];

    private const long DowntimeMaxMs = 2_000;

    private static bool CauseAt(IEnumerable<SimulatedHost> hosts, FaultContext scene, string fault) =>
        hosts.ToList().Count(host => scene.Cause(fault, host)) > 0;

    private static bool LoseZone(FaultContext scene, SimulatedHost host)
    {
        var (durationMs, fault, hasHappened) = (scene.DrawDurationMs(), scene.Random.Pick("kill", "power-cut", "pause"), false);
        scene.Lasting(durationMs, durationMs + 500,
            () => hasHappened = host.Zone.Length > 0 && CauseAt(scene.World.Hosts.Where(other => other.Zone == host.Zone), scene, fault));
        return hasHappened;
    }

    /// <summary>Wipes the disks of all but one node of a shard, as far as the simulation's limit on data loss allows.</summary>
    private static bool WipeAllButOne(FaultContext scene, SimulatedHost host)
    {
        var others = scene.GroupOf(host).Where(other => other != host).ToList();
        var survivor = scene.Pick(others);
        return host.HasData && CauseAt(others.Where(other => other != survivor).Prepend(host), scene, "wipe");
    }

    /// <summary>
    /// Kills two or more sentinels, and keeps them down for longer than any request timeout. It usually picks those listed first, because they act before the
    /// others. It may also stop a data node at about the same time.
    /// </summary>
    private static bool StopSentinels(FaultContext scene, SimulatedHost host)
    {
        var random = scene.Random;
        var sentinels = (random.Chance(0.7) ? scene.World.SentinelHosts : scene.World.SentinelHosts.OrderBy(_ => random.Next())).ToList();
        var durationMs = random.Between(5_000, 9_000);
        scene.Lasting(durationMs, durationMs + 500, () => CauseAt(sentinels.Take((int)random.Between(2, sentinels.Count)), scene, "kill"));
        if (host.HasData && random.Chance(0.6))
        {
            scene.Later(random.Between(0, 500), () => scene.Cause("terminate", host));
        }

        return true;
    }

    /// <summary>
    /// Simulates a redeployment of the cluster. The processes stop one after another, so the data nodes end up with different data. The sentinels have no
    /// persistent volumes, and restart with empty disks.
    /// </summary>
    private static bool Redeploy(FaultContext scene)
    {
        var (world, random) = (scene.World, scene.Random);
        var (spreadMs, spareRouters) = (random.Pick(300, 3_000, 3_000), random.Chance(0.5));
        var early = world.DataHosts.GroupBy(node => node.Plan.Shard).Select(shard => random.Chance(0.7) ? shard.First() : scene.Pick(shard)).ToList();
        foreach (var host in world.Hosts.Where(host => !host.HasSentinel && !(host.HasRouter && spareRouters)))
        {
            // Kill one node of each shard (usually its first) earlier than the others, so that the remaining majority keeps accepting writes which that node
            // misses.
            var leftMs = early.Contains(host) ? spreadMs : random.Between(0, spreadMs / 20);
            scene.Later(spreadMs - leftMs, () => scene.Lasting(leftMs, leftMs + (early.Contains(host) ? 1 : DowntimeMaxMs), () => scene.Cause("kill", host)));
        }

        scene.Later(spreadMs, () => scene.Lasting(0, DowntimeMaxMs, () => scene.Cause("wipe-sentinels", scene.Pick(world.SentinelHosts)!)));
        return true;
    }
}
