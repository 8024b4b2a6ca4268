using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>The role that an instance reports.</summary>
public enum InstanceRole
{
    /// <summary>The instance accepts writes.</summary>
    Master,

    /// <summary>The instance follows a master.</summary>
    Replica,
}

/// <summary>
/// The status that an AkkaKv data node pushes to the sentinels whenever it changes: the facts of INFO replication, without polling. Redis servers never send
/// it.
/// </summary>
/// <param name="Address">Where the node listens for clients.</param>
/// <param name="RunId">The node's run id, 40 hexadecimal digits.</param>
/// <param name="Role">Its role.</param>
/// <param name="MasterAddress">The master it follows; null for a master.</param>
/// <param name="MasterLinkUp">Whether its link to that master is up.</param>
/// <param name="MasterLinkDownMs">For how long that link has been down, in milliseconds; 0 when it is up.</param>
/// <param name="ReplicationOffset">How much of the replication stream it has.</param>
/// <param name="Priority">Its replica-priority; 0 means never promote.</param>
public sealed record NodeStatus(
    HostPort Address,
    string RunId,
    InstanceRole Role,
    HostPort? MasterAddress,
    bool MasterLinkUp,
    long MasterLinkDownMs,
    long ReplicationOffset,
    int Priority)
{
    /// <summary>The replica could not execute everything that its master has: its data may differ, whatever its offset says.</summary>
    public bool MayDiffer { get; init; }

    /// <summary>The node's quorum member state; null if the shard has no quorum.</summary>
    public QuorumReport? Quorum { get; init; }

    /// <summary>The node's <c>cluster-node-timeout</c>, which is its shard's down-after-milliseconds while it is the master; 0: not set.</summary>
    public long NodeTimeoutMs { get; init; }
}
