namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// The states of a sentinel's failover, in order. Before ReconfigureReplicas, a failover can be aborted and return to None.
/// <code>
/// None → WaitStart → SelectReplica → SendReplicaOfNoOne → WaitPromotion → ReconfigureReplicas → UpdateConfiguration → None
///        (votes)     (offsets)       (order it)           (seen master)   (parallel-syncs)      (+switch-master)
/// </code>
/// </summary>
public enum FailoverState
{
    /// <summary>No failover is running.</summary>
    None,

    /// <summary>This sentinel is a candidate and asks for votes.</summary>
    WaitStart,

    /// <summary>This sentinel is elected and chooses the replica to promote.</summary>
    SelectReplica,

    /// <summary>The sentinel sends REPLICAOF NO ONE to the replica that it has chosen to promote.</summary>
    SendReplicaOfNoOne,

    /// <summary>The leader waits for the chosen replica to report that it is a master.</summary>
    WaitPromotion,

    /// <summary>The other replicas are pointed at the new master.</summary>
    ReconfigureReplicas,

    /// <summary>The last state of a failover: the sentinel switches its configuration from the old master to the promoted replica.</summary>
    UpdateConfiguration,
}

/// <summary>Redis's names of the failover states, as SENTINEL MASTER shows them.</summary>
public static class FailoverStateNames
{
    /// <summary>Redis's name of a failover state.</summary>
    public static string Name(this FailoverState state) => state switch
    {
        FailoverState.None => "none",
        FailoverState.WaitStart => "wait_start",
        FailoverState.SelectReplica => "select_slave",
        FailoverState.SendReplicaOfNoOne => "send_slaveof_noone",
        FailoverState.WaitPromotion => "wait_promotion",
        FailoverState.ReconfigureReplicas => "reconf_slaves",
        FailoverState.UpdateConfiguration => "update_config",
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "not a failover state"),
    };
}
