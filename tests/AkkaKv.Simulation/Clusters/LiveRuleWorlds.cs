namespace AkkaKv.Simulation.Clusters;

/// <summary>The seeds whose operator changes the placement rules of keys that are in use. Other seeds keep their worlds.</summary>
/// <remarks>As with low seeds, only every third is a world of machines, because only the others run the backup tool.</remarks>
internal static class LiveRuleWorlds
{
    public const ulong FirstSeed = RosterWorld.FirstSeed + 35_000_000;

    private const ulong Count = 1_000_000;

    public static bool Has(ulong seed) => seed is >= FirstSeed and < FirstSeed + Count;

    /// <summary>Adds the transactions and their operator to a world that can have rules.</summary>
    public static ClusterOptions Adapt(ClusterOptions drawn) => drawn is { HasRoster: true } or { HasShards: true, HasQuorum: true }
        ? drawn with { Workload = drawn.Workload with { HasSharedTransactions = true, HasPlacementRules = true, ChangesRulesOfUsedKeys = true } }
        : drawn;
}
