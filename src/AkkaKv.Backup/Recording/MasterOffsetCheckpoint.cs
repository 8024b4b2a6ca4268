using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>A master's committed replication offset, and the slots that it owned at that offset.</summary>
internal sealed class MasterOffsetCheckpoint(HostPort master, string replicationId, long offset, SlotSet slots, CheckpointRound round)
{
    public HostPort Master => master;

    public string ReplicationId => replicationId;

    public long Offset => offset;

    public SlotSet Slots => slots;

    /// <inheritdoc cref="CheckpointRound.TimeMs"/>
    public long TimeMs { get; } = round.TimeMs;

    /// <inheritdoc cref="CheckpointRound.StartedAt"/>
    public long AskedAt { get; } = round.StartedAt;

    /// <summary>How many milliseconds the master's clock is ahead of the backup tool's clock.</summary>
    public long ClockSkewMs { get; init; }

    /// <summary>Whether the master supports CHECKPOINT.</summary>
    public bool CanHold { get; init; }

    /// <summary>Whether this master delayed its replies to clients until all masters had answered the backup's CHECKPOINT MARK command.</summary>
    public bool WasHeld { get; init; }

    /// <summary>Whether the checkpoint was taken behind a complete <see cref="TransactionBarrier"/>.</summary>
    public bool WasSettled { get; init; }

    /// <summary>Whether a slot is moving key by key to or from this master, so that no shard has all of it.</summary>
    public bool HasSplitSlot { get; init; }

    public IReadOnlyList<string> Users { get; set; } = [];

    /// <inheritdoc cref="Archives.RestorePoint.Settings"/>
    public IReadOnlyList<string> Settings { get; set; } = [];

    /// <summary>
    /// The backup chains (each a snapshot and its log) whose logs have reached this checkpoint's replication offset in the same replication history.
    /// </summary>
    public List<BackupChainLogState> ReachedBy { get; } = [];
}
