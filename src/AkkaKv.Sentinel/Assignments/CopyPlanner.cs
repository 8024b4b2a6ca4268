using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Why a shard's copy goes to another machine.</summary>
public enum CopyMoveReason
{
    /// <summary>The shard has several copies in one zone.</summary>
    Zones,

    /// <summary>The copy's machine is filling up.</summary>
    Room,

    /// <summary>The copy's machine has many more copies than another.</summary>
    Spread,
}

/// <summary>The replacement of a shard's copy by one on another machine.</summary>
public sealed record CopyMove(PlacedShard Shard, CopyMachine From, CopyMachine To, CopyMoveReason Reason)
{
    /// <summary>The shard after the move.</summary>
    public PlacedShard Result => Shard with { Machines = [.. Shard.Machines.Select(machine => machine == From ? To : machine)] };
}

/// <summary>Decides which machines have the copies and the masters of the shards. It keeps no state, so each sentinel can continue another's work.</summary>
/// <remarks>
/// Under a steady load its steps come to an end. None crowds a zone further. A step for room leaves its target emptier than its source was, and one for spread
/// leaves it too empty to need a step for room.
/// </remarks>
public sealed class CopyPlanner(CopyLayout layout)
{
    /// <summary>The cluster changes its shards for room only if that can lower a machine's fill by this factor.</summary>
    private const double GainMin = 1.04;

    /// <summary>A copy that moves only to spread the work fills its machine no further.</summary>
    private const double SpreadFillMax = 0.5;

    private readonly MachineFills _fills = layout.Fills;
    private readonly List<ShardLoad> _loads = [.. layout.Shards.Select(shard => shard.Load)];

    /// <summary>Whether other shards or copies would let the machines hold noticeably more.</summary>
    public bool HasUnusedRoom => layout.Capacity >= GainMin * layout.PresentCapacity;

    /// <summary>Plans the next move of a copy; null if none is due.</summary>
    public CopyMove? PlanMove()
    {
        var needy = FindNeedy().ToHashSet();
        return Best(layout.Shards.SelectMany(shard => FindMoves(shard, layout.RankFor(shard.Machines, shard.Load.Bytes)))
            .Where(move => move.Reason != CopyMoveReason.Room || needy.Contains(move.From)));
    }

    /// <summary>Finds the move for which a shard has got a further copy; null if there is no reason for one any more.</summary>
    public CopyMove? FindMove(PlacedShard shard, CopyMachine to) => Best(FindMoves(shard, [to]));

    /// <summary>Chooses the machines of the further shards that make room where no move of slots can; none if no shard would.</summary>
    /// <remarks>
    /// A fourth machine relieves each of three full ones through another shard, and writes gain nothing before the last. So they are formed together.
    /// </remarks>
    public List<IReadOnlyList<CopyMachine>> PlanShardsForRoom()
    {
        List<IReadOnlyList<CopyMachine>> planned = [];
        var planner = this;
        while (planned.Count < layout.CopiesPerShard && planner.PlanShardForRoom() is var (founders, relieved))
        {
            planned.Add(founders);
            planner = new CopyPlanner(relieved);
            if (planner.PlanMove() is not null)
            {
                break;
            }
        }

        return planned;
    }

    /// <summary>Chooses the machines of a further shard, the master's first; null if too few qualify, or they are in fewer zones than need be.</summary>
    public IReadOnlyList<CopyMachine>? ChooseFounders(Func<CopyMachine, bool> qualifies)
    {
        var (chosen, unrestricted) = (Choose(qualifies), Choose(_ => true));
        return chosen.Count == layout.CopiesPerShard && CopyLayout.CountCrowded(chosen) <= CopyLayout.CountCrowded(unrestricted)
            ? [.. chosen.OrderBy(layout.CountMasters)]
            : null;
    }

    /// <summary>Chooses the replica that a shard with too many members can best do without.</summary>
    public CopyMachine ChooseSurplus(PlacedShard shard) => shard.Machines.Skip(1)
        .MinBy(machine => (CopyLayout.CountCrowded(shard.Machines.Except([machine])), -_fills.FillOf(machine), -layout.CountCopies(machine)))!;

    /// <summary>Finds the later of two shards that have the same machines, and so add no room to each other.</summary>
    public PlacedShard? FindTwin() => layout.Shards
        .GroupBy(shard => string.Join(' ', shard.Machines.Select(machine => machine.Name).Order(StringComparer.Ordinal)))
        .FirstOrDefault(twins => twins.Count() > 1)?.Last();

    /// <summary>
    /// Plans a handover towards a machine that has at least two masters fewer than another. If the two share no shard, it is the last of the shortest chain of
    /// handovers between them.
    /// </summary>
    public (PlacedShard Shard, CopyMachine Successor)? PlanHandover()
    {
        var shardsByMaster = layout.Shards.ToLookup(shard => shard.Machines[0]);
        foreach (var start in layout.Machines.OrderByDescending(machine => shardsByMaster[machine].Count()))
        {
            var reached = new List<CopyMachine> { start };
            for (var index = 0; index < reached.Count; index++)
            {
                foreach (var shard in shardsByMaster[reached[index]])
                {
                    if (shard.Machines.MinBy(machine => shardsByMaster[machine].Count()) is { } successor
                        && shardsByMaster[successor].Count() <= shardsByMaster[start].Count() - 2)
                    {
                        return (shard, successor);
                    }

                    reached.AddRange([.. shard.Machines.Except(reached)]);
                }
            }
        }

        return null;
    }

    /// <summary>A replica goes before a master, whose move needs a handover.</summary>
    private CopyMove? Best(IEnumerable<CopyMove> moves) => moves.MinBy(move => (
        move.Reason,
        move.Reason == CopyMoveReason.Room ? -_fills.FillOf(move.From) : -layout.CountCopies(move.From),
        move.From == move.Shard.Machines[0]));

    /// <summary>The filling machines that are needlessly full, and that no move of slots between the present shards can relieve.</summary>
    private IEnumerable<CopyMachine> FindNeedy()
    {
        var room = new RoomPlanner(_fills);
        return room.FindFilling(_loads).Cast<CopyMachine>().Where(machine => IsNeedlesslyFull(machine) && room.PlanRelief(machine, _loads) is null);
    }

    /// <summary>Chooses the machines of one further shard for room, and gives the cluster after the first move to it; null if none would help.</summary>
    private (IReadOnlyList<CopyMachine> Founders, CopyLayout Relieved)? PlanShardForRoom()
    {
        if (FindNeedy().ToList() is not [_, ..] needy || ChooseFounders(_ => true) is not { } emptiest)
        {
            return null;
        }

        // If only one machine has room, the new shard must otherwise have the machines of a present one, or the move would overfill them.
        var similar =
            from machine in needy
            from shard in layout.Shards
            where shard.Machines.Contains(machine)
            let partners = shard.Machines.Except([machine]).Intersect(layout.Machines.Where(layout.HasFreeCopy)).ToList()
            from next in layout.RankFor(partners, bytes: 0).Except([machine]).Take(1)
            select partners.Append(next).OrderBy(layout.CountMasters).ToList();
        foreach (var founders in similar.Prepend<IReadOnlyList<CopyMachine>>(emptiest))
        {
            if (founders.Count == layout.CopiesPerShard && CopyLayout.CountCrowded(founders) <= CopyLayout.CountCrowded(emptiest)
                && Relieve(founders, needy) is { } relieved)
            {
                return (founders, relieved);
            }
        }

        return null;
    }

    private CopyLayout? Relieve(IReadOnlyList<CopyMachine> founders, List<CopyMachine> needy)
    {
        var empty = new ShardLoad($"planned {_loads.Count}", Bytes: 0, CommandsPerSecond: 0) { OverheadBytes = _loads.Min(load => load.OverheadBytes) };
        var split = layout.With(new PlacedShard(empty, founders));
        var room = new RoomPlanner(split.Fills);
        return needy.Select(machine => room.PlanRelief(machine, [.. _loads, empty])).FirstOrDefault(move => move is not null) is { } relief
            ? split.After(relief)
            : null;
    }

    private bool IsNeedlesslyFull(CopyMachine machine) => _fills.FillOf(machine) >= Math.Max(ShardThresholds.Filling, GainMin * layout.Bytes / layout.Capacity);

    private IEnumerable<CopyMove> FindMoves(PlacedShard shard, IEnumerable<CopyMachine> targets)
    {
        var crowded = CopyLayout.CountCrowded(shard.Machines);
        foreach (var to in targets)
        {
            foreach (var from in shard.Machines)
            {
                var change = CopyLayout.CountCrowded(shard.Machines.Except([from]).Append(to)) - crowded;
                if (change <= 0 && FindReason(from, to, shard.Load, separatesZones: change < 0) is { } reason)
                {
                    yield return new CopyMove(shard, from, to, reason);
                }
            }
        }
    }

    private CopyMoveReason? FindReason(CopyMachine from, CopyMachine to, ShardLoad load, bool separatesZones)
    {
        var (fill, fillAfter) = (_fills.FillOf(from), _fills.FillWith(to, load));
        var isRelief = load.Bytes >= ShardThresholds.GapAt(1) * _fills.LimitOf(from) && fillAfter <= fill - ShardThresholds.GapAt(fill);

        // A cache is always full, and must still be able to move to a machine that is as large.
        var fillMax = Math.Max(CopyRepairPlanner.FillMax, layout.CountCopies(to) == 0 ? fill + ShardThresholds.GapAt(1) : 0);
        return separatesZones && fillAfter <= fillMax ? CopyMoveReason.Zones
            : isRelief && IsNeedlesslyFull(from) ? CopyMoveReason.Room
            : layout.CountCopies(from) >= layout.CountCopies(to) + 2 && fillAfter <= SpreadFillMax ? CopyMoveReason.Spread
            : null;
    }

    private List<CopyMachine> Choose(Func<CopyMachine, bool> qualifies)
    {
        List<CopyMachine> chosen = [];
        while (chosen.Count < layout.CopiesPerShard && layout.RankFor(chosen, bytes: 0).FirstOrDefault(qualifies) is { } next)
        {
            chosen.Add(next);
        }

        return chosen;
    }
}
