using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Messages;

/// <summary>An input to a <see cref="MasterMonitor"/>. All inputs go through <see cref="MasterMonitor.Step"/>.</summary>
public abstract record SentinelInput;

/// <summary>A timer input: <see cref="MasterMonitor.NextDeadline"/> was reached.</summary>
public sealed record MonitorTimerElapsed : SentinelInput
{
    /// <summary>The single instance of the timer message, which carries no data.</summary>
    public static MonitorTimerElapsed Instance { get; } = new();
}

/// <summary>The connection requested by <see cref="OpenLink"/> is established.</summary>
public sealed record LinkOpened(int Link) : SentinelInput
{
    /// <summary>The sentinel's own IP address on the opened connection; empty if it was not given.</summary>
    public string LocalHost { get; init; } = "";
}

/// <summary>The sentinel has resolved a monitored instance's host name, and has reached the instance at the resulting address.</summary>
public sealed record HostNameResolved(string Name, string Address) : SentinelInput;

/// <summary>Why a sentinel's connection was lost or could not be opened.</summary>
public enum LinkFailure
{
    /// <summary>The connection was refused.</summary>
    Refused,

    /// <summary>The other side closed or reset the connection.</summary>
    Reset,

    /// <summary>The connection failed because of a timeout, a missing route, an unknown host, or a reply that is not RESP.</summary>
    Unreachable,
}

/// <summary>The sentinel's connection to an instance was closed, or could not be opened.</summary>
public sealed record LinkLost(int Link, LinkFailure Reason) : SentinelInput;

/// <summary>The reply types that sentinels distinguish.</summary>
public enum InstanceReplyKind
{
    /// <summary>A RESP simple string reply, such as <c>+OK</c>.</summary>
    Status,

    /// <summary>A RESP error reply.</summary>
    Error,

    /// <summary>A RESP bulk or verbatim string reply.</summary>
    Text,

    /// <summary>Any other kind of reply; its text is empty.</summary>
    Other,
}

/// <summary>An instance has replied to the oldest unanswered <see cref="SendCommand"/> on one of the sentinel's connections.</summary>
public sealed record ReplyArrived(int Link, SentCommandPurpose Tag, InstanceReplyKind Kind, string Text) : SentinelInput;

/// <summary>A message from another sentinel has arrived.</summary>
public sealed record PeerMessageArrived(PeerMessage Message) : SentinelInput;

/// <summary>
/// A Redis Sentinel's hello message has arrived on the <c>__sentinel__:hello</c> channel, either through a monitored server or directly at this sentinel's
/// port.
/// </summary>
/// <param name="Payload">The Redis Sentinel's hello message, as it was published.</param>
public sealed record RedisHelloArrived(string Payload) : SentinelInput;

/// <summary>
/// A Redis Sentinel's reply to the oldest unanswered SENTINEL IS-MASTER-DOWN-BY-ADDR (<see cref="SentCommandPurpose.Opinion"/>) on a connection.
/// </summary>
/// <param name="Link">The number of the connection on which the reply arrived.</param>
/// <param name="IsDown">Whether the other sentinel sees the master down.</param>
/// <param name="Leader">The candidate that the other sentinel last voted for; empty for none.</param>
/// <param name="LeaderEpoch">The epoch of the other sentinel's last vote.</param>
public sealed record MasterDownReplyArrived(int Link, bool IsDown, string Leader, long LeaderEpoch) : SentinelInput;

/// <summary>An operator has accepted the loss of acknowledged writes, so the shard's next master need not prove that it has all of them.</summary>
public sealed record DataLossAccepted : SentinelInput
{
    public static readonly DataLossAccepted Instance = new();
}

/// <summary>A replica no longer belongs to this master: SENTINEL FORGET named it, or it reports that it belongs to another shard.</summary>
/// <param name="Address">The address of the removed replica.</param>
/// <param name="IsElsewhere">Whether the replica was removed because it reported that it belongs to another shard. It may then still be running.</param>
public sealed record ReplicaRemoved(HostPort Address, bool IsElsewhere = false) : SentinelInput;

/// <summary>The node at the monitored master's address has reported which shard it belongs to.</summary>
/// <param name="Address">The address of the node that reports its shard.</param>
/// <param name="IsElsewhere">Whether the node belongs to another shard or to none, as after the loss of its disk.</param>
public sealed record MasterAssignmentReported(HostPort Address, bool IsElsewhere) : SentinelInput;

/// <summary>Cluster membership gossip has revealed another sentinel that monitors the same master.</summary>
public sealed record PeerFound(string Id, HostPort Address) : SentinelInput;

/// <summary>A data node has pushed its status.</summary>
public sealed record NodeStatusArrived(DataNodeReplicationStatus Status) : SentinelInput;

/// <summary>
/// A busy notice: a data node reports from another thread that it is alive, while its keyspace is occupied by a long command, a large value or loading.
/// </summary>
/// <param name="Address">Where the node listens for clients.</param>
/// <param name="RunId">The run id of the busy node's process.</param>
/// <param name="ForMs">How long the node's keyspace thread has been busy, in milliseconds.</param>
public sealed record NodeBusyReported(HostPort Address, string RunId, long ForMs) : SentinelInput;

/// <summary>A data node or router has reported a more recent failover than the last one that this sentinel knows of.</summary>
/// <param name="Master">The master that the failover chose.</param>
/// <param name="ConfigEpoch">The epoch of the failover that the node remembers.</param>
public sealed record NewerConfigurationReported(HostPort Master, long ConfigEpoch) : SentinelInput;

/// <summary>A master asks for a lease, or gives it back.</summary>
public sealed record LeaseMessageArrived(LeaseMessage Message) : SentinelInput;

/// <summary>SENTINEL FAILOVER was accepted.</summary>
/// <param name="IsCoordinated">Whether the failover is a planned handover, in which the master gives up its role once the replica has caught up.</param>
public sealed record FailoverRequested(bool IsCoordinated = false) : SentinelInput
{
    /// <summary>The replica to which the cluster itself moves the master; null if an operator has asked.</summary>
    public HostPort? Successor { get; init; }
}

/// <summary>The name of the monitored master matched the pattern of a SENTINEL RESET command.</summary>
public sealed record SentinelResetRequested : SentinelInput;

/// <summary>An operator has requested the cluster status, so the sentinel sends INFO to the monitored servers, unless it has just done so.</summary>
public sealed record InfoRefreshRequested : SentinelInput;

/// <summary>SENTINEL SET changed the settings; the option and the value are what the +set event shows.</summary>
public sealed record SettingsChanged(MasterSettings Settings, string Option, string Value) : SentinelInput;

/// <summary>SENTINEL DEBUG changed the timings.</summary>
public sealed record SentinelTimingsChanged(SentinelTimings Timings) : SentinelInput;

/// <summary>SENTINEL CONFIG SET changed the address that this sentinel announces.</summary>
public sealed record SentinelIdentityChanged(SentinelIdentity Identity) : SentinelInput;

/// <summary>SENTINEL SIMULATE-FAILURE: 1 crash after being elected, 2 crash after the promotion, 3 both.</summary>
public sealed record SimulateFailureRequested(int Flags) : SentinelInput;

/// <summary>
/// The sentinel stops monitoring the master, because of SENTINEL REMOVE or a shutdown. Its connections to the instances are closed, and a last event is
/// published if a user removed the master.
/// </summary>
public sealed record MonitoringEnded(bool IsRemoved) : SentinelInput;
