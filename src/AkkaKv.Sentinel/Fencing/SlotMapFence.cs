using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Fencing;

/// <summary>Decides which version of the slot map a sentinel names in a shard's lease grants.</summary>
/// <remarks>
/// An accepted map may already be the cluster's, but masters get it only when the agreement has ended, which takes long with slow disks. So only the shards
/// that it changes have to wait for it.
/// </remarks>
/// <param name="Accepted">The map that the sentinel has accepted last.</param>
/// <param name="Published">The agreed map that the sentinel sends to the nodes.</param>
public sealed record SlotMapFence(SlotMap? Accepted, SlotMap? Published)
{
    /// <summary>The version that a new master of the shard must know before it serves; 0 if there is no map.</summary>
    public long VersionFor(string shard) =>
        Accepted is { } next && Published is { } known && next.Version == known.Version + 1
        && next.SpansOf(shard).SequenceEqual(known.SpansOf(shard)) && MovesOf(next, shard).SequenceEqual(MovesOf(known, shard))
            ? known.Version
            : Accepted?.Version ?? 0;

    private static IEnumerable<SlotMove> MovesOf(SlotMap map, string shard) => map.Moves.Where(move => move.From == shard || move.To == shard);
}
