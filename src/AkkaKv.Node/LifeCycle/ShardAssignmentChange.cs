using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// A change of a data node's shard assignment. Once the node has stopped, its host writes the change to the <see cref="ShardAssignmentFile"/> and restarts it.
/// </summary>
/// <param name="Shard">The shard that the data node is now assigned to; null if it no longer belongs to any shard.</param>
public sealed record ShardAssignmentChange(DeclaredShard? Shard)
{
    /// <summary>Whether an operator requested the change of shard assignment, rather than the sentinels.</summary>
    public bool IsByOperator { get; init; }
}
