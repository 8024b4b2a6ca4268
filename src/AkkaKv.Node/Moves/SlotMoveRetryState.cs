namespace AkkaKv.Node.Moves;

/// <summary>The state of a slot move that outlives one attempt, for later attempts and the move's report. Time is monotonic milliseconds.</summary>
internal sealed class SlotMoveRetryState
{
    /// <summary>Whether the slot move's target has refused MSET, which may be renamed on that server or forbidden for this node's ACL user.</summary>
    public bool IsMsetRefused { get; set; }

    /// <summary>Whether the slot move's target has accepted this node's login and had enough memory for the keys.</summary>
    public bool HasPassedChecks { get; set; }

    /// <summary>The earliest time at which the moving slots may be handed to the target.</summary>
    public long HandOverFrom { get; set; }

    /// <summary>When the source last began pausing client requests for the moving slots, in order to hand the slots over to the target.</summary>
    public long HeldSince { get; set; }

    /// <summary>How many keys the slot move's latest attempt has sent.</summary>
    public long KeysSent { get; set; }
}
