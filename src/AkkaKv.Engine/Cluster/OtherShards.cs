using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Cluster;

/// <summary>Whether this node can run transactions with other shards, and its way to them.</summary>
internal sealed class OtherShards(IReplicationControl replication)
{
    /// <summary>The way to the other shards; null on a node without shards or without a quorum.</summary>
    public IShardPeers? Peers { get; set; }

    public bool IsOn => Peers is not null && replication.FeatureLevel >= FeatureLevels.CrossShardTransactions;

    /// <summary>Whether a session's requests may have keys of other shards. One that waited on a shared connection would delay other clients.</summary>
    public bool Coordinates(ClientSession session) =>
        IsOn && session is { Link: not null, Router.Role: not RouterConnectionRole.Shared } && !replication.IsReplica;
}
