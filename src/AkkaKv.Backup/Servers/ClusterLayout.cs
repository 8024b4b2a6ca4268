using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// The masters of a cluster, as one node saw them. It may be out of date, so each master's own report of its role and slots takes precedence.
/// </summary>
/// <param name="Masters">One for each shard, also for shards without slots.</param>
/// <param name="HasCheckpoints">Whether the servers support CHECKPOINT. Redis, Valkey and earlier releases do not.</param>
/// <param name="IsSharded">Whether the servers are in cluster mode.</param>
/// <param name="ClusterId">The id of an AkkaKv cluster; empty if there is none.</param>
internal sealed record ClusterLayout(IReadOnlyList<ShardMaster> Masters, bool HasCheckpoints, bool IsSharded, string ClusterId);

/// <summary>The master of a shard.</summary>
/// <param name="Shard">A name that a failover does not change.</param>
/// <param name="Address">Its port for clients.</param>
/// <param name="Slots">The slots that it serves.</param>
internal sealed record ShardMaster(string Shard, HostPort Address, SlotSet Slots);
