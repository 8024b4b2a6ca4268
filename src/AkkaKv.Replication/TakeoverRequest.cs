namespace AkkaKv.Replication;

/// <summary>Whether a node that becomes a replica asks its new master to take over the master role, as the old master does in a planned failover.</summary>
public enum TakeoverRequest
{
    /// <summary>The followed node is not asked to take over, because it is already the master.</summary>
    None,

    /// <summary>The target replica takes over as master only if it has the whole replication stream.</summary>
    Lossless,

    /// <summary>The target replica takes over as master even if it has not caught up (FAILOVER … FORCE).</summary>
    Forced,
}
