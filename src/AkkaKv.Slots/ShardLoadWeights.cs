namespace AkkaKv.Slots;

/// <summary>The weights of the three components of a shard's load; they sum to 1.</summary>
/// <param name="Slots">The weight of the slot count in a shard's load.</param>
/// <param name="Bytes">How much the memory used by keys counts towards a shard's load.</param>
/// <param name="Commands">The weight of the command rate in a shard's load.</param>
public sealed record ShardLoadWeights(double Slots, double Bytes, double Commands)
{
    /// <summary>Returns a function that gives each slot's fraction of the shard's load.</summary>
    /// <param name="owned">The shard's slots.</param>
    /// <param name="bytes">The memory of each slot's keys.</param>
    /// <param name="commands">The number of commands executed for each hash slot, all counted over the same period of any length.</param>
    public Func<int, double> OfSlots(IReadOnlyList<int> owned, long[] bytes, long[] commands)
    {
        var (allBytes, allCommands) = (Math.Max(1, owned.Sum(slot => bytes[slot])), Math.Max(1, owned.Sum(slot => commands[slot])));
        return slot => (Slots / owned.Count) + (Bytes * bytes[slot] / allBytes) + (Commands * commands[slot] / allCommands);
    }
}
