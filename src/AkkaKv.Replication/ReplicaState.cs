namespace AkkaKv.Replication;

/// <summary>The state of a replica's link, as its master sees it.</summary>
public enum ReplicaState
{
    /// <summary>The replica waits for the snapshot of its full resynchronisation.</summary>
    WaitsForSnapshot,

    /// <summary>The snapshot is being sent to the replica.</summary>
    ReceivesSnapshot,

    /// <summary>The replica receives the replication stream, or is about to.</summary>
    Online,

    /// <summary>The replica's link is closed or being closed.</summary>
    Closed,
}

/// <summary>The names of the replica states in INFO and ROLE.</summary>
public static class ReplicaStateNames
{
    /// <summary>The name in INFO's slave lines: wait_bgsave, send_bulk, online.</summary>
    public static string InfoName(this ReplicaState state) => state switch
    {
        ReplicaState.WaitsForSnapshot => "wait_bgsave",
        ReplicaState.ReceivesSnapshot => "send_bulk",
        ReplicaState.Online => "online",
        _ => "closed",
    };
}
