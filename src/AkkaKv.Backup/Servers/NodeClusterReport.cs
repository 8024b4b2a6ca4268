using AkkaKv.Client;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Servers;

/// <summary>One server's report about itself and its cluster.</summary>
/// <param name="Address">The address at which the server was reached.</param>
/// <param name="Info">The server and replication sections of the server's INFO. A router passes on a master's sections.</param>
internal sealed record NodeClusterReport(HostPort Address, ParsedInfoReply Info)
{
    public bool IsRouter { get; init; }

    public bool HasCheckpoints { get; init; }

    /// <summary>The server's shard name, if the server supports CHECKPOINT.</summary>
    public string ShardName { get; init; } = "";

    /// <summary>The version of the server's slot map; 0 if the server has no map or does not support CHECKPOINT.</summary>
    public long MapVersion { get; init; }

    /// <summary>The masters that a sentinel or a node in cluster mode lists.</summary>
    public IReadOnlyList<ReportedShardMaster> Masters { get; init; } = [];

    /// <summary>The node's id in CLUSTER NODES.</summary>
    public string NodeId { get; init; } = "";

    /// <summary>The addresses of the data nodes that the server has reported.</summary>
    public IReadOnlyList<HostPort> Peers { get; init; } = [];

    /// <summary>The addresses of the sentinels that the server has reported.</summary>
    public IReadOnlyList<HostPort> Sentinels { get; init; } = [];

    public bool IsSentinel => Mode == "sentinel";

    public bool IsSharded => Mode == "cluster";

    public bool IsDataNode => !IsSentinel && !IsRouter;

    public bool IsMaster => IsDataNode && Info["role"] == "master";

    public bool HoldsLease => IsMaster && Info["write_lease"] == "held";

    /// <summary>Whether the server is still waiting for its write lease or has lost it; false for a server that needs no lease.</summary>
    public bool LacksLease => Info["write_lease"] is "awaited" or "lost";

    /// <summary>Whether the server is a master whose members stand in for its lapsed lease.</summary>
    public bool ServesWithoutLease => Info["quorum_replaces_lease"] == "1";

    /// <summary>The server's cluster id; empty if the server has none, or has not learned it yet.</summary>
    public string ClusterId => ClusterIds.IsId(Info["cluster_id"]) ? Info["cluster_id"] : "";

    public string RunId => Info["run_id"];

    public string ReplicationId => Info["master_replid"];

    private string Mode => Info["redis_mode"] is { Length: > 0 } mode ? mode : Info["server_mode"];
}

/// <summary>A master as listed by a sentinel, or in a server's reply to CLUSTER NODES.</summary>
/// <param name="Name">The name of the master's shard; in CLUSTER NODES, the master's node id.</param>
/// <param name="Address">The master's address for clients.</param>
/// <param name="Epoch">The master's configuration epoch, which grows with each failover.</param>
/// <param name="Slots">The slots that the master serves.</param>
internal sealed record ReportedShardMaster(string Name, HostPort Address, long Epoch, SlotSet Slots)
{
    /// <summary>The node ids of the master's replicas in CLUSTER NODES.</summary>
    public IReadOnlyList<string> ReplicaIds { get; init; } = [];
}
