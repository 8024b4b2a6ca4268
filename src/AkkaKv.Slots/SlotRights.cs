namespace AkkaKv.Slots;

/// <summary>
/// Which slots a shard's master may serve at a moment, so that no two masters ever serve the same one. It serves by no older map than the newest that its lease names, and a slot that it has
/// only just been given it serves when the lease of whoever had it, and may not have heard of that, is over.
/// </summary>
/// <remarks>Time is monotonic milliseconds.</remarks>
/// <param name="shardName">The shard.</param>
/// <param name="leaseMaxMs">No lease lasts longer.</param>
public sealed class SlotRights(string shardName, long leaseMaxMs)
{
    /// <summary>What has come with later versions than these may be another's still: a version, and until when it counts.</summary>
    private readonly Queue<(long Version, long Until)> _known = new();
    private int _index = -1;

    /// <summary>The newest map that is known; null: none is.</summary>
    public SlotMap? Map { get; private set; }

    /// <summary>Takes a newer map.</summary>
    public void Learn(SlotMap map, long now)
    {
        if (map.Version <= (Map?.Version ?? 0))
            return;

        // A slot of the first version was never another's; and who has started again knows nothing of what it had.
        if (map.Version > 1)
            _known.Enqueue((Math.Max(1, Map?.Version ?? 0), now + leaseMaxMs));
        (Map, _index) = (map, map.IndexOf(shardName));
    }

    /// <summary>Whether the slot belongs to the shard.</summary>
    public bool Owns(int slot) => _index >= 0 && Map!.IndexOfOwner(slot) == _index;

    /// <summary>The <see cref="SlotMove.Id"/> of the move that this master has begun; null: none.</summary>
    public string? OwnMove { get; set; }

    /// <summary>
    /// Whether the slot is the shard's and a former master has begun to move it: nobody here knows how far it came, so the move has to end before the slot is served.
    /// </summary>
    public bool IsMovedByAnother(int slot) => Map is { Moves.Count: > 0 } map && Owns(slot) && map.MoveOf(slot) is { } move && move.Id != OwnMove;

    /// <summary>False: no slot <see cref="IsAwaited"/>, whatever the time is.</summary>
    public bool MayAwaitAny => _known.Count > 0;

    /// <summary>Whether the slot is the shard's, and may not be served yet. One that was handed over nobody else serves.</summary>
    public bool IsAwaited(int slot, long now)
    {
        while (_known.TryPeek(out var oldest) && now >= oldest.Until)
            _known.Dequeue();
        return _known.TryPeek(out var known) && Owns(slot) && Map!.SinceOf(slot) > known.Version && !Map.IsHandedOver(slot);
    }
}
