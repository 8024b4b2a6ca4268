namespace AkkaKv.Slots;

/// <summary>
/// Decides which slots a shard's master may serve, so that no two masters ever serve the same slot. The master's map must be at least as new as the version
/// that its lease names. It serves a newly assigned slot only after the lease of the previous owner, which may not know of the change, has expired.
/// </summary>
/// <remarks>All times passed to this class are milliseconds of a monotonic clock.</remarks>
/// <param name="shardName">The name of the shard whose master serves the slots.</param>
/// <param name="leaseMaxMs">The maximum duration of a lease.</param>
public sealed class SlotServingPolicy(string shardName, long leaseMaxMs)
{
    /// <summary>
    /// Pairs of a slot map version and a deadline. Hash slots that this shard was assigned after <c>Version</c> may still be served by their previous owner
    /// until <c>Until</c>.
    /// </summary>
    private readonly Queue<(long Version, long Until)> _known = new();
    private int _index = -1;

    /// <summary>The newest known slot map; null if there is none.</summary>
    public SlotMap? Map { get; private set; }

    /// <summary>Adopts a slot map if it is newer than the known map.</summary>
    public void Learn(SlotMap map, long now)
    {
        if (map.Version <= (Map?.Version ?? 0))
        {
            return;
        }

        // Newly assigned hash slots are served only after their previous owner's lease has expired. Slots assigned in slot map version 1 had no previous owner.
        // A restarted node does not know which slots it had, so it waits for all slots assigned after version 1.
        if (map.Version > 1)
        {
            _known.Enqueue((Math.Max(1, Map?.Version ?? 0), now + leaseMaxMs));
        }

        (Map, _index) = (map, map.IndexOf(shardName));
    }

    /// <summary>Whether the slot belongs to the shard.</summary>
    public bool Owns(int slot) => _index >= 0 && Map!.IndexOfOwner(slot) == _index;

    /// <summary>The <see cref="SlotMove.Id"/> of the move that this master has begun; null: none.</summary>
    public string? OwnMove { get; set; }

    /// <summary>
    /// Whether the shard owns the hash slot, but a previous master of the shard started moving it. That move's progress is unknown, so this master must not
    /// serve the slot until the move has ended.
    /// </summary>
    public bool IsMovedByAnother(int slot) => Map is { Moves.Count: > 0 } map && Owns(slot) && map.MoveOf(slot) is { } move && move.Id != OwnMove;

    /// <summary>
    /// Whether any newly assigned hash slot may still be waiting for its previous owner's lease to expire. If false, callers can skip <see cref="IsAwaited"/>.
    /// </summary>
    public bool MayAwaitAny => _known.Count > 0;

    /// <summary>
    /// Whether the shard owns the hash slot but must wait for the previous owner's lease to expire before serving it. No wait is needed if the previous owner
    /// handed the slot over, because it has then stopped serving it.
    /// </summary>
    public bool IsAwaited(int slot, long now)
    {
        while (_known.TryPeek(out var oldest) && now >= oldest.Until)
        {
            _known.Dequeue();
        }

        return _known.TryPeek(out var known) && Owns(slot) && Map!.SinceOf(slot) > known.Version && !Map.IsHandedOver(slot);
    }
}
