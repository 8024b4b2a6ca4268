namespace AkkaKv.Replication;

/// <summary>Whether a node asks the node that it begins to follow to take over as the master.</summary>
public enum TakeoverRequest
{
    /// <summary>The followed node is not asked to take over, because it is already the master.</summary>
    None,

    /// <summary>The target replica takes over as master only if it has the whole replication stream.</summary>
    Lossless,

    /// <summary>The target replica takes over as master even if it has not caught up (FAILOVER … FORCE).</summary>
    Forced,
}
