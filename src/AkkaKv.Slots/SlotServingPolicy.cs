namespace AkkaKv.Slots;

/// <summary>
/// Decides which slots a shard's master may serve, so that no two masters ever serve the same slot. The master's map must be at least as new as the version
/// that its lease names. A slot changes its shard only by a move, whose source has stopped serving it, so the new owner serves it at once.
/// </summary>
/// <param name="shardName">The name of the shard whose master serves the slots.</param>
public sealed class SlotServingPolicy(string shardName)
{
    private int _index = -1;

    /// <summary>The newest known slot map; null if there is none.</summary>
    public SlotMap? Map { get; private set; }

    /// <summary>Adopts a slot map if it is newer than the known map.</summary>
    public void Learn(SlotMap map)
    {
        if (map.Version <= (Map?.Version ?? 0))
        {
            return;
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
}
