using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Says for the status what machines with several copies can hold, and what one more would add.</summary>
internal static class RoomReport
{
    /// <summary>A gain below this fraction of the capacity is rounding, or comes from machines that report slightly different memory.</summary>
    private const double GainMin = 0.02;

    /// <summary>The memory that keys can have; null if a machine has no limit.</summary>
    public static long? FindLimit(CopyLayout layout)
    {
        if (layout.Machines.Count == 0 || layout.Machines.Any(machine => machine.MaxMemory == 0))
        {
            return null;
        }

        // Missing copies will take room on the other machines, if these are enough for all copies.
        var awaitsCopies = layout.Machines.Count >= layout.CopiesPerShard
            && layout.Shards.Any(shard => shard.Load.Bytes > 0 && shard.Machines.Count(machine => !machine.IsAway) < layout.CopiesPerShard);
        return (long)(awaitsCopies ? layout.Capacity : Math.Max(layout.Capacity, layout.PresentCapacity));
    }

    /// <summary>Says what a machine as large as the middle one would add, in the zone where it adds most.</summary>
    public static string ExplainNextMachine(CopyLayout layout)
    {
        if (layout.Machines.Count < layout.CopiesPerShard)
        {
            return $"Machines beyond {layout.CopiesPerShard} add room.";
        }

        if (FindLimit(layout) is null)
        {
            return "Without maxmemory, the cluster does not know how much room it has.";
        }

        var usual = layout.Machines.OrderBy(machine => machine.MaxMemory).ElementAt(layout.Machines.Count / 2);
        var hasZones = layout.Machines.Any(machine => machine.Zone != machine.Address.Host);
        var (zone, gain) = (hasZones ? layout.Machines.Select(machine => machine.Zone).Distinct() : [""])
            .Select(name => (name, Gain: layout.CapacityOf([.. layout.Machines, usual with { Name = "", Zone = name }]) - layout.Capacity))
            .MaxBy(choice => choice.Gain);
        return gain < Math.Min(GainMin * layout.Capacity, GainMin * usual.MaxMemory)
            ? "One more machine would add no room: each zone holds a copy of all keys, so the smallest zones must all grow."
            : $"One more machine with a maxmemory of {ByteSizeFormatter.Format(usual.MaxMemory)}{(hasZones ? $" in zone {zone}" : "")} "
                + $"would add about {ByteSizeFormatter.Format((long)gain)}.";
    }
}
