namespace AkkaKv.Replication;

/// <summary>Why a replica needs a full resynchronisation.</summary>
public enum FullSyncReason
{
    /// <summary>The replica asked for a full resynchronisation (PSYNC ? -1, SYNC).</summary>
    NothingInCommon,

    /// <summary>The replica has another replication id.</summary>
    OtherHistory,

    /// <summary>The replica has the history from before the promotion, but more of it than the promoted node had.</summary>
    BeyondSecondOffset,

    /// <summary>The bytes that the replica needs are no longer, or not yet, in the backlog.</summary>
    OutsideBacklog,

    /// <summary>The replica has another hash seed, so clients' SCAN cursors would not be valid there.</summary>
    OtherHashSeed,

    /// <summary>The bytes that the replica needs hold a command that it does not understand.</summary>
    UnknownCommandInBacklog,
}

/// <summary>The answer to a PSYNC: a partial resynchronisation from an offset, or a full one.</summary>
public readonly record struct SyncDecision
{
    private SyncDecision(bool isContinue, long offset, FullSyncReason reason) =>
        (IsContinue, Offset, Reason) = (isContinue, offset, reason);

    /// <summary>True for a partial resynchronisation.</summary>
    public bool IsContinue { get; }

    /// <summary>The last offset that the replica has. Valid only for a partial resynchronisation.</summary>
    public long Offset { get; }

    /// <summary>Why a full resynchronisation is needed. Not valid for a partial resynchronisation.</summary>
    public FullSyncReason Reason { get; }

    public static SyncDecision Continue(long offset) => new(true, offset, default);

    public static SyncDecision Full(FullSyncReason reason) => new(false, -1, reason);
}
