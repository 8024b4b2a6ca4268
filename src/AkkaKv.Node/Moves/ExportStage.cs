namespace AkkaKv.Node.Moves;

/// <summary>The stages of a move at its source, in the order in which they are reached. <see cref="ExportState"/> has the transitions.</summary>
internal enum ExportStage
{
    /// <summary>Waits until this master serves.</summary>
    Starting,

    /// <summary>Asks the sentinels to record the move in the slot map.</summary>
    Announcing,

    /// <summary>Connects to the target, or waits before it tries again.</summary>
    Connecting,

    /// <summary>The target removes keys left by an earlier attempt.</summary>
    Clearing,

    /// <summary>Asks the target whether it serves, and how much room it has.</summary>
    Checking,

    /// <summary>Measures the slots, because the target has no room for all of this node's data.</summary>
    Measuring,

    /// <summary>Sends a snapshot of the keys.</summary>
    Copying,

    /// <summary>Sends the writes since the snapshot, until the target has nearly caught up.</summary>
    Following,

    /// <summary>Requests are held until a replica of the target has caught up.</summary>
    AwaitingReplica,

    /// <summary>Requests are held until the target confirms the end of the import.</summary>
    HandingOver,

    /// <summary>Asks the sentinels to give the slots to the target. From here on only they know which shard owns them.</summary>
    Deciding,

    /// <summary>Asks the sentinels to remove the move from the slot map.</summary>
    Cancelling,

    /// <summary>The move has ended.</summary>
    Over,
}
