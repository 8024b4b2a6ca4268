using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>A machine that has shard copies, or can get some.</summary>
/// <param name="Address">The address of its first copy.</param>
/// <param name="Zone">Its zone, as <see cref="FailureZoneRules.Of"/> gives it.</param>
/// <param name="MaxMemory">Its <c>maxmemory</c>; 0 for none.</param>
/// <param name="SocketThreads">Half its processors.</param>
public sealed record CopyMachine(HostPort Address, string Zone, long MaxMemory, int SocketThreads) : MachineSize(Address.ToString(), MaxMemory);

/// <summary>A shard and the machines of its copies, the master's first.</summary>
public sealed record PlacedShard(ShardLoad Load, IReadOnlyList<CopyMachine> Machines)
{
    /// <summary>The shard's name.</summary>
    public string Name => Load.ShardName;
}

/// <summary>Where the copies of all shards are, and what the machines could hold.</summary>
public sealed class CopyLayout
{
    /// <summary>What a machine without a limit counts as, where machines are compared.</summary>
    private const double UnlimitedBytes = 1L << 40;

    /// <summary>A copy weighs at least this fraction of an average machine, so that small ones spread too.</summary>
    private const double CopyWeight = 0.01;

    private readonly Dictionary<CopyMachine, int> _copies;
    private readonly double _copyBytes;

    /// <summary>Describes a cluster.</summary>
    /// <param name="machines">The machines that run and stay, in the same order at every sentinel.</param>
    /// <param name="shards">All shards. They may have other machines too.</param>
    /// <param name="copiesPerShard">How many copies a shard should have.</param>
    public CopyLayout(IReadOnlyList<CopyMachine> machines, IReadOnlyList<PlacedShard> shards, int copiesPerShard)
    {
        (Machines, Shards, CopiesPerShard) = (machines, shards, copiesPerShard);
        var byName = shards.ToDictionary(shard => shard.Name);
        Fills = new MachineFills(shards.Select(shard => shard.Load), name => byName[name].Machines);
        _copies = shards.SelectMany(shard => shard.Machines).CountBy(machine => machine).ToDictionary();
        _copyBytes = CopyWeight * machines.Select(SizeOf).DefaultIfEmpty().Average();
    }

    /// <summary>The machines that run and stay.</summary>
    public IReadOnlyList<CopyMachine> Machines { get; }

    /// <summary>All shards.</summary>
    public IReadOnlyList<PlacedShard> Shards { get; }

    /// <summary>How many copies a shard should have.</summary>
    public int CopiesPerShard { get; }

    /// <summary>How full the machines are.</summary>
    public MachineFills Fills { get; }

    /// <summary>The memory of all keys, counted once.</summary>
    public long Bytes => Shards.Sum(shard => shard.Load.Bytes);

    /// <summary>The memory of keys with which the first machine would be full, if all shards grew alike.</summary>
    public double PresentCapacity => Shards.SelectMany(shard => shard.Machines).Distinct().Select(
        machine => Fills.LimitOf(machine) * (Bytes + Shards.Count) / (Fills.BytesOf(machine) + CountCopies(machine))).DefaultIfEmpty().Min();

    /// <summary>The memory of keys that the machines could hold with the best shards.</summary>
    public double Capacity => field > 0 ? field : field = CapacityOf(Machines);

    /// <summary>How many of these machines share a zone with an earlier one.</summary>
    public static int CountCrowded(IEnumerable<CopyMachine> machines) => machines.CountBy(machine => machine.Zone).Sum(zone => zone.Value - 1);

    /// <summary>How many copies a machine has.</summary>
    public int CountCopies(CopyMachine machine) => _copies.GetValueOrDefault(machine);

    /// <summary>Whether a machine can have a further copy, besides one that is leaving it.</summary>
    public bool HasFreeCopy(CopyMachine machine) => CountCopies(machine) < CopyPorts.CopiesMax - 1;

    /// <summary>How many masters a machine has.</summary>
    public int CountMasters(CopyMachine machine) => Shards.Count(shard => shard.Machines[0] == machine);

    /// <summary>The same cluster with a further shard, or with other machines for one.</summary>
    public CopyLayout With(PlacedShard shard) => new(Machines, [.. Shards.Where(other => other.Name != shard.Name), shard], CopiesPerShard);

    /// <summary>The same cluster after a move of slots.</summary>
    public CopyLayout After(RebalanceMove move)
    {
        var (source, target) = (Shards.First(shard => shard.Name == move.From), Shards.First(shard => shard.Name == move.To));
        var moved = (long)(move.Fraction * source.Load.Bytes);
        return With(Add(source, -moved)).With(Add(target, moved));

        static PlacedShard Add(PlacedShard shard, long bytes) => shard with { Load = shard.Load with { Bytes = shard.Load.Bytes + bytes } };
    }

    /// <summary>The machines that could take a copy of a shard, the best first: by zone, and then by how loaded they would be.</summary>
    /// <param name="partners">The machines of the shard's other copies.</param>
    /// <param name="bytes">The shard's size.</param>
    public IEnumerable<CopyMachine> RankFor(IReadOnlyList<CopyMachine> partners, long bytes) => Machines
        .Where(HasFreeCopy).Except(partners)
        .OrderBy(machine => partners.Count(partner => partner.Zone == machine.Zone))
        .ThenBy(machine => (Fills.BytesOf(machine) + bytes + ((CountCopies(machine) + 1) * _copyBytes)) / SizeOf(machine));

    /// <summary>The memory of keys that machines could hold, with each key's copies on different machines and in as many zones as possible.</summary>
    public double CapacityOf(IReadOnlyList<CopyMachine> machines)
    {
        const int Halvings = 40;
        var zones = machines.GroupBy(machine => machine.Zone, SizeOf).Select(zone => zone.ToArray()).ToList();
        var perZone = Math.Ceiling((double)CopiesPerShard / Math.Max(1, zones.Count));
        var (fits, exceeds) = (0.0, machines.Sum(SizeOf));
        for (var step = 0; step < Halvings; step++)
        {
            var bytes = (fits + exceeds) / 2;
            var held = zones.Sum(zone => Math.Min(perZone * bytes, zone.Sum(size => Math.Min(bytes, size))));
            (fits, exceeds) = held >= (CopiesPerShard * bytes) - 1 ? (bytes, exceeds) : (fits, bytes);
        }

        return fits;
    }

    private double SizeOf(CopyMachine machine) => Math.Min(Fills.LimitOf(machine), UnlimitedBytes);
}
