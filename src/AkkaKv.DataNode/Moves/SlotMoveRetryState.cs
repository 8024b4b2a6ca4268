namespace AkkaKv.DataNode.Moves;

/// <summary>The state that a slot move keeps across its attempts, for retries and for the move's report. Times are in monotonic milliseconds.</summary>
internal sealed class SlotMoveRetryState
{
    /// <summary>Whether the slot move's target has refused MSET, which may be renamed on that server or forbidden for this node's ACL user.</summary>
    public bool IsMsetRefused { get; set; }

    /// <summary>Whether the slot move's target has accepted this node's login and had enough memory for the keys.</summary>
    public bool HasPassedChecks { get; set; }

    /// <summary>The earliest time at which a slot move may hand its slots over to the target shard.</summary>
    public long HandOverFrom { get; set; }

    /// <summary>When the source last began pausing client requests for the moving slots, in order to hand the slots over to the target.</summary>
    public long HeldSince { get; set; }

    /// <summary>How many keys the slot move's latest attempt has sent.</summary>
    public long KeysSent { get; set; }
}
