namespace AkkaKv.Backup.Archives;

/// <summary>
/// A state of the whole cluster that an archive can restore. A chain is one shard's snapshot (its base) and the replication stream behind it (its log). The
/// state is each chain up to its offset, limited to the slots that the shard owned at this point. Slot moves need no records: the new owner's stream has the
/// imported keys.
/// </summary>
/// <param name="TimeMs">The restore point's Unix time on the recorder's clock. Every write acknowledged before that time is included.</param>
/// <param name="Shards">The position of each shard. Each slot is in at most one shard.</param>
/// <param name="IsOrdered">
/// Whether all masters were paused at the same moment. If so, a point that includes a write also includes every write acknowledged before that one was sent.
/// </param>
/// <param name="Users">The lines of ACL LIST in Latin-1, which have passwords only as hashes.</param>
internal sealed record RestorePoint(long TimeMs, IReadOnlyList<ShardPosition> Shards, bool IsOrdered, IReadOnlyList<string> Users);

/// <summary>One shard's part of a <see cref="RestorePoint"/>.</summary>
/// <param name="ChainId">The id of the shard's chain (base snapshot and log).</param>
/// <param name="Offset">A replication offset between two commands and outside of a transaction.</param>
/// <param name="Slots">The slots that the shard owned.</param>
internal sealed record ShardPosition(string ChainId, long Offset, SlotSet Slots);
