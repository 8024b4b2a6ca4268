namespace AkkaKv.Replication;

/// <summary>The state of a replica's link to its master.</summary>
public enum UpstreamState
{
    /// <summary>The node is not replicating from a master.</summary>
    Stopped,

    /// <summary>The replica waits for its next connection attempt, or for the replication position from which to continue.</summary>
    Waiting,

    /// <summary>The replica is connecting to the master.</summary>
    Connecting,

    /// <summary>The replica has sent PING and waits for the master's reply.</summary>
    AwaitsPong,

    /// <summary>The replica has sent AUTH and REPLCONF and waits for the master's replies.</summary>
    AwaitsAnswers,

    /// <summary>The replica has sent PSYNC and waits for the master's reply.</summary>
    AwaitsSync,

    /// <summary>The master has announced a full resynchronisation, but the snapshot's header has not arrived yet.</summary>
    AwaitsSnapshot,

    /// <summary>The replica is receiving the master's RDB snapshot.</summary>
    ReceivesSnapshot,

    /// <summary>The RDB snapshot has been received, and the replica is replacing its data with it.</summary>
    Loading,

    /// <summary>The replica is receiving the replication stream.</summary>
    Streaming,
}

/// <summary>How INFO and ROLE show the state of a replica's link to its master.</summary>
public static class UpstreamStateNames
{
    /// <summary>Whether INFO shows master_sync_in_progress:1 in this state.</summary>
    public static bool IsSyncing(this UpstreamState state) =>
        state is UpstreamState.AwaitsSnapshot or UpstreamState.ReceivesSnapshot or UpstreamState.Loading;

    /// <summary>The link state's name in the fourth element of a replica's ROLE reply.</summary>
    public static string RoleName(this UpstreamState state) => state switch
    {
        UpstreamState.Stopped => "none",
        UpstreamState.Waiting => "connect",
        UpstreamState.Connecting => "connecting",
        UpstreamState.AwaitsPong or UpstreamState.AwaitsAnswers or UpstreamState.AwaitsSync => "handshake",
        UpstreamState.Streaming => "connected",
        _ => "sync",
    };
}
