using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>Checks that a dead master is replaced promptly when there is no other fault.</summary>
internal static class FailoverTimeCheck
{
    /// <summary>
    /// The time allowed to replace a dead master: the 5 s stated in the manual, plus time for the simulation's monitoring to notice the new master.
    /// </summary>
    private const long ReplacementMaxMs = 6_000;

    /// <summary>Kills a master in a healthy cluster, checks that a replica replaces it in time, and then restarts the killed node.</summary>
    public static void Check(ClusterSimulation world)
    {
        var masters = world.Monitoring.Masters.Where(host => !host.HasSentinel).ToList();
        if (masters.Count == 0)
        {
            return;
        }

        var master = world.Random.Pick([.. masters]);
        var others = world.Monitoring.ShardOf(master).Where(node => world.Monitoring.InfoOf(node)?.MasterHost == master.Address).ToList();
        if (others.Count < world.Options.NodesPerShard - 1)
        {
            return;
        }

        world.Count("timed failovers");
        master.HoldDown();
        master.Kill();

        // Allow one down-after period to detect the failure, and at most one more for the master's lease to expire.
        var limitMs = (2 * world.Options.DownAfterMs) + ReplacementMaxMs;
        if (!world.RunUntil(() => world.Monitoring.Masters.Intersect(others).Any() || IsDissolved(world, others), limitMs))
        {
            throw new InvariantViolation("replacement", $"{master.Name} has no successor {limitMs} ms after its death");
        }

        master.Release();
    }

    /// <summary>
    /// Whether the shard was dissolved, meaning that all the given nodes have become spares. The sentinels dissolve a shard without slots after a while, which
    /// may happen before the simulation sees its new master.
    /// </summary>
    private static bool IsDissolved(ClusterSimulation world, List<SimulatedHost> nodes) => nodes.TrueForAll(world.Monitoring.IsSpare);
}
