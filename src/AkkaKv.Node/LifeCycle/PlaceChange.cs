using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>A data node has another place among the shards. Whoever runs it writes that into the <see cref="PlaceFile"/> once it has stopped, and starts it anew.</summary>
/// <param name="Place">Its shard; null: none any more.</param>
public sealed record PlaceChange(DeclaredShard? Place)
{
    /// <summary>A user wants it so, and not the sentinels.</summary>
    public bool IsWanted { get; init; }
}
