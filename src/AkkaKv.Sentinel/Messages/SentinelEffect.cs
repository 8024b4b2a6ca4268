using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Scripts;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Messages;

/// <summary>An action that a master's monitor asks its host to perform. Effects are performed strictly in the order of the outbox.</summary>
public abstract record SentinelEffect;

/// <summary>Connect to the address, and report <see cref="LinkOpened"/> or <see cref="LinkLost"/> with the same link number.</summary>
public sealed record OpenLink(int Link, HostPort Address) : SentinelEffect;

/// <summary>Close a connection, and report no further events for it to the monitor.</summary>
public sealed record CloseLink(int Link) : SentinelEffect;

/// <summary>Tell the operator that a working connection to a data node has failed.</summary>
public sealed record ReportLostLink(HostPort Address, string Cause) : SentinelEffect;

/// <summary>The purpose of a command, which is passed back with its reply.</summary>
public enum SentCommandPurpose
{
    /// <summary>A command whose reply the monitor ignores.</summary>
    Discard,

    /// <summary>The AUTH and CLIENT SETNAME commands sent on a new connection; their replies are ignored.</summary>
    Introduction,

    /// <summary>A PING to a watched instance or to another sentinel.</summary>
    Ping,

    /// <summary>An INFO request to a watched instance.</summary>
    Info,

    /// <summary>The EXEC of the transaction with which a sentinel changes a data node's role.</summary>
    RoleChange,

    /// <summary>FAILOVER, by which a master gives its role to a replica.</summary>
    Handover,

    /// <summary>SENTINEL IS-MASTER-DOWN-BY-ADDR, asked of a Redis Sentinel.</summary>
    Opinion,
}

/// <summary>Send a command on a link; replies come in order.</summary>
public sealed record SendCommand(int Link, SentCommandPurpose Tag, IReadOnlyList<string> Arguments) : SentinelEffect;

/// <summary>Persist this state. No later effect may be performed before it is durable, because a forgotten vote can be cast twice.</summary>
public sealed record PersistMasterState(PersistedMasterState State) : SentinelEffect;

/// <summary>Send a message to one peer sentinel, identified by its id.</summary>
public sealed record SendToPeerSentinel(string PeerId, PeerMessage Message) : SentinelEffect;

/// <summary>An effect that sends a message to every sentinel known to this process, including those that the master's monitor has not heard from yet.</summary>
public sealed record BroadcastToSentinels(PeerMessage Message) : SentinelEffect;

/// <summary>Send a lease grant to the node that requested it.</summary>
public sealed record GrantLease(HostPort Address, LeaseGrant Grant) : SentinelEffect;

/// <summary>The severity of an event, as in Redis's log.</summary>
public enum SentinelEventSeverity
{
    /// <summary>The debug level, shown as <c>.</c> in the log. Events of this level are not published to subscribers.</summary>
    Debug,

    /// <summary>The verbose level, shown as <c>-</c> in the log. Events of this level are also published to subscribers.</summary>
    Verbose,

    /// <summary>The notice level, shown as <c>*</c> in the log.</summary>
    Notice,

    /// <summary>The warning level, shown as <c>#</c> in the log.</summary>
    Warning,
}

/// <summary>Log <c>channel message</c> and publish the message on the channel to the subscribers of the sentinel's RESP port.</summary>
public sealed record PublishEvent(SentinelEventSeverity Level, string Channel, string Message) : SentinelEffect;

/// <summary>Write a line to the log without publishing an event.</summary>
public sealed record WriteLog(SentinelEventSeverity Level, string Line) : SentinelEffect;

/// <summary>Announce a new master to routers and data nodes as soon as it is chosen, without waiting for the failover leader's +switch-master event.</summary>
public sealed record AnnounceMaster(string MasterName, HostPort Address, long ConfigEpoch) : SentinelEffect;

/// <summary>
/// Announce that the master is about to hand over. Routers hold new requests until they learn the new master, so that none is in flight for the old master to
/// refuse.
/// </summary>
public sealed record AnnounceHandover(string MasterName) : SentinelEffect;

/// <summary>The data shown by INFO sentinel and SENTINEL GET-MASTER-ADDR-BY-NAME has changed.</summary>
public sealed record MasterSummaryChanged(MasterSummary Summary) : SentinelEffect;

/// <summary>Record the timeline of a failover that has succeeded or failed.</summary>
public sealed record RecordFailoverTimeline(FailoverTimeline Timeline) : SentinelEffect;

/// <summary>
/// Run a user's notification-script or client-reconfig-script. The first argument is its path. <see cref="ScriptQueue"/> decides when it runs.
/// </summary>
public sealed record RunUserScript(IReadOnlyList<string> Arguments) : SentinelEffect;

/// <summary>End this process at once, with exit code 99: the user asked for it by SENTINEL SIMULATE-FAILURE.</summary>
public sealed record CrashProcess : SentinelEffect;

/// <summary>One line of INFO sentinel.</summary>
/// <param name="Name">The master's name.</param>
/// <param name="Status">The master's status: <c>ok</c>, <c>sdown</c> or <c>odown</c>.</param>
/// <param name="Address">The master address that clients are given.</param>
/// <param name="Replicas">The number of the master's known replicas.</param>
/// <param name="Sentinels">The number of sentinels known to watch the master, this sentinel included.</param>
/// <param name="ConfigEpoch">The epoch in which the master's address was decided.</param>
/// <param name="InTilt">Whether the master's monitor is in TILT mode, in which it distrusts its clock.</param>
public sealed record MasterSummary(
    string Name, string Status, HostPort Address, int Replicas, int Sentinels, long ConfigEpoch, bool InTilt)
{
    /// <summary>The master's address as nodes know it. It may be a host name even if clients are given an IP address.</summary>
    public HostPort NodeAddress { get; init; } = Address;

    /// <summary>The addresses of the master's replicas that have announced themselves to the sentinel.</summary>
    public AddressSet ReplicaAddresses { get; init; } = AddressSet.Empty;

    /// <summary>The addresses of the master's replicas that have announced themselves to the sentinel and are now down.</summary>
    public AddressSet DownReplicas { get; init; } = AddressSet.Empty;

    /// <summary>A data node of this master, running or not, that is not known to support this program's feature level; null if there is none.</summary>
    public HostPort? OlderNode { get; init; } = Address;
}
