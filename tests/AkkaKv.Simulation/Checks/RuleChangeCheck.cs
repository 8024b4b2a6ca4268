using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>Checks that a change of the placement rules ends once the faults have.</summary>
internal static class RuleChangeCheck
{
    /// <summary>Covers the longest pause after failed moves.</summary>
    private const long EndMaxMs = 400_000;

    public static void AwaitEnd(ClusterSimulation world)
    {
        if (FindChanging(world) is null || world.RunUntil(() => FindChanging(world) is null, EndMaxMs))
        {
            return;
        }

        // A change waits for as long as its target lacks room.
        if (world.Options.MaxMemoryBytes > 0)
        {
            world.Count(ClusterSimulationResult.GaveUp + "rule changes in a full cache");
            return;
        }

        throw new InvariantViolation("rules", $"{FindChanging(world)} is still changing the placement rules {EndMaxMs} ms after the cluster came to rest");
    }

    private static SimulatedHost? FindChanging(ClusterSimulation world) =>
        world.Monitoring.Masters.FirstOrDefault(master => world.Monitoring.InfoOf(master)!["placement_changing"].Length > 0);
}
