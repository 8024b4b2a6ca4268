namespace AkkaKv.Slots;

/// <summary>What a shard's load consists of; the three make 1.</summary>
/// <param name="Slots">So much of it is the number of its slots.</param>
/// <param name="Bytes">So much the memory of its keys.</param>
/// <param name="Commands">So much the commands that it executes.</param>
public sealed record LoadWeights(double Slots, double Bytes, double Commands)
{
    /// <summary>What each of a shard's slots is of that load.</summary>
    /// <param name="owned">Its slots.</param>
    /// <param name="bytes">The memory of each slot's keys.</param>
    /// <param name="commands">The commands for each slot, over any time.</param>
    public Func<int, double> OfSlots(IReadOnlyList<int> owned, long[] bytes, long[] commands)
    {
        var (allBytes, allCommands) = (Math.Max(1, owned.Sum(slot => bytes[slot])), Math.Max(1, owned.Sum(slot => commands[slot])));
        return slot => (Slots / owned.Count) + (Bytes * bytes[slot] / allBytes) + (Commands * commands[slot] / allCommands);
    }
}
