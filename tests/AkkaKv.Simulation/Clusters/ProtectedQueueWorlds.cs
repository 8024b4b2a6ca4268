using AkkaKv.Simulation.Workloads;
using AkkaKv.Simulation.Workloads.Scenarios;

namespace AkkaKv.Simulation.Clusters;

/// <summary>The seeds with a full cache beside a job queue that is protected from eviction. Other seeds keep their worlds.</summary>
internal static class ProtectedQueueWorlds
{
    public const ulong FirstSeed = RosterWorld.FirstSeed + 47_000_000;

    private const ulong Count = 1_000_000;

    public static bool Has(ulong seed) => seed is >= FirstSeed and < FirstSeed + Count;

    /// <summary>Adds the cache, the queue and the rule. The policy is the random one, because no other would choose a queue that is in use.</summary>
    public static ClusterOptions Adapt(ClusterOptions drawn) => drawn with
    {
        MaxMemoryBytes = drawn.Eviction == EvictionPolicy.NoEviction ? 2 << 20 : drawn.MaxMemoryBytes,
        Eviction = EvictionPolicy.AllKeysRandom,
        HasBulkWriter = false,
        DataTuning = [.. drawn.DataTuning, $"keyspace.eviction.protected=prefix {ListQueueScenario.ProtectedPrefix}"],
        Workload = drawn.Workload with { Kinds = [.. drawn.Workload.Kinds.Union([WorkloadKind.Cache, WorkloadKind.Queue])], HasProtectedQueue = true },
    };
}
