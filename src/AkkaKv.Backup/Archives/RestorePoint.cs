using AkkaKv.Slots;

namespace AkkaKv.Backup.Archives;

/// <summary>
/// A point in time to which an archive can restore the whole cluster. Each shard is restored from a snapshot and the replication stream after it (together
/// called a chain), up to a recorded offset and only for the slots that it owned at that time. Slot moves need no special handling, because the new owner's
/// stream contains the imported keys.
/// </summary>
/// <param name="TimeMs">The restore point's Unix time on the backup tool's clock. Every write acknowledged before that time is included.</param>
/// <param name="Shards">
/// The position in each shard's backup log that belongs to this restore point. No hash slot belongs to more than one of these shards.
/// </param>
/// <param name="IsOrdered">
/// Whether all masters were paused at the same moment. If so, and the restore point includes a write, it also includes every write that was acknowledged before
/// that write was sent.
/// </param>
/// <param name="Users">The lines of ACL LIST in Latin-1, which have passwords only as hashes.</param>
internal sealed record RestorePoint(long TimeMs, IReadOnlyList<ShardRestorePosition> Shards, bool IsOrdered, IReadOnlyList<string> Users)
{
    /// <summary>The settings of the cluster's catalog, without passwords. Each is a name, a space and a value.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>The source's placement rules, which the slots of all shards have.</summary>
    public KeyPlacement Placement => Shards.Count > 0 ? Shards[0].Slots.Placement : KeyPlacement.None;
}

/// <summary>One shard's part of a <see cref="RestorePoint"/>.</summary>
/// <param name="ChainId">The id of the shard's chain (base snapshot and log).</param>
/// <param name="Offset">A replication offset between two commands and outside of a transaction.</param>
/// <param name="Slots">The slots that the shard owned.</param>
internal sealed record ShardRestorePosition(string ChainId, long Offset, SlotSet Slots);
