namespace AkkaKv.Slots;

/// <summary>The kind of change to a <see cref="SlotMove"/> in the slot map.</summary>
public enum SlotChangeKind
{
    /// <summary>Records the start of a slot move in the slot map.</summary>
    Begin,

    /// <summary>The slot move completes: the target has all keys, and owns the slots from now on.</summary>
    Complete,

    /// <summary>The slot move is cancelled, and the source shard keeps the slots.</summary>
    Cancel,
}

/// <summary>
/// A change of the slot map that a data node requests from the sentinels. It applies to only one version of the map, so it happens at most once.
/// </summary>
/// <param name="Version">The version of the slot map that the change applies to.</param>
/// <param name="Kind">Whether the slot move begins, completes or is cancelled.</param>
/// <param name="Move">The slot move that the change applies to.</param>
public sealed record SlotMapChangeRequest(long Version, SlotChangeKind Kind, SlotMove Move)
{
    /// <summary>Applies the change and returns the next slot map; null if the change does not apply to the given map.</summary>
    public SlotMap? ApplyTo(SlotMap map) => map.Version != Version ? null : Kind switch
    {
        SlotChangeKind.Begin => map.Begin(Move),
        SlotChangeKind.Complete => map.Complete(Move.Id),
        _ => map.Cancel(Move.Id),
    };
}
