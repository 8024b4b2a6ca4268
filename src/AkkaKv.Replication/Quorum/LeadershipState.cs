namespace AkkaKv.Replication;

/// <summary>
/// The states of a <see cref="QuorumLeadership"/>. Within an epoch they only advance, in this order. A lease with a new epoch returns to
/// <see cref="Electing"/>.
/// </summary>
public enum LeadershipState
{
    /// <summary>The master has had no lease yet. It admits no replica.</summary>
    AwaitingLease,

    /// <summary>The master collects the members' positions. It may lack acknowledged writes, so it appends nothing and replaces nobody's data.</summary>
    Electing,

    /// <summary>The master has every acknowledged write, and has appended its epoch marker. No majority has confirmed that marker yet.</summary>
    ReplicatingMarker,

    /// <summary>A majority has the marker. The sentinels must still record that the shard has a quorum; later masters skip this state.</summary>
    AwaitingQuorumRecord,

    /// <summary>The master may send each reply whose writes are committed.</summary>
    Serving,
}
