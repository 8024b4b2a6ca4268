namespace AkkaKv.Slots;

/// <summary>
/// A move of slots between two shards, recorded in the slot map while it runs. Only the master that started it may complete it, because only that master knows
/// whether the target has every key. A successor first cancels the move, and serves the slots only after that.
/// </summary>
/// <param name="Id">The slot move's id: 40 random hexadecimal digits, chosen by the source's master.</param>
/// <param name="From">The shard that the slots move from.</param>
/// <param name="To">The shard that the slots move to.</param>
/// <param name="Slots">The slots to move, in ascending order.</param>
public sealed record SlotMove(string Id, string From, string To, IReadOnlyList<SlotRange> Slots)
{
    /// <summary>Whether the move includes a slot.</summary>
    public bool Has(int slot)
    {
        foreach (var (first, last) in Slots)
        {
            if (slot >= first && slot <= last)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the move includes any of the given slots.</summary>
    public bool HasAnyOf(IReadOnlyList<SlotRange> slots) => Slots.Any(mine => slots.Any(other => other.First <= mine.Last && mine.First <= other.Last));

    /// <inheritdoc/>
    public bool Equals(SlotMove? other) => other is not null && (Id, From, To) == (other.Id, other.From, other.To) && Slots.SequenceEqual(other.Slots);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode(StringComparison.Ordinal);

    /// <inheritdoc/>
    public override string ToString() => $"{string.Join(' ', Slots)} from {From} to {To}";
}
