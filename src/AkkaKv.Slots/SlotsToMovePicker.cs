namespace AkkaKv.Slots;

/// <summary>
/// Picks the slots that a shard moves away when it must shed a fraction of its load. It takes the highest slots, so that the map keeps few ranges.
/// </summary>
public static class SlotsToMovePicker
{
    /// <summary>
    /// The upper limit on the load of the slots picked for a move, as a multiple of the load that was requested to move. Moving twice the requested load would
    /// overload the target shard, which would then move the slots back.
    /// </summary>
    private const double ExcessMax = 1.25;

    /// <summary>The smallest fraction of a shard's load that is worth a move, unless the request itself is small.</summary>
    private const double GainMin = 0.05;

    /// <summary>
    /// Picks slots that together carry at least the requested fraction of the shard's load. The shard keeps at least one slot, unless all of its load is to
    /// move.
    /// </summary>
    /// <param name="owned">The shard's slots, in ascending order.</param>
    /// <param name="partOf">Gives a slot's fraction of the shard's total load.</param>
    /// <param name="fraction">The fraction of the shard's load that is to move.</param>
    public static IReadOnlyList<SlotRange> AtLeast(IReadOnlyList<int> owned, Func<int, double> partOf, double fraction) =>
        fraction >= 1 ? Join(owned) : Join(Take(owned, partOf, fraction, double.PositiveInfinity));

    /// <summary>
    /// Picks slots that together carry about the requested fraction of the shard's load, skipping any that would overshoot it too far, such as the slot of a
    /// hot key. Returns none if the picked slots carry too little load to be worth a move.
    /// </summary>
    /// <inheritdoc cref="AtLeast"/>
    public static IReadOnlyList<SlotRange> About(IReadOnlyList<int> owned, Func<int, double> partOf, double fraction)
    {
        var chosen = Take(owned, partOf, fraction, fraction * ExcessMax);
        return chosen.Sum(partOf) >= Math.Min(fraction / 2, GainMin) ? Join(chosen) : [];
    }

    private static List<int> Take(IReadOnlyList<int> owned, Func<int, double> partOf, double fraction, double max)
    {
        var chosen = new List<int>();
        double sum = 0;
        for (var i = owned.Count - 1; i > 0 && sum < fraction; i--)
        {
            var part = partOf(owned[i]);
            if (sum + part > max)
            {
                continue;
            }

            sum += part;
            chosen.Add(owned[i]);
        }

        return chosen;
    }

    private static List<SlotRange> Join(IEnumerable<int> slots) => SlotRange.Join(slots.Select(slot => new SlotRange(slot, slot)));
}
