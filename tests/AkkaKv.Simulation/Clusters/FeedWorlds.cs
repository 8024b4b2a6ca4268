using AkkaKv.Simulation.Workloads.Scenarios;

namespace AkkaKv.Simulation.Clusters;

/// <summary>The seeds whose clusters have a change feed. Other seeds keep their worlds.</summary>
internal static class FeedWorlds
{
    public const ulong FirstSeed = RosterWorld.FirstSeed + 57_000_000;

    private const ulong Count = 1_000_000;

    public static bool Has(ulong seed) => seed is >= FirstSeed and < FirstSeed + Count;

    public static ClusterOptions Adapt(ClusterOptions drawn) => drawn with
    {
        DataTuning = [.. drawn.DataTuning, $"keyspace.feeds={ChangeFeedScenario.Rule} db {drawn.Workload.Database}"],
        Workload = drawn.Workload with { HasFeed = true, MayTrimFeed = drawn.MaxMemoryBytes > 0 },
    };
}
