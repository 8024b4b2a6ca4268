namespace AkkaKv.Replication;

/// <summary>Why a replica needs a full resynchronisation.</summary>
public enum FullSyncReason
{
    /// <summary>The replica asked for a full resynchronisation (PSYNC ? -1, SYNC).</summary>
    NothingInCommon,

    /// <summary>The replica's replication id does not match the master's.</summary>
    OtherHistory,

    /// <summary>The replica has the previous master's replication id, but its offset is beyond the offset at which this node was promoted.</summary>
    BeyondSecondOffset,

    /// <summary>The bytes that the replica needs are no longer, or not yet, in the backlog.</summary>
    OutsideBacklog,

    /// <summary>The replica's hash seed differs from the master's, so SCAN cursors from the master would not be valid on the replica.</summary>
    OtherHashSeed,

    /// <summary>The part of the backlog that the replica needs contains a command that the replica does not support.</summary>
    UnknownCommandInBacklog,

    /// <summary>This node lacks data of its own master, and only a snapshot passes that on.</summary>
    LostWrites,
}

/// <summary>The answer to a PSYNC: a partial resynchronisation from an offset, or a full one.</summary>
public readonly record struct PsyncDecision
{
    private PsyncDecision(bool isContinue, long offset, FullSyncReason reason) =>
        (IsContinue, Offset, Reason) = (isContinue, offset, reason);

    /// <summary>True for a partial resynchronisation.</summary>
    public bool IsContinue { get; }

    /// <summary>The last offset that the replica has. Valid only for a partial resynchronisation.</summary>
    public long Offset { get; }

    /// <summary>Why a full resynchronisation is needed. Not valid for a partial resynchronisation.</summary>
    public FullSyncReason Reason { get; }

    /// <summary><see cref="Reason"/> in words for the master's log, in which "it" is the replica.</summary>
    public string ReasonText => Reason switch
    {
        FullSyncReason.NothingInCommon => "it has no earlier position to continue from",
        FullSyncReason.OtherHistory => "its replication id is unknown here",
        FullSyncReason.BeyondSecondOffset => "it has writes of the previous master that this node lacks",
        FullSyncReason.OutsideBacklog => "its offset is outside the backlog; if this happens often, raise repl-backlog-size",
        FullSyncReason.OtherHashSeed => "its hash seed differs from this node's",
        FullSyncReason.UnknownCommandInBacklog => "the backlog has a command that it does not support",
        FullSyncReason.LostWrites => "this node lacks data of its master, which the snapshot lists",
        _ => throw new InvalidOperationException($"Unknown reason {Reason}"),
    };

    public static PsyncDecision Continue(long offset) => new(true, offset, default);

    public static PsyncDecision Full(FullSyncReason reason) => new(false, -1, reason);
}
