using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>Something the host must do. Effects are performed strictly in the order of the outbox.</summary>
public abstract record SentinelEffect;

/// <summary>Connect to the address; answer with <see cref="LinkOpened"/> or <see cref="LinkLost"/> for that number.</summary>
public sealed record OpenLink(int Link, HostPort Address) : SentinelEffect;

/// <summary>Drop the link without a further input for it.</summary>
public sealed record CloseLink(int Link) : SentinelEffect;

/// <summary>The purpose of a command, which is passed back with its reply.</summary>
public enum CommandTag
{
    /// <summary>Its reply is of no interest.</summary>
    Discard,

    /// <summary>AUTH and CLIENT SETNAME of a new connection; the reply does not matter.</summary>
    Introduction,

    /// <summary>PING.</summary>
    Ping,

    /// <summary>INFO.</summary>
    Info,

    /// <summary>The EXEC that ends a change of role.</summary>
    RoleChange,

    /// <summary>FAILOVER, by which a master gives its role to a replica.</summary>
    Handover,

    /// <summary>SENTINEL IS-MASTER-DOWN-BY-ADDR, asked of a Redis Sentinel.</summary>
    Opinion,
}

/// <summary>Send a command on a link; replies come in order.</summary>
public sealed record SendCommand(int Link, CommandTag Tag, IReadOnlyList<string> Arguments) : SentinelEffect;

/// <summary>Persist this state. No later effect may be performed before it is durable, because a forgotten vote can be cast twice.</summary>
public sealed record Persist(MasterState State) : SentinelEffect;

/// <summary>Send to one peer, by its id.</summary>
public sealed record TellPeer(string PeerId, PeerMessage Message) : SentinelEffect;

/// <summary>Send to every sentinel the host knows, whether the monitor has met it or not.</summary>
public sealed record TellPeers(PeerMessage Message) : SentinelEffect;

/// <summary>Send a lease grant to the node that requested it.</summary>
public sealed record GrantLease(HostPort Address, LeaseGrant Grant) : SentinelEffect;

/// <summary>The severity of an event, as in Redis's log.</summary>
public enum EventLevel
{
    /// <summary>Log mark <c>.</c>; not published.</summary>
    Debug,

    /// <summary>Log mark <c>-</c>; published like the higher levels.</summary>
    Verbose,

    /// <summary>Log mark <c>*</c>.</summary>
    Notice,

    /// <summary>Log mark <c>#</c>.</summary>
    Warning,
}

/// <summary>Log <c>channel message</c> and publish the message on the channel to the subscribers of the sentinel's RESP port.</summary>
public sealed record PublishEvent(EventLevel Level, string Channel, string Message) : SentinelEffect;

/// <summary>A line for the log alone.</summary>
public sealed record WriteLog(EventLevel Level, string Line) : SentinelEffect;

/// <summary>Announce a new master to routers and data nodes. This happens as soon as it is decided, before the leader's +switch-master event.</summary>
public sealed record AnnounceMaster(string MasterName, HostPort Address, long ConfigEpoch) : SentinelEffect;

/// <summary>
/// Announce that the master is about to hand over. Routers hold new requests until they learn the new master, so that none is in flight for the old master to
/// refuse.
/// </summary>
public sealed record AnnounceHandover(string MasterName) : SentinelEffect;

/// <summary>The data shown by INFO sentinel and SENTINEL GET-MASTER-ADDR-BY-NAME has changed.</summary>
public sealed record SummaryChanged(MasterSummary Summary) : SentinelEffect;

/// <summary>Record the timeline of a failover that has succeeded or failed.</summary>
public sealed record RecordTimeline(FailoverTimeline Timeline) : SentinelEffect;

/// <summary>
/// Run a user's notification-script or client-reconfig-script. The first argument is its path. <see cref="ScriptQueue"/> decides when it runs.
/// </summary>
public sealed record RunScript(IReadOnlyList<string> Arguments) : SentinelEffect;

/// <summary>End this process at once, with exit code 99: the user asked for it by SENTINEL SIMULATE-FAILURE.</summary>
public sealed record CrashProcess : SentinelEffect;

/// <summary>One line of INFO sentinel.</summary>
/// <param name="Name">The master's name.</param>
/// <param name="Status"><c>ok</c>, <c>sdown</c> or <c>odown</c>.</param>
/// <param name="Address">The master address that clients are given.</param>
/// <param name="Replicas">Known replicas.</param>
/// <param name="Sentinels">Known sentinels, this one included.</param>
/// <param name="ConfigEpoch">The epoch in which the address was decided.</param>
/// <param name="InTilt">Whether this monitor distrusts its clock.</param>
public sealed record MasterSummary(
    string Name, string Status, HostPort Address, int Replicas, int Sentinels, long ConfigEpoch, bool InTilt)
{
    /// <summary>The master's address as nodes know it. It may be a host name even if clients are given an IP address.</summary>
    public HostPort NodeAddress { get; init; } = Address;

    /// <summary>The replicas that have announced themselves.</summary>
    public AddressSet ReplicaAddresses { get; init; } = AddressSet.Empty;

    /// <summary>The announced replicas that are down.</summary>
    public AddressSet DownReplicas { get; init; } = AddressSet.Empty;
}
