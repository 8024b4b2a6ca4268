using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>Faults with a common cause, such as an orchestrator or a rack. Independent faults seldom hit a whole group for the same time.</summary>
internal static class GroupFaults
{
    public static readonly Fault[] All =
    [
        new("terminate-group", (scene, host) => CauseAt(scene.GroupOf(host), scene, "terminate")),
        new("wipe-group", WipeAllButOne) { Fits = options => options.HasQuorum },
        new("sentinel-outage", (scene, _) => StopSentinels(scene)) { Fits = options => !options.SentinelsShareHosts },
        new("redeploy", (scene, _) => Redeploy(scene)) { Fits = options => options is { HasQuorum: true, SentinelsShareHosts: false, AppendFsync: not null } },
    ];

    private const long DowntimeMaxMs = 2_000;

    private static bool CauseAt(IEnumerable<Host> hosts, FaultScene scene, string fault) => hosts.ToList().Count(host => scene.Cause(fault, host)) > 0;

    /// <summary>The budget of losses decides whether more than the first node is hit.</summary>
    private static bool WipeAllButOne(FaultScene scene, Host host)
    {
        var others = scene.GroupOf(host).Where(other => other != host).ToList();
        var survivor = scene.Pick(others);
        return host.HasData && CauseAt(others.Where(other => other != survivor).Prepend(host), scene, "wipe");
    }

    /// <summary>All sentinels, or all but one, are away for longer than anybody waits for an answer.</summary>
    private static bool StopSentinels(FaultScene scene)
    {
        var survivor = scene.Random.Chance(0.5) ? scene.Pick(scene.World.SentinelHosts) : null;
        var durationMs = scene.Random.Between(4_000, 9_000);
        scene.Lasting(durationMs, durationMs + 500, () => CauseAt(scene.World.SentinelHosts.Where(sentinel => sentinel != survivor), scene, "kill"));
        return true;
    }

    /// <summary>The processes end one after the other, so the data nodes differ in what they have. The sentinels had no volumes, and return with empty disks.</summary>
    private static bool Redeploy(FaultScene scene)
    {
        var (world, random) = (scene.World, scene.Random);
        var (spreadMs, spareRouters) = (random.Pick(300, 3_000, 3_000), random.Chance(0.5));
        foreach (var host in world.Hosts.Where(host => !host.HasSentinel && !(host.HasRouter && spareRouters)))
        {
            // Most end late, because a shard takes writes only as long as its majority runs.
            var leftMs = random.Between(0, random.Chance(0.35) ? spreadMs : spreadMs / 10);
            scene.Later(spreadMs - leftMs, () => scene.Lasting(leftMs, leftMs + DowntimeMaxMs, () => scene.Cause("kill", host)));
        }

        scene.Later(spreadMs, () => scene.Lasting(0, DowntimeMaxMs, () => scene.Cause("wipe-sentinels", scene.Pick(world.SentinelHosts)!)));
        return true;
    }
}
