using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Messages;

/// <summary>The role that an instance reports.</summary>
public enum InstanceRole
{
    /// <summary>The monitored server is a master, which accepts writes.</summary>
    Master,

    /// <summary>The monitored server is a replica of a master.</summary>
    Replica,
}

/// <summary>
/// The replication status that an AkkaKv data node pushes to the sentinels on every change, so that they need not poll INFO replication to learn of it. Redis
/// servers never send this message.
/// </summary>
/// <param name="Address">Where the node listens for clients.</param>
/// <param name="RunId">The node's run id, 40 hexadecimal digits.</param>
/// <param name="Role">Whether the node is a master or a replica.</param>
/// <param name="MasterAddress">The master that the node replicates from; null if the node is a master.</param>
/// <param name="MasterLinkUp">Whether the replica's link to its master is up.</param>
/// <param name="MasterLinkDownMs">How long the replica's link to its master has been down, in milliseconds; 0 while the link is up.</param>
/// <param name="ReplicationOffset">The node's replication offset.</param>
/// <param name="Priority">The node's replica-priority; 0 means never promote.</param>
public sealed record DataNodeReplicationStatus(
    HostPort Address,
    string RunId,
    InstanceRole Role,
    HostPort? MasterAddress,
    bool MasterLinkUp,
    long MasterLinkDownMs,
    long ReplicationOffset,
    int Priority)
{
    /// <summary>
    /// Whether the replica failed to execute some of its master's commands, so that its data may differ from the master's even at the same replication offset.
    /// </summary>
    public bool MayDiffer { get; init; }

    /// <summary>Whether a disk error would make the node refuse writes as a master.</summary>
    public bool CannotWrite { get; init; }

    /// <summary>Whether the node is a master that refuses writes because it has no lease.</summary>
    public bool HasLostLease { get; init; }

    /// <summary>The node's quorum member state; null if the shard has no quorum.</summary>
    public QuorumReport? Quorum { get; init; }

    /// <summary>
    /// The node's <c>cluster-node-timeout</c>; 0 if it is not set. While the node is a master, the sentinels use this value as down-after-milliseconds for its
    /// shard.
    /// </summary>
    public long NodeTimeoutMs { get; init; }
}
