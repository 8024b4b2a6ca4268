using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// A change of a data node's shard assignment. Once the data node has stopped, its host writes the change to the <see cref="ShardAssignmentFile"/>.
/// </summary>
/// <param name="Shard">The shard that the data node is now assigned to; null if it no longer belongs to any shard.</param>
public sealed record ShardAssignmentChange(DeclaredShard? Shard)
{
    /// <summary>Whether the node also leaves its manually created cluster, like a Redis node after CLUSTER RESET, and so closes its cluster port.</summary>
    public bool LeavesCluster { get; init; }

    /// <inheritdoc cref="ReleaseAssignmentResult.HasRedundantFiles"/>
    public bool HasRedundantFiles { get; init; }
}
