using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>The actions and queries that <see cref="ShardAssigner"/> needs from its host.</summary>
public interface IShardAssignerHost
{
    /// <summary>The shards that this sentinel watches or has ever watched, also before it restarted.</summary>
    IEnumerable<string> RememberedNames { get; }

    /// <summary>Sends a data node its shard assignment.</summary>
    /// <param name="node">The data node that gets the assignment.</param>
    /// <param name="shardName">The name of the node's new shard; empty to remove the node from its shard.</param>
    /// <param name="nodes">
    /// The shard's nodes, with the master first. The list is empty if the node is being removed from its shard, except when a replica leaves a shard that does
    /// not use quorum writes: then it lists the remaining nodes.
    /// </param>
    void Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes);

    /// <summary>Sends a master the new member list of its quorum.</summary>
    void SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members);

    /// <summary>Proposes the first slot map, with the given shards, to the sentinels.</summary>
    void Bootstrap(IReadOnlyList<string> shards);

    /// <summary>Whether a shard's master is watched.</summary>
    bool IsWatched(string shardName);

    /// <summary>Whether this sentinel has recorded a shard's master as removed.</summary>
    bool IsRemoved(string shardName);

    /// <summary>Stops watching the master of a shard that no longer exists.</summary>
    void End(string shardName);

    /// <summary>Forgets a node that has disappeared; nothing more is sent to it.</summary>
    void Forget(ShardNode node);

    /// <summary>With a roster: stops watching the replica of a removed machine.</summary>
    void ForgetReplica(string shardName, ShardNode replica);

    /// <summary>With a roster: begins a planned failover of a shard whose master is leaving.</summary>
    void HandOver(string shardName);

    /// <summary>With shared machines: begins a planned failover to a replica.</summary>
    void HandOver(string shardName, ShardNode successor) => HandOver(shardName);

    /// <summary>With shared machines: asks a machine to run a shard copy, as a spare unless it has a shard.</summary>
    void RequestCopy(ShardNode copy) => throw new NotSupportedException("Only machines of a roster have several copies.");

    /// <summary>Logs a message for the operator.</summary>
    void Log(string text);
}
