using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Checks;

/// <summary>Checks that a live master is not replaced because the sentinels were paused: their own pause does not count as its silence.</summary>
internal static class FrozenSentinelsCheck
{
    /// <summary>The time that sentinels are given to elect a leader and promote a replica, once <c>down-after</c> has elapsed.</summary>
    private const long ReactionMs = 1_000;

    /// <summary>Pauses most sentinels of a healthy cluster for longer than <c>down-after</c>.</summary>
    public static void Check(ClusterSimulation world)
    {
        if (world.Options.SentinelsShareHosts)
        {
            return;
        }

        var downAfterMs = world.Options.DownAfterMs;
        var masters = world.Monitoring.Masters.Select(master => (Host: master, master.Process)).ToList();
        var frozen = world.SentinelHosts.Where(_ => world.Random.Chance(0.85)).Select(host => host.Process?.Life).OfType<ProcessLifetime>().ToList();

        world.Count("frozen sentinels");
        world.Trace.Note("world", $"freezes {frozen.Count} sentinels");
        world.Logged += OnLogged;
        frozen.ForEach(life => life.Pause());
        world.Run(world.Random.Between(downAfterMs, (2 * downAfterMs) + 1_000));
        frozen.ForEach(life => life.Resume(world.Random));
        world.Run(downAfterMs + ReactionMs);
        world.Logged -= OnLogged;

        void OnLogged(SimulatedHost sentinel, string line)
        {
            // Promoting a replica is an error only if all masters are still running and none is being removed. An earlier action of the simulated operator may
            // have stopped a master meanwhile, which justifies a failover.
            if (line.StartsWith("+promoted-slave", StringComparison.Ordinal)
                && masters.TrueForAll(master => master.Host.IsWanted && master.Host.Process == master.Process))
            {
                world.Fail("need", $"only sentinels stood still, and {sentinel.Name} logs {line}");
            }
        }
    }
}
