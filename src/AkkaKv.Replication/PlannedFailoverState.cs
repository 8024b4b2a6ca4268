namespace AkkaKv.Replication;

/// <summary>The state of a FAILOVER command on the master that hands over its role.</summary>
public enum PlannedFailoverState
{
    /// <summary>No planned failover is under way.</summary>
    None,

    /// <summary>Writes are paused until a replica has caught up.</summary>
    WaitsForSync,

    /// <summary>The replica to promote has been chosen. This node, the old master, now replicates from it and asks it to take over.</summary>
    InProgress,
}

/// <summary>The names of the planned failover states in INFO.</summary>
public static class PlannedFailoverStateNames
{
    /// <summary>The state's name in INFO's master_failover_state field.</summary>
    public static string InfoName(this PlannedFailoverState state) => state switch
    {
        PlannedFailoverState.WaitsForSync => "waiting-for-sync",
        PlannedFailoverState.InProgress => "failover-in-progress",
        _ => "no-failover",
    };
}
