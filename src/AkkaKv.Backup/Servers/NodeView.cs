using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Servers;

/// <summary>One server's report about itself and its cluster.</summary>
/// <param name="Address">Where it was reached.</param>
/// <param name="Info">The server and replication sections of its INFO. A router passes on those of a master.</param>
internal sealed record NodeView(HostPort Address, InfoLines Info)
{
    public bool IsRouter { get; init; }

    public bool HasCheckpoints { get; init; }

    /// <summary>The shard of a server that has checkpoints.</summary>
    public string ShardName { get; init; } = "";

    /// <summary>The version of its slot map; 0 if it has none, or has no checkpoints.</summary>
    public long MapVersion { get; init; }

    /// <summary>The masters that a sentinel or a node in cluster mode lists.</summary>
    public IReadOnlyList<ListedMaster> Masters { get; init; } = [];

    /// <summary>The node's id in CLUSTER NODES.</summary>
    public string NodeId { get; init; } = "";

    /// <summary>The data nodes that it has named.</summary>
    public IReadOnlyList<HostPort> Peers { get; init; } = [];

    /// <summary>The sentinels that it has named.</summary>
    public IReadOnlyList<HostPort> Sentinels { get; init; } = [];

    public bool IsSentinel => Mode == "sentinel";

    public bool IsSharded => Mode == "cluster";

    public bool IsDataNode => !IsSentinel && !IsRouter;

    public bool IsMaster => IsDataNode && Info["role"] == "master";

    public bool HoldsLease => IsMaster && Info["write_lease"] == "held";

    /// <summary>False for a server that needs no lease.</summary>
    public bool LacksLease => Info["write_lease"] is "awaited" or "lost";

    /// <summary>Empty if it has none, or has not learned it yet.</summary>
    public string ClusterId => ClusterIds.IsId(Info["cluster_id"]) ? Info["cluster_id"] : "";

    public string RunId => Info["run_id"];

    public string ReplicationId => Info["master_replid"];

    private string Mode => Info["redis_mode"] is { Length: > 0 } mode ? mode : Info["server_mode"];
}

/// <summary>A master in another server's list.</summary>
/// <param name="Name">The name of its shard; in CLUSTER NODES its node id.</param>
/// <param name="Address">Its port for clients.</param>
/// <param name="Epoch">Grows with each failover.</param>
/// <param name="Slots">Its slots.</param>
internal sealed record ListedMaster(string Name, HostPort Address, long Epoch, SlotSet Slots)
{
    /// <summary>The node ids of its replicas in CLUSTER NODES.</summary>
    public IReadOnlyList<string> ReplicaIds { get; init; } = [];
}
