using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Tracks which hash slots this node may delete its keys from, because another shard owns the slot and provably has the keys. The only proofs are a slot move
/// that this node saw both in progress and finished, or an instruction from the source of a move into this node. A slot map that merely names another owner
/// proves nothing: the keys may come from a backup, and the map from sentinels that lost their state.
/// </summary>
internal sealed class ForeignSlotDeletionTracker
{
    private readonly ForeignSlotKeyOrigin[] _origins = new ForeignSlotKeyOrigin[KeySlot.Count];

    private enum ForeignSlotKeyOrigin : byte
    {
        /// <summary>The slot's local keys are of unknown origin and may be the only copy.</summary>
        Unknown,

        /// <summary>
        /// The hash slot's keys were copied from or to another shard. They must not be deleted yet, because they may belong to a slot import that can still
        /// complete.
        /// </summary>
        Copied,

        /// <summary>This node's copies of the hash slot's keys may be deleted: the owning shard has those keys, and no slot move needs the copies.</summary>
        Obsolete,
    }

    /// <summary>Whether this node may delete its copies of a hash slot's keys, because the slot's owner is known to have them.</summary>
    public bool AllowsRemoval(int slot) => _origins[slot] == ForeignSlotKeyOrigin.Obsolete;

    /// <summary>Whether the keys of a slot may exist nowhere else.</summary>
    public bool MayBeOnlyCopy(int slot) => _origins[slot] == ForeignSlotKeyOrigin.Unknown;

    /// <summary>
    /// Uses a new slot map to update which hash slots this node may delete its keys from, because another shard is known to have those keys. If the map's
    /// version is not newer than the previous one, all such permissions are withdrawn.
    /// </summary>
    /// <param name="shard">The name of this node's shard.</param>
    /// <param name="before">The last slot map that this process knew; null if it knew none.</param>
    /// <param name="after">The new slot map.</param>
    /// <param name="isEmpty">Tells whether this node has no keys in a given hash slot.</param>
    public void Learn(string shard, SlotMap? before, SlotMap after, Func<int, bool> isEmpty)
    {
        if (after.Version <= before?.Version)
        {
            Forget();
            return;
        }

        IReadOnlyList<SlotMove> known = before?.Moves ?? [];
        foreach (SlotMove ended in known.Except(after.Moves).Where(move => move.From == shard || move.To == shard))
        {
            foreach (int slot in SlotsOf(ended))
            {
                bool isProven = ended.From == shard
                    ? after.OwnerOf(slot) == ended.To && after.IsHandedOver(slot) && after.SinceOf(slot) > before!.Version
                    : after.OwnerOf(slot) == ended.From && after.SinceOf(slot) == before!.SinceOf(slot) && !MayBeOnlyCopy(slot);
                _origins[slot] = isProven ? ForeignSlotKeyOrigin.Obsolete : ForeignSlotKeyOrigin.Unknown;
            }
        }

        foreach (int slot in after.Moves.Except(known).Where(move => move.To == shard).SelectMany(SlotsOf))
        {
            _origins[slot] = !MayBeOnlyCopy(slot) || isEmpty(slot) ? ForeignSlotKeyOrigin.Copied : ForeignSlotKeyOrigin.Unknown;
        }

        foreach (SlotRange owned in after.RangesOf(shard))
        {
            _origins.AsSpan(owned.First, owned.Count).Clear();
        }
    }

    /// <summary>
    /// Allows this node to delete its keys in the given hash slots. Called when the source of a slot move is about to resend the keys from the start, or when
    /// an operator has requested their removal.
    /// </summary>
    public void Allow(IEnumerable<int> slots)
    {
        foreach (int slot in slots)
        {
            _origins[slot] = ForeignSlotKeyOrigin.Obsolete;
        }
    }

    /// <summary>Withdraws the permission to delete a slot's keys, because new keys may arrive that the slot's owner is not known to have.</summary>
    public void Revoke(int slot)
    {
        if (AllowsRemoval(slot))
        {
            _origins[slot] = ForeignSlotKeyOrigin.Copied;
        }
    }

    /// <summary>Records that this node has begun to import the keys of a slot move. The slots are empty on this node at that point.</summary>
    public void BeginImport(SlotMove move)
    {
        foreach (int slot in SlotsOf(move))
        {
            _origins[slot] = ForeignSlotKeyOrigin.Copied;
        }
    }

    /// <summary>Withdraws all permissions to delete keys of other shards' slots, because a data set of unknown origin has been loaded.</summary>
    public void Forget() => Array.Clear(_origins);

    /// <summary>Enumerates the slot numbers of a move.</summary>
    public static IEnumerable<int> SlotsOf(SlotMove move) => move.Slots.SelectMany(range => Enumerable.Range(range.First, range.Count));
}
