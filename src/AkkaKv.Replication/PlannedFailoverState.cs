namespace AkkaKv.Replication;

/// <summary>The state of a FAILOVER command on the master that hands over its role.</summary>
public enum PlannedFailoverState
{
    /// <summary>No planned failover is under way.</summary>
    None,

    /// <summary>Writes are paused until a replica has caught up.</summary>
    WaitsForSync,

    /// <summary>The target was chosen; this node follows it and asks it to take over.</summary>
    InProgress,
}

/// <summary>The names that INFO shows.</summary>
public static class PlannedFailoverStates
{
    /// <summary>master_failover_state.</summary>
    public static string InfoName(this PlannedFailoverState state) => state switch
    {
        PlannedFailoverState.WaitsForSync => "waiting-for-sync",
        PlannedFailoverState.InProgress => "failover-in-progress",
        _ => "no-failover",
    };
}
