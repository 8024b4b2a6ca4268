using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>A message between a master and the sentinels about its write lease. Delivered at most once.</summary>
/// <param name="MasterName">The name under which the sentinels watch the master.</param>
/// <param name="RunId">Identifies the master's process; it changes at every restart.</param>
/// <param name="Term">The master's term: the number of times its process has become a master. Lease messages from an earlier term are invalid.</param>
public abstract record LeaseMessage(string MasterName, string RunId, int Term);

/// <summary>A master asks for a lease or renews it.</summary>
/// <param name="MasterName">The name under which the sentinels watch the master.</param>
/// <param name="RunId">The run id of the master process that requests the lease.</param>
/// <param name="Term">The requesting master's term: the number of times its process has become a master.</param>
/// <param name="AskedAt">
/// The time of the request on the master's clock, echoed in the answer. The master counts its lease from this time, which is earlier than the sentinel's grant.
/// </param>
/// <param name="Address">The address of the master that requests the lease.</param>
/// <param name="IsDirect">No proxy or NAT is between the sentinels and the master, so a refused connection proves that the process is gone.</param>
public sealed record LeaseRequest(string MasterName, string RunId, int Term, long AskedAt, HostPort Address, bool IsDirect)
    : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>The master epoch that the sender requests, larger than that of any earlier master of the shard; 0 without a quorum.</summary>
    public long Epoch { get; init; }

    /// <summary>
    /// Marks the quorum as established: a majority of the data nodes has the data that this master is about to acknowledge, so every later master must check
    /// their data before it serves.
    /// </summary>
    public bool Establishes { get; init; }

    /// <summary>
    /// The name of the master process's liveness beacon, by which a sentinel on the same machine detects its exit (see <c>ProcessExitDetector</c>);
    /// empty if it has none.
    /// </summary>
    public string Beacon { get; init; } = "";

    /// <summary>
    /// The cluster id of the master that requests the lease. It lets a sentinel refuse a master from another cluster even before that master has announced
    /// itself. Empty if the master has no cluster id or runs an older release.
    /// </summary>
    public string ClusterId { get; init; } = "";
}

/// <summary>A former master gives back its write lease, and promises not to write under any lease granted for the given term.</summary>
public sealed record LeaseReturned(string MasterName, string RunId, int Term) : LeaseMessage(MasterName, RunId, Term);

/// <summary>A master that is about to stop asks for a handover to a replica.</summary>
public sealed record HandoverRequest(string MasterName, string RunId, int Term) : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>
    /// Whether the master asks for the handover because another node has more data. That node should then be promoted without waiting for it to catch up with
    /// the master.
    /// </summary>
    public bool LacksData { get; init; }
}

/// <summary>A sentinel's lease grant. Until it expires, the sentinel grants no lease to another node.</summary>
/// <param name="MasterName">The name under which the sentinels watch the master.</param>
/// <param name="RunId">The run id of the master process that gets the lease.</param>
/// <param name="Term">The master's term, copied from its lease request.</param>
/// <param name="AskedAt">The time of the lease request on the master's clock, copied from the request.</param>
/// <param name="SentinelId">The id of the sentinel that grants the lease.</param>
/// <param name="LengthMs">
/// The length of the granted lease in milliseconds; 0 if the lease is refused because another master has already used the requested <see cref="Epoch"/>.
/// </param>
/// <param name="Needed">The number of grants that a lease needs: a majority of the voters. 0: some voters grant no leases, so masters are not fenced.</param>
public sealed record LeaseGrant(string MasterName, string RunId, int Term, long AskedAt, string SentinelId, long LengthMs, int Needed)
    : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>The highest master epoch for which this sentinel has granted a lease.</summary>
    public long Epoch { get; init; }

    /// <summary>Whether the shard's quorum has ever acknowledged writes.</summary>
    public bool IsEstablished { get; init; }

    /// <summary>
    /// The version of the slot map that a new master of this shard must know (see <c>SlotMapFence</c>); 0 if the cluster has no shards. With an older
    /// version it may have lost slots, and must not serve.
    /// </summary>
    public long SlotMap { get; init; }

    /// <summary>The generation of the voters to which the sentinel belongs; 0 without a roster. Only grants of one generation make a majority.</summary>
    public long Generation { get; init; }

    /// <summary>
    /// Whether the sentinel's catalog makes the cluster a primary or a standby. Every lease has a grant of a sentinel that has accepted the pairing, so even a
    /// new master that has missed it knows that it must check its role.
    /// </summary>
    public bool IsPaired { get; init; }
}
