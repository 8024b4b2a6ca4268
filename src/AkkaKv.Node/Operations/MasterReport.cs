using AkkaKv.Protocol;

namespace AkkaKv.Node.Operations;

/// <summary>A snapshot of a sentinel's view of one master: the data of SENTINEL MASTER, REPLICAS, SENTINELS, CKQUORUM and TIMELINE, as records.</summary>
/// <param name="Name">The master's name.</param>
/// <param name="Status">The master's status: <c>ok</c>, <c>sdown</c>, <c>odown</c> or <c>failover</c>.</param>
/// <param name="Address">The master address that clients are given.</param>
/// <param name="ConfigEpoch">The epoch in which the master's address was decided.</param>
/// <param name="Quorum">How many sentinels must see the master down before a failover starts.</param>
/// <param name="DownAfterMs">The silence, in milliseconds, after which the master counts as down.</param>
/// <param name="FailoverTimeoutMs">How long one failover may take.</param>
/// <param name="ParallelSyncs">How many replicas are pointed at a new master at a time.</param>
/// <param name="QuorumProblem">Why the live sentinels could not fail the master over; empty if they could.</param>
/// <param name="Instances">The reports on the watched data nodes: the master first, then its replicas.</param>
/// <param name="Sentinels">The reports on the master's sentinels: this sentinel first, then its peers.</param>
/// <param name="Failovers">The most recent failovers that this sentinel ran, newest first.</param>
public sealed record MasterReport(
    string Name,
    string Status,
    HostPort Address,
    long ConfigEpoch,
    int Quorum,
    long DownAfterMs,
    long FailoverTimeoutMs,
    int ParallelSyncs,
    string QuorumProblem,
    IReadOnlyList<InstanceReport> Instances,
    IReadOnlyList<PeerSentinelReport> Sentinels,
    IReadOnlyList<FailoverReport> Failovers)
{
    /// <summary>The number of quorum members, of which a majority confirms each write; 0 without a quorum.</summary>
    public int DataNodesCounting { get; init; }

    /// <summary>
    /// Whether the shard may have acknowledged writes through its quorum that must still be preserved, because no operator has agreed to lose them.
    /// </summary>
    public bool HasPast { get; init; }

    /// <summary>How many of the sentinel's working connections to the master and its replicas have failed.</summary>
    public long LostLinks { get; init; }
}

/// <summary>A sentinel's report on one watched data node.</summary>
/// <param name="Address">The data node's address.</param>
/// <param name="IsMaster">Whether the sentinel's configuration names the node as the master.</param>
/// <param name="IsDown">Whether this sentinel sees the node as down.</param>
/// <param name="IsInStep">Whether the node is serving: as a master, or as a replica whose link to its master is up.</param>
/// <param name="Offset">The node's last reported replication offset.</param>
/// <param name="Priority">The replica's priority for promotion: the smallest goes first, and 0 never. It is 0 for the master.</param>
/// <param name="SilentMs">Milliseconds since the node's last valid reply.</param>
public sealed record InstanceReport(HostPort Address, bool IsMaster, bool IsDown, bool IsInStep, long Offset, int Priority, long SilentMs)
{
    /// <summary>The node's last INFO and connection state.</summary>
    public InstanceConnectionReport Contact { get; init; } = new("", 0, false, false, false);

    /// <summary>Whether a failover in a shard without a quorum could promote the node.</summary>
    public bool IsPromotable { get; init; }
}

/// <summary>A data node's last INFO, which is empty if it has never answered, and the state of the connection to it.</summary>
public sealed record InstanceConnectionReport(string Info, long InfoAgeMs, bool IsConnected, bool RefusesLogin, bool AwaitsInfo)
{
    /// <summary>How long the node took to answer that INFO, in milliseconds.</summary>
    public long InfoRoundTripMs { get; init; }
}

/// <summary>A sentinel that watches the same master.</summary>
/// <param name="Id">The sentinel's id.</param>
/// <param name="Address">The address of the sentinel's RESP port.</param>
/// <param name="IsDown">Whether the sentinel has been silent for so long that it counts as down.</param>
/// <param name="SeesMasterDown">Whether the sentinel sees the master as down.</param>
public sealed record PeerSentinelReport(string Id, HostPort Address, bool IsDown, bool SeesMasterDown)
{
    /// <summary>Time since the peer's last message.</summary>
    public long SilentMs { get; init; }
}

/// <summary>A report on one failover. Its times are relative, so that they can be read without the sentinel's monotonic clock.</summary>
/// <param name="Epoch">The failover's election epoch.</param>
/// <param name="From">The address of the master before the failover.</param>
/// <param name="To">The promoted replica; null when none was chosen.</param>
/// <param name="Manual">Whether a user requested the failover.</param>
/// <param name="Outcome">The failover's outcome: <c>switched</c>, or the name of the event that aborted it.</param>
/// <param name="BeganMsAgo">Milliseconds since the failover started: at the old master's last reply or, for a manual failover, at the request.</param>
/// <param name="Steps">The steps that the failover reached, in order, in milliseconds from its start.</param>
public sealed record FailoverReport(
    long Epoch, HostPort From, HostPort? To, bool Manual, string Outcome, long BeganMsAgo, IReadOnlyList<(string Name, long Ms)> Steps);
