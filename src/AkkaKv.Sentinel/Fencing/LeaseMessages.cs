using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>What a master and the sentinels tell each other about its right to take writes. Delivered at most once.</summary>
/// <param name="MasterName">The name under which the sentinels watch the master.</param>
/// <param name="RunId">The master's process: one that restarts is another.</param>
/// <param name="Term">Counts how often that process became a master; what belongs to an earlier term is void.</param>
public abstract record LeaseMessage(string MasterName, string RunId, int Term);

/// <summary>A master asks for a lease, or for a longer one.</summary>
/// <param name="MasterName">See <see cref="LeaseMessage"/>.</param>
/// <param name="RunId">See <see cref="LeaseMessage"/>.</param>
/// <param name="Term">See <see cref="LeaseMessage"/>.</param>
/// <param name="AskedAt">The time on the master's own clock, which comes back with the answer: its lease begins then, earlier than the sentinel's promise.</param>
/// <param name="Address">Where the master is reached.</param>
/// <param name="IsDirect">
/// Nothing stands between the sentinels and the process at that address: when connections are refused there, its own kernel does it, and the process is gone.
/// </param>
public sealed record LeaseRequest(string MasterName, string RunId, int Term, long AskedAt, HostPort Address, bool IsDirect)
    : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>The number that this master wants to have among the masters of the shard, larger than that of any before it; 0: it needs none, because there is no quorum.</summary>
    public long Epoch { get; init; }

    /// <summary>A majority of the data nodes has what this master is about to answer with: from now on no master may answer that does not know what they have.</summary>
    public bool Establishes { get; init; }

    /// <summary>The beacon of the master's process (see <see cref="ExitWitness"/>); empty: it has none.</summary>
    public string Beacon { get; init; } = "";

    /// <summary>Lets a sentinel refuse a master of another cluster before that master has announced itself. Empty if it has no id or runs an earlier release.</summary>
    public string ClusterId { get; init; } = "";
}

/// <summary>A master is one no longer, and will not write by the leases of that term.</summary>
public sealed record LeaseReturned(string MasterName, string RunId, int Term) : LeaseMessage(MasterName, RunId, Term);

/// <summary>A master is about to end and asks for somebody to give its role to.</summary>
public sealed record HandoverRequest(string MasterName, string RunId, int Term) : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>It has less than another node, which is to take its place without waiting for anything.</summary>
    public bool LacksData { get; init; }
}

/// <summary>A sentinel's promise: until it is over, it grants no other node a lease.</summary>
/// <param name="MasterName">See <see cref="LeaseMessage"/>.</param>
/// <param name="RunId">See <see cref="LeaseMessage"/>.</param>
/// <param name="Term">See <see cref="LeaseMessage"/>.</param>
/// <param name="AskedAt">As in the request.</param>
/// <param name="SentinelId">Who grants it.</param>
/// <param name="LengthMs">How long the promise holds. 0: none is given, because another master has had the <see cref="Epoch"/> that was asked for.</param>
/// <param name="Needed">How many sentinels must have granted one: a majority of the voters. 0: there are voters that promise nothing, and nobody is fenced.</param>
public sealed record LeaseGrant(string MasterName, string RunId, int Term, long AskedAt, string SentinelId, long LengthMs, int Needed)
    : LeaseMessage(MasterName, RunId, Term)
{
    /// <summary>The largest epoch that this sentinel has granted.</summary>
    public long Epoch { get; init; }

    /// <summary>Whether the shard has answered clients by a quorum already.</summary>
    public bool IsEstablished { get; init; }

    /// <summary>The version of the slot map that this sentinel has accepted: a master that knows an older one may have lost slots, and must not serve. 0: there are no shards.</summary>
    public long SlotMap { get; init; }
}
