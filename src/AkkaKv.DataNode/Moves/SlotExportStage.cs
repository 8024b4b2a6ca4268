namespace AkkaKv.DataNode.Moves;

/// <summary>
/// The stages of a slot move at its source, in the order in which they are reached. <see cref="SlotExportStateMachine"/> has the transitions.
/// </summary>
internal enum SlotExportStage
{
    /// <summary>The slot move waits until the source shard's master is able to serve clients.</summary>
    Starting,

    /// <summary>The source asks the sentinels to record the slot move in the slot map.</summary>
    Announcing,

    /// <summary>The source connects to the slot move's target, or waits before it tries again.</summary>
    Connecting,

    /// <summary>The target shard of a slot move deletes the keys left by an earlier attempt at the move.</summary>
    Clearing,

    /// <summary>The source asks the slot move's target whether it is able to serve clients, and how much free memory it has.</summary>
    Checking,

    /// <summary>The source measures the size of the moving slots, because the target has no room for all of the source's data.</summary>
    Measuring,

    /// <summary>The source sends the target a snapshot of the moving slots' keys.</summary>
    Copying,

    /// <summary>The source sends the writes made since the snapshot, until the target has nearly caught up.</summary>
    Following,

    /// <summary>Requests for the moving slots are held until a replica of the target has caught up.</summary>
    AwaitingReplica,

    /// <summary>Requests for the moving slots are held until the target confirms the end of the import.</summary>
    HandingOver,

    /// <summary>The source asks the sentinels to give the slots to the target. From here on only the sentinels know which shard owns the slots.</summary>
    Deciding,

    /// <summary>The source asks the sentinels to remove the slot move from the slot map.</summary>
    Cancelling,

    /// <summary>The slot move has ended.</summary>
    Over,
}
