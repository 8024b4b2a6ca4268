using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>A change of a data node's shard assignment. Once the node has stopped, its host writes the change to the <see cref="PlaceFile"/> and restarts it.</summary>
/// <param name="Place">The new shard; null if the node is released.</param>
public sealed record PlaceChange(DeclaredShard? Place)
{
    /// <summary>Whether an operator requested the change, rather than the sentinels.</summary>
    public bool IsWanted { get; init; }
}
