namespace AkkaKv.Slots;

/// <summary>Which slots a shard gives away when it is asked for a part of what it has: the last ones, so that the map keeps few ranges.</summary>
public static class SlotChoice
{
    /// <summary>So many times what was asked for may go. With twice as much the other shard would only be the one that has too much, and give it back.</summary>
    private const double ExcessMax = 1.25;

    /// <summary>For less of a shard's load nothing is moved, unless little was asked for.</summary>
    private const double GainMin = 0.05;

    /// <summary>Slots that are that part at least. One slot stays, unless everything is to go.</summary>
    /// <param name="owned">The shard's slots, in their order.</param>
    /// <param name="partOf">What a slot is of the whole, which is 1.</param>
    /// <param name="fraction">What is asked for.</param>
    public static IReadOnlyList<SlotRange> AtLeast(IReadOnlyList<int> owned, Func<int, double> partOf, double fraction) =>
        fraction >= 1 ? Join(owned) : Join(Take(owned, partOf, fraction, double.PositiveInfinity));

    /// <summary>Slots that are about that part, without those that are too much by themselves, as that of a key which everybody wants. Empty where the others are not worth a move.</summary>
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
                continue;
            sum += part;
            chosen.Add(owned[i]);
        }

        return chosen;
    }

    private static List<SlotRange> Join(IEnumerable<int> slots) => SlotRange.Join(slots.Select(slot => new SlotRange(slot, slot)));
}
