namespace AkkaKv.Slots;

/// <summary>A machine, or the nodes of a shard that shares none.</summary>
/// <param name="Name">Identifies it.</param>
/// <param name="MaxMemory">Its <c>maxmemory</c>; 0 for none.</param>
public record MachineSize(string Name, long MaxMemory)
{
    /// <summary>Whether it does not report, is being removed, or is gone. It gets no further keys, because they would lack a copy.</summary>
    public bool IsAway { get; init; }
}

/// <summary>Which machines have each shard's keys, and how full that makes them.</summary>
public sealed class MachineFills
{
    private readonly Dictionary<string, IReadOnlyList<MachineSize>> _machinesOfShards = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (long Bytes, long OverheadBytes)> _uses = new(StringComparer.Ordinal);
    private readonly long _usualOverheadBytes;

    /// <summary>Adds up the loads.</summary>
    /// <param name="loads">The loads of all shards.</param>
    /// <param name="machinesOf">Gives a shard's machines. Without it, no two shards share one, and each has the limit in its load.</param>
    public MachineFills(IEnumerable<ShardLoad> loads, Func<string, IReadOnlyList<MachineSize>>? machinesOf = null)
    {
        foreach (var load in loads)
        {
            _machinesOfShards[load.ShardName] = machinesOf?.Invoke(load.ShardName) ?? [new MachineSize(load.ShardName, load.MaxMemory)];
            foreach (var machine in _machinesOfShards[load.ShardName])
            {
                // A load's overhead is mostly the whole backlog, which the copies of a machine share.
                var (bytes, overheadBytes) = _uses.GetValueOrDefault(machine.Name);
                _uses[machine.Name] = (bytes + load.Bytes, Math.Max(overheadBytes, load.OverheadBytes));
            }
        }

        _usualOverheadBytes = _uses.Values.Select(use => use.OverheadBytes).DefaultIfEmpty().Min();
    }

    /// <summary>The machines that have a shard.</summary>
    public IReadOnlyList<MachineSize> MachinesOf(ShardLoad shard) => _machinesOfShards[shard.ShardName];

    /// <summary>The memory of the keys on a machine.</summary>
    public long BytesOf(MachineSize machine) => _uses.GetValueOrDefault(machine.Name).Bytes;

    /// <summary>The memory that keys may use on a machine, also on one without shards; infinite if it has no limit.</summary>
    public double LimitOf(MachineSize machine) => machine.MaxMemory == 0 ? double.PositiveInfinity : Math.Max(
        1, machine.MaxMemory - (_uses.TryGetValue(machine.Name, out var use) ? use.OverheadBytes : Math.Min(_usualOverheadBytes, machine.MaxMemory / 2)));

    /// <summary>The fraction of a machine's limit that is used.</summary>
    public double FillOf(MachineSize machine) => BytesOf(machine) / LimitOf(machine);

    /// <summary>The fill that a machine would have with a copy of a shard.</summary>
    public double FillWith(MachineSize machine, ShardLoad shard) => (BytesOf(machine) + shard.Bytes) / LimitWith(machine, shard);

    /// <summary>How many bytes of a shard a machine can take before it has the given fill; negative if it is fuller already.</summary>
    public double RoomFor(MachineSize machine, ShardLoad shard, double fill) => (fill * LimitWith(machine, shard)) - BytesOf(machine);

    /// <summary>The fill of a shard's fullest machine.</summary>
    public double FillOf(ShardLoad shard) => MachinesOf(shard).Select(machine => FillOf(machine)).DefaultIfEmpty().Max();

    /// <summary>The machines that have the first shard and not the second.</summary>
    public List<MachineSize> Only(ShardLoad shard, ShardLoad without) => [.. MachinesOf(shard).Except(MachinesOf(without))];

    /// <summary>A shard's overhead comes along with its copy. A smaller machine has a smaller backlog.</summary>
    private double LimitWith(MachineSize machine, ShardLoad shard)
    {
        var scaled = shard.MaxMemory > 0 ? (double)shard.OverheadBytes * machine.MaxMemory / shard.MaxMemory : 0;
        var overheadBytes = Math.Min(shard.OverheadBytes, Math.Max(machine.MaxMemory / 2.0, scaled));
        return machine.MaxMemory == 0 ? double.PositiveInfinity : Math.Clamp(machine.MaxMemory - overheadBytes, 1, LimitOf(machine));
    }
}
