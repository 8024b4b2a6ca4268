using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// The masters of a cluster, as one node saw them. It may be out of date, so each master's own report of its role and slots takes precedence.
/// </summary>
/// <param name="Masters">The master of each shard, including shards without slots.</param>
/// <param name="HasCheckpoints">Whether the servers support AkkaKv's CHECKPOINT command. Redis, Valkey and earlier AkkaKv releases do not.</param>
/// <param name="IsSharded">Whether the servers are in cluster mode.</param>
/// <param name="ClusterId">The id of an AkkaKv cluster; empty if there is none.</param>
internal sealed record ClusterLayout(IReadOnlyList<ShardMaster> Masters, bool HasCheckpoints, bool IsSharded, string ClusterId);

/// <summary>The master of a shard.</summary>
/// <param name="Shard">The shard's name, which a failover does not change.</param>
/// <param name="Address">The master's address for clients.</param>
/// <param name="Slots">The slots that the master serves.</param>
internal sealed record ShardMaster(string Shard, HostPort Address, SlotSet Slots);
