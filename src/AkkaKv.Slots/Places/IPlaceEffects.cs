namespace AkkaKv.Slots;

/// <summary>What <see cref="ShardPlaces"/> asks its host to do.</summary>
public interface IPlaceEffects
{
    /// <summary>The shards that this sentinel watches or has ever watched, also before it restarted.</summary>
    IEnumerable<string> RememberedNames { get; }

    /// <summary>Tells a data node its place.</summary>
    /// <param name="node">The node.</param>
    /// <param name="shardName">Its shard from now on; empty: it has no place any more.</param>
    /// <param name="nodes">The shard's nodes, its master first. With an empty name: none, or the nodes that stay when a replica leaves a shard without a quorum.</param>
    void Place(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes);

    /// <summary>Tells a master who is to count in its quorum from now on.</summary>
    void Count(ShardNode master, string shardName, IReadOnlyList<string> members);

    /// <summary>Has the sentinels agree on the first slot map, with these shards.</summary>
    void Found(IReadOnlyList<string> shards);

    /// <summary>Whether a shard's master is watched.</summary>
    bool IsWatched(string shardName);

    /// <summary>Whether this sentinel remembers that it was made to stop watching a shard's master.</summary>
    bool IsRemoved(string shardName);

    /// <summary>A shard is gone: its master is watched no longer.</summary>
    void End(string shardName);

    /// <summary>A node is not there any more, and nothing will be told to it.</summary>
    void Forget(ShardNode node);

    /// <summary>Tells the operator.</summary>
    void Say(string text);
}
