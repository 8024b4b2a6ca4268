using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;

namespace AkkaKv.Sentinel.Messages;

/// <summary>A message between sentinels about one master. Sent by remoting; delivered at most once and in any order.</summary>
public abstract record PeerMessage(string MasterName, string SenderId);

/// <summary>The phase of the sender's own failover, as reported to its peers.</summary>
public enum FailoverPhase
{
    /// <summary>The sender runs no failover.</summary>
    None,

    /// <summary>The sender is asking for votes.</summary>
    Campaigning,

    /// <summary>The sender was elected and is running the failover.</summary>
    Leading,
}

/// <summary>
/// A hello message with everything that the sending sentinel knows about the master. It is sent on every change, and repeated in case a message is lost. It
/// combines the contents of Redis's <c>__sentinel__:hello</c> and SENTINEL IS-MASTER-DOWN-BY-ADDR.
/// </summary>
/// <param name="MasterName">The master's name.</param>
/// <param name="SenderId">The id of the sentinel that sends the hello.</param>
/// <param name="SenderAddress">The address at which clients reach the sending sentinel.</param>
/// <param name="CurrentEpoch">The newest election epoch that the sending sentinel knows.</param>
/// <param name="MasterAddress">The master's address in the sender's configuration.</param>
/// <param name="ConfigEpoch">The epoch in which the master address in this hello was decided.</param>
/// <param name="MasterDown">Whether the sending sentinel sees the master as subjectively down.</param>
/// <param name="Leader">The candidate that the sender last voted for; empty for none.</param>
/// <param name="LeaderEpoch">The epoch of the sending sentinel's last vote.</param>
/// <param name="Phase">The phase of the failover that the sending sentinel runs, if any.</param>
/// <param name="FailoverEpoch">The epoch of the failover that the sending sentinel runs; 0 for none.</param>
public sealed record SentinelHello(
    string MasterName,
    string SenderId,
    HostPort SenderAddress,
    long CurrentEpoch,
    HostPort MasterAddress,
    long ConfigEpoch,
    bool MasterDown,
    string Leader,
    long LeaderEpoch,
    FailoverPhase Phase,
    long FailoverEpoch) : PeerMessage(MasterName, SenderId)
{
    /// <summary>The replica that the sender, an elected leader, is making the master; null before it has chosen one.</summary>
    public HostPort? Successor { get; init; }

    /// <summary>The run id of a master process that is proven to have exited (see <see cref="ProcessExitDetector"/>); empty if there is none.</summary>
    public string EndedRunId { get; init; } = "";

    /// <summary>
    /// The replicas that the sending sentinel is connected to. A sentinel that lost its state discovers replicas from this list if the master is gone or does
    /// not list them.
    /// </summary>
    public AddressSet Replicas { get; init; } = AddressSet.Empty;

    /// <summary>
    /// The latest epoch that the sender knows to have been granted to the shard's master, so that a sentinel that lost its state does not grant the same epoch
    /// again.
    /// </summary>
    public MasterEpoch MasterEpoch { get; init; } = MasterEpoch.None;
}

/// <summary>
/// The sender is about to become a candidate, and is persisting its own vote. The notice is not binding; it only keeps others from becoming candidates
/// meanwhile, which would split the vote.
/// </summary>
public sealed record ElectionCandidacyAnnouncement(string MasterName, string SenderId) : PeerMessage(MasterName, SenderId);

/// <summary>The sender has removed a dead replica on SENTINEL FORGET. Receivers that also see it down remove it too.</summary>
public sealed record ReplicaForgotten(string MasterName, string SenderId, HostPort Address) : PeerMessage(MasterName, SenderId);

/// <summary>A candidate's request for a vote in an election epoch. It includes the epoch of the candidate's master configuration.</summary>
public sealed record VoteRequest(string MasterName, string SenderId, long Epoch, long ConfigEpoch) : PeerMessage(MasterName, SenderId)
{
    /// <summary>
    /// Whether a sentinel may vote without waiting for the write lease that it granted the master to expire. True if a user requested the failover, or if the
    /// master reports that it now replicates another node, which may already hold the lease and is allowed to keep it.
    /// </summary>
    public bool SparesLease { get; init; }
}

/// <summary>
/// A sentinel's answer to a <see cref="VoteRequest"/> for <paramref name="RequestedEpoch"/>, which states the last vote that it cast. The request is granted if
/// that vote is for the requesting candidate in the requested epoch; anything else is a refusal.
/// </summary>
public sealed record VoteReply(string MasterName, string SenderId, long RequestedEpoch, string Leader, long LeaderEpoch)
    : PeerMessage(MasterName, SenderId);
