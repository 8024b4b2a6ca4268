using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>A shard that lacks a copy.</summary>
/// <param name="Shard">The shard, with every machine that has or may have a copy of it.</param>
/// <param name="Partners">The machines of its copies that stay.</param>
/// <param name="IsRemoval">Whether an operator is removing the former machine, and so accepts a fuller cluster, or evictions.</param>
public sealed record CopyVacancy(PlacedShard Shard, IReadOnlyList<CopyMachine> Partners, bool IsRemoval);

/// <summary>Some of the keys of a shard that lacks a copy, and where they get it.</summary>
/// <param name="Machines">The machines that have the keys now, and one more.</param>
/// <param name="Bytes">How much that machine can take.</param>
/// <param name="Target">The shard that has just these machines; null if it has yet to be formed.</param>
public sealed record RepairPart(IReadOnlyList<CopyMachine> Machines, double Bytes, PlacedShard? Target);

/// <summary>Decides where a shard gets a copy that it lacks.</summary>
/// <remarks>
/// If no machine has room for the whole shard, it is repaired in parts. Each part moves to a shard with the same remaining machines and one more, so only that
/// machine gains keys, and each move leaves fewer keys without their copy. What is left of the shard then fits one machine.
/// </remarks>
public sealed class CopyRepairPlanner(CopyLayout layout)
{
    /// <summary>A copy that restores a shard's redundancy fills its machine no further, so that writes go on.</summary>
    public const double FillMax = ShardThresholds.Full - ShardThresholds.FillGap;

    /// <summary>A part smaller than this fraction of its machine's limit is not worth a further shard.</summary>
    private const double NewShardPartMin = 0.04;

    /// <summary>Chooses a machine that has room for the whole shard; null if none has.</summary>
    public CopyMachine? ChooseMachine(CopyVacancy vacancy) => Rank(vacancy).Find(machine => RoomOn(machine, vacancy) >= vacancy.Shard.Load.Bytes);

    /// <summary>Chooses a machine for a shard that fits neither whole nor in parts; null if the shard is better left as it is.</summary>
    /// <remarks>On an empty machine, a copy that is too large takes nothing from other shards, and is better than none.</remarks>
    public CopyMachine? ChooseLastResort(CopyVacancy vacancy) =>
        Rank(vacancy).Find(machine => layout.CountCopies(machine) == 0 || (vacancy.IsRemoval && vacancy.Shard.Load.Evicts));

    /// <summary>Lists the parts that the machines could take, in the order of their use; none unless they add up to the whole shard.</summary>
    public List<RepairPart> PlanParts(CopyVacancy vacancy)
    {
        if (vacancy.Shard.Load.IsIndivisible || vacancy.Partners.Count(layout.Machines.Contains) != layout.CopiesPerShard - 1)
        {
            return [];
        }

        List<RepairPart> parts = [.. Rank(vacancy).Select(machine => FindPart(machine, vacancy)).OfType<RepairPart>()
            .OrderBy(part => (CopyLayout.CountCrowded(part.Machines), part.Target is null))];
        return parts.Sum(part => part.Bytes) >= vacancy.Shard.Load.Bytes ? parts : [];
    }

    /// <summary>Finds a shard whose copy could not go to other machines if one left; null if all can.</summary>
    public PlacedShard? FindHomeless(CopyMachine leaver)
    {
        var rest = new CopyLayout([.. layout.Machines.Where(machine => machine != leaver)], layout.Shards, layout.CopiesPerShard);
        foreach (var shard in layout.Shards.Where(shard => shard.Machines.Contains(leaver)).OrderByDescending(shard => shard.Load.Bytes))
        {
            if (new CopyRepairPlanner(rest).Repair(new CopyVacancy(shard, [.. shard.Machines.Except([leaver])], IsRemoval: true)) is not { } repaired)
            {
                return shard;
            }

            rest = repaired;
        }

        return null;
    }

    /// <summary>The cluster after a shard's repair; null if there is none, or it would overfill a machine that cannot evict.</summary>
    private CopyLayout? Repair(CopyVacancy vacancy)
    {
        var (shard, machine) = (vacancy.Shard, ChooseMachine(vacancy));
        if (machine is null && PlanParts(vacancy) is [_, ..] parts)
        {
            var (divided, left) = (layout.With(shard with { Load = shard.Load with { Bytes = 0 } }), shard.Load.Bytes);
            foreach (var part in parts.TakeWhile(_ => left > 0))
            {
                var bytes = (long)Math.Min(left, part.Bytes);
                divided = divided.With(new PlacedShard(shard.Load with { ShardName = $"planned {divided.Shards.Count}", Bytes = bytes }, part.Machines));
                left -= bytes;
            }

            return divided;
        }

        machine ??= ChooseLastResort(vacancy);
        return machine is not null && (shard.Load.Evicts || layout.Fills.FillWith(machine, shard.Load) <= 1)
            ? layout.With(shard with { Machines = [.. vacancy.Partners, machine] })
            : null;
    }

    private RepairPart? FindPart(CopyMachine machine, CopyVacancy vacancy)
    {
        List<CopyMachine> machines = [.. vacancy.Partners.Append(machine).OrderBy(layout.CountMasters)];
        var target = layout.Shards.FirstOrDefault(shard => shard.Machines.Count == machines.Count && machines.TrueForAll(shard.Machines.Contains));
        var room = RoomOn(machine, vacancy);
        var isUseful = target is null
            ? room >= NewShardPartMin * layout.Fills.LimitOf(machine) && machines.TrueForAll(layout.HasFreeCopy)
            : new RoomPlanner(layout.Fills).MoveOf(vacancy.Shard.Load, target.Load, room) is not null;
        return isUseful ? new RepairPart(machines, room, target) : null;
    }

    private List<CopyMachine> Rank(CopyVacancy vacancy) => [.. layout.RankFor(vacancy.Partners, vacancy.Shard.Load.Bytes).Except(vacancy.Shard.Machines)];

    private double RoomOn(CopyMachine machine, CopyVacancy vacancy) =>
        layout.Fills.RoomFor(machine, vacancy.Shard.Load, vacancy.IsRemoval ? ShardThresholds.Full : FillMax);
}
