using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Cluster;

/// <summary>Whether this node can run transactions with other shards, and its way to them.</summary>
internal sealed class OtherShards(IReplicationControl replication)
{
    /// <summary>The way to the other shards; null on a node without shards or without a quorum.</summary>
    public IShardPeers? Peers { get; set; }

    /// <summary>Whether nothing is known to keep the cluster at its initial feature level, as in the first seconds of a new one.</summary>
    public bool IsLevelDue { get; set; }

    public bool IsOn => Peers is not null && replication.FeatureLevel >= FeatureLevels.CrossShardTransactions;

    /// <inheritdoc cref="FeatureLevels.RemoteCalls"/>
    public bool TakeCalls => replication.FeatureLevel >= FeatureLevels.RemoteCalls;

    /// <summary>Whether the rules of time series are in force between any shards.</summary>
    public bool FollowRules => Peers is not null && replication.FeatureLevel >= FeatureLevels.RulesAcrossSlots;

    /// <summary>Whether a session's requests may have keys of other shards. One that waited on a shared connection would delay other clients.</summary>
    public bool Coordinates(ClientSession session) =>
        IsOn && session is { Link: not null, Router.Role: not RouterConnectionRole.Shared } && !replication.IsReplica;

    /// <summary>Whether a session's requests are confined to one slot only until the feature level has risen.</summary>
    public bool AwaitsLevel(ClientSession session) => !IsOn && IsLevelDue && Peers is not null && session.IsRouted && !replication.IsReplica;
}
