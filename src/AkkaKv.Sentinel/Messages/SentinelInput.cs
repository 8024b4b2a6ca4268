using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>Everything that can happen to a <see cref="MasterMonitor"/>. One door: <see cref="MasterMonitor.Step"/>.</summary>
public abstract record SentinelInput;

/// <summary>Nothing but time: <see cref="MasterMonitor.NextDeadline"/> was reached.</summary>
public sealed record TimePassed : SentinelInput
{
    /// <summary>The only value of it.</summary>
    public static TimePassed Instance { get; } = new();
}

/// <summary>The connection asked for by <see cref="OpenLink"/> stands.</summary>
public sealed record LinkOpened(int Link) : SentinelInput
{
    /// <summary>The address of this side; empty when it does not matter.</summary>
    public string LocalHost { get; init; } = "";
}

/// <summary>An instance was reached at this address by its host name.</summary>
public sealed record HostReached(string Name, string Address) : SentinelInput;

/// <summary>Why a link is not there.</summary>
public enum LinkFailure
{
    /// <summary>The host answered that nobody listens.</summary>
    Refused,

    /// <summary>The other side ended the connection, politely or not.</summary>
    Reset,

    /// <summary>No answer, no route, no such host, or a reply that is not RESP.</summary>
    Unreachable,
}

/// <summary>The link ended, or the attempt to open it failed.</summary>
public sealed record LinkLost(int Link, LinkFailure Reason) : SentinelInput;

/// <summary>The kind of a reply, as far as sentinels look.</summary>
public enum ReplyKind
{
    /// <summary>A status line.</summary>
    Status,

    /// <summary>An error line.</summary>
    Error,

    /// <summary>A bulk or verbatim string.</summary>
    Text,

    /// <summary>Anything else; the text is empty.</summary>
    Other,
}

/// <summary>The reply to the oldest unanswered <see cref="SendCommand"/> of that link.</summary>
public sealed record ReplyArrived(int Link, CommandTag Tag, ReplyKind Kind, string Text) : SentinelInput;

/// <summary>A peer's message arrived.</summary>
public sealed record PeerMessageArrived(PeerMessage Message) : SentinelInput;

/// <summary>
/// A Redis Sentinel's greeting: a message of the channel <c>__sentinel__:hello</c> of an instance, or of this sentinel's own port.
/// </summary>
/// <param name="Payload">The message as it was published.</param>
public sealed record HelloHeard(string Payload) : SentinelInput;

/// <summary>The reply to the oldest unanswered <see cref="CommandTag.Opinion"/> of that link.</summary>
/// <param name="Link">The link.</param>
/// <param name="IsDown">Whether the other sentinel sees the master down.</param>
/// <param name="Leader">Whom it voted for last; empty for nobody.</param>
/// <param name="LeaderEpoch">The epoch of that vote.</param>
public sealed record OpinionArrived(int Link, bool IsDown, string Leader, long LeaderEpoch) : SentinelInput;

/// <summary>A user accepts that acknowledged writes are lost: the next master need not prove that it has them.</summary>
public sealed record LossAccepted : SentinelInput
{
    public static readonly LossAccepted Instance = new();
}

/// <summary>A replica is this master's no longer: SENTINEL FORGET named it, or it says that it belongs to another shard.</summary>
/// <param name="Address">The replica.</param>
/// <param name="IsElsewhere">It has said so itself, and may be alive.</param>
public sealed record ReplicaDismissed(HostPort Address, bool IsElsewhere = false) : SentinelInput;

/// <summary>The node at the master's address says which shard it belongs to.</summary>
/// <param name="Address">The node.</param>
/// <param name="IsElsewhere">It belongs to another shard or to none, as after the loss of its disk.</param>
public sealed record MasterPlaceHeard(HostPort Address, bool IsElsewhere) : SentinelInput;

/// <summary>Cluster gossip knows a sentinel that watches this master too.</summary>
public sealed record PeerFound(string Id, HostPort Address) : SentinelInput;

/// <summary>A data node told its state.</summary>
public sealed record NodeStatusArrived(NodeStatus Status) : SentinelInput;

/// <summary>
/// A data node says, from a thread that does not wait for its keyspace, that it lives and why it does not answer: a long command, a large value, a load.
/// </summary>
/// <param name="Address">Where the node listens for clients.</param>
/// <param name="RunId">The node's process.</param>
/// <param name="ForMs">How long it has been at that.</param>
public sealed record NodeAtWork(HostPort Address, string RunId, long ForMs) : SentinelInput;

/// <summary>A data node or router remembers a later failover than this sentinel does.</summary>
/// <param name="Master">The master that it chose.</param>
/// <param name="ConfigEpoch">The epoch in which that was decided.</param>
public sealed record ConfigurationRecalled(HostPort Master, long ConfigEpoch) : SentinelInput;

/// <summary>A master asks for a lease, or gives it back.</summary>
public sealed record LeaseMessageArrived(LeaseMessage Message) : SentinelInput;

/// <summary>SENTINEL FAILOVER was accepted.</summary>
/// <param name="IsCoordinated">The master itself gives its role away, when the replica has everything.</param>
public sealed record FailoverRequested(bool IsCoordinated = false) : SentinelInput;

/// <summary>SENTINEL RESET matched this master.</summary>
public sealed record ResetRequested : SentinelInput;

/// <summary>An operator is looking: instances are asked for INFO, unless that has just happened.</summary>
public sealed record InfoWanted : SentinelInput;

/// <summary>SENTINEL SET changed the settings; the option and the value are what the +set event shows.</summary>
public sealed record SettingsChanged(MasterSettings Settings, string Option, string Value) : SentinelInput;

/// <summary>SENTINEL DEBUG changed the timings.</summary>
public sealed record TimingsChanged(SentinelTimings Timings) : SentinelInput;

/// <summary>SENTINEL CONFIG SET changed the address under which this sentinel is shown.</summary>
public sealed record IdentityChanged(SentinelIdentity Identity) : SentinelInput;

/// <summary>SENTINEL SIMULATE-FAILURE: 1 crash after being elected, 2 crash after the promotion, 3 both.</summary>
public sealed record FailuresSimulated(int Flags) : SentinelInput;

/// <summary>SENTINEL REMOVE, or the host ends: links are closed, nothing follows but a last event when a user removed the master.</summary>
public sealed record WatchEnded(bool IsRemoved) : SentinelInput;
