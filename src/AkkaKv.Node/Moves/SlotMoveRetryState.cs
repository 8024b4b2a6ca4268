namespace AkkaKv.Node.Moves;

/// <summary>The state of a slot move that outlives one attempt, for later attempts and the move's report. Time is monotonic milliseconds.</summary>
internal sealed class SlotMoveRetryState
{
    /// <summary>Whether the target has refused MSET, which may be renamed there or not allowed to this node's user.</summary>
    public bool IsMsetRefused { get; set; }

    /// <summary>Whether the target has accepted this node's login and had room for the keys.</summary>
    public bool HasPassedChecks { get; set; }

    /// <summary>The earliest time at which the moving slots may be handed to the target.</summary>
    public long HandOverFrom { get; set; }

    /// <summary>When requests for the moving slots were last held for a handover.</summary>
    public long HeldSince { get; set; }

    /// <summary>How many keys the slot move's latest attempt has sent.</summary>
    public long KeysSent { get; set; }
}
