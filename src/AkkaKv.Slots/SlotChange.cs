namespace AkkaKv.Slots;

/// <summary>The kind of change to a <see cref="SlotMove"/> in the slot map.</summary>
public enum SlotChangeKind
{
    /// <summary>The move begins.</summary>
    Begin,

    /// <summary>The target has all keys, and owns the slots from now on.</summary>
    Complete,

    /// <summary>The move ends without effect.</summary>
    Cancel,
}

/// <summary>
/// A change of the slot map that a data node requests from the sentinels. It applies to only one version of the map, so it happens at most once.
/// </summary>
/// <param name="Version">The version of the map that it changes.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Move">The move that it applies to.</param>
public sealed record SlotChange(long Version, SlotChangeKind Kind, SlotMove Move)
{
    /// <summary>The next map; null if the change does not apply to this map.</summary>
    public SlotMap? ApplyTo(SlotMap map) => map.Version != Version ? null : Kind switch
    {
        SlotChangeKind.Begin => map.Begin(Move),
        SlotChangeKind.Complete => map.Complete(Move.Id),
        _ => map.Cancel(Move.Id),
    };
}
