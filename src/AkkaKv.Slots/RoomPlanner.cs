using AkkaKv.Platform;

namespace AkkaKv.Slots;

/// <summary>The part of <see cref="RebalancePlanner"/> that knows the memory limits: it makes room on a full machine, and cuts moves to what fits.</summary>
/// <remarks>
/// A move changes nothing on a machine that has both shards. A move for room leaves each machine that gains emptier than the fullest one that gives was, so
/// such moves come to an end.
/// </remarks>
public sealed class RoomPlanner(MachineFills fills)
{
    /// <summary>A move of less than this fraction of the smallest limit is not worth a change of the slot map.</summary>
    private const double AmountMin = 0.005;

    /// <summary>The fraction of its limit that a move may add to a machine with both shards until it ends, besides half of what is free.</summary>
    private const double DoubledMax = 2 * SharedMaxMemory.MoveExcess / 3;

    private static readonly ShardLoadWeights ByMemory = new(Slots: 0, Bytes: 1, Commands: 0);

    /// <summary>The bytes that a shard which shares no machine can take from one that leaves.</summary>
    public static double RoomOf(ShardLoad shard) =>
        shard.LimitBytes is { } limit ? Math.Max(0, (ShardThresholds.Full * limit) - shard.Bytes) : double.PositiveInfinity;

    /// <summary>Plans a move from the fullest machine that can be relieved; null if none is needed or possible.</summary>
    /// <param name="shards">The shards that may give and take slots.</param>
    public RebalanceMove? PlanRelief(IReadOnlyList<ShardLoad> shards) =>
        FindFilling(shards).Select(machine => PlanRelief(machine, shards)).FirstOrDefault(move => move is not null);

    /// <summary>The shards' machines that are filling up, the fullest first.</summary>
    public IEnumerable<MachineSize> FindFilling(IEnumerable<ShardLoad> shards) => shards.SelectMany(fills.MachinesOf).Distinct()
        .Where(machine => fills.FillOf(machine) >= ShardThresholds.Filling).OrderByDescending(machine => fills.FillOf(machine));

    /// <summary>Plans the largest move off a machine, after which the machines that gain are no fuller than those that give; null if there is none.</summary>
    public RebalanceMove? PlanRelief(MachineSize machine, IReadOnlyList<ShardLoad> shards)
    {
        var targetFillMax = fills.FillOf(machine) - ShardThresholds.GapAt(fills.FillOf(machine));
        var surplus = CountSurplus(machine, shards);
        return FindPairs(machine, shards).Where(pair => pair.TargetFill <= targetFillMax)
            .Select(pair => (pair.Source, pair.Target, Bytes: Math.Min(Math.Min(pair.Source.Bytes, surplus), ToEqualFill(pair.Source, pair.Target))))
            .OrderByDescending(move => move.Bytes).Select(move => MoveOf(move.Source, move.Target, move.Bytes)).FirstOrDefault();
    }

    /// <summary>Whether <see cref="PlanRelief(IReadOnlyList{ShardLoad})"/> would find a target before a shard's fullest machine is full.</summary>
    public bool HasTargetFor(ShardLoad shard, IReadOnlyList<ShardLoad> shards) => fills.MachinesOf(shard).MaxBy(one => fills.FillOf(one)) is { } machine
        && FindPairs(machine, shards).Any(
            pair => pair.TargetFill < Math.Max(ShardThresholds.Full - ShardThresholds.FillGap, fills.FillOf(machine) - ShardThresholds.GapAt(1)));

    /// <summary>Cuts a move for balance so that no relief will undo it; null if nothing is left of it.</summary>
    public RebalanceMove? Fit(RebalanceMove move, ShardLoad source, ShardLoad target)
    {
        if (fills.Only(target, source).Exists(machine => machine.IsAway))
        {
            return null;
        }

        var allowed = Math.Min(Math.Max(RoomBelow(ShardThresholds.Comfortable, source, target), ToEqualFill(source, target)), StepMax(source, target));
        return move.Fraction * source.Bytes <= allowed ? move : MoveOf(source, target, allowed);
    }

    /// <summary>
    /// Cuts or redirects the move of a leaving shard, so that it fits. If no shard has room, a cache makes room by evicting, and otherwise the result is null.
    /// </summary>
    public RebalanceMove? FitDrain(RebalanceMove move, ShardLoad source, IReadOnlyList<ShardLoad> staying)
    {
        if (staying.FirstOrDefault(shard => fills.Only(shard, source).Count == 0) is { } twin)
        {
            return source.Bytes <= StepMax(source, twin) ? new RebalanceMove(source.ShardName, twin.ShardName, 1) : MoveOf(source, twin, source.Bytes);
        }

        var planned = staying.First(shard => shard.ShardName == move.To);
        if (move.Fraction * source.Bytes <= Room(planned))
        {
            return move;
        }

        var roomiest = staying.MaxBy(Room)!;
        return source.Bytes <= Room(roomiest) ? new RebalanceMove(source.ShardName, roomiest.ShardName, 1)
            : planned.Evicts ? move
            : MoveOf(source, roomiest, Room(roomiest));

        double Room(ShardLoad target) => Math.Min(Math.Max(0, RoomBelow(ShardThresholds.Full, source, target)), StepMax(source, target));
    }

    /// <summary>The move of so many bytes, or of as many as one move may take; null if they are too few to be worth one.</summary>
    public RebalanceMove? MoveOf(ShardLoad source, ShardLoad target, double wanted)
    {
        var bytes = Math.Min(wanted, StepMax(source, target));
        var smallest = fills.MachinesOf(source).Concat(fills.MachinesOf(target)).Min(fills.LimitOf);
        return source.Bytes > 0 && bytes >= AmountMin * smallest
            ? new RebalanceMove(source.ShardName, target.ShardName, Math.Min(bytes / source.Bytes, 0.99)) { Weights = ByMemory }
            : null;
    }

    /// <summary>The moves that would take keys off a machine, each with the fill of the fullest machine that would get them.</summary>
    private IEnumerable<(ShardLoad Source, ShardLoad Target, double TargetFill)> FindPairs(MachineSize machine, IReadOnlyList<ShardLoad> shards) =>
        from source in shards
        where !source.IsIndivisible && fills.MachinesOf(source).Contains(machine)
        from target in shards
        where !fills.MachinesOf(target).Contains(machine)
        let gaining = fills.Only(target, source)
        where gaining.Count > 0 && !gaining.Exists(other => other.IsAway)
        select (source, target, gaining.Max(other => fills.FillOf(other)));

    /// <summary>The bytes by which a machine is fuller than the average. If it gave many more, it would take the room that other full machines need.</summary>
    private double CountSurplus(MachineSize machine, IReadOnlyList<ShardLoad> shards)
    {
        var all = shards.SelectMany(fills.MachinesOf).Distinct().ToList();
        var (fill, average) = (fills.FillOf(machine), all.Sum(fills.BytesOf) / all.Sum(fills.LimitOf));
        return Math.Max(fill - average, ShardThresholds.GapAt(fill) / 2) * fills.LimitOf(machine);
    }

    /// <summary>The bytes that can move before a machine that gains them has the given fill.</summary>
    private double RoomBelow(double fill, ShardLoad source, ShardLoad target) => fills.Only(target, source)
        .Select(machine => (fill * fills.LimitOf(machine)) - fills.BytesOf(machine)).DefaultIfEmpty(double.PositiveInfinity).Min();

    /// <summary>The most bytes of one move. Until it ends, they are twice on a machine that has both shards.</summary>
    private double StepMax(ShardLoad source, ShardLoad target) => fills.MachinesOf(source).Intersect(fills.MachinesOf(target))
        .Select(machine => (DoubledMax * fills.LimitOf(machine)) + (Math.Max(0, fills.LimitOf(machine) - fills.BytesOf(machine)) / 2))
        .DefaultIfEmpty(double.PositiveInfinity).Min();

    /// <summary>The bytes after whose move the fullest machine that gains is as full as the fullest that gives.</summary>
    private double ToEqualFill(ShardLoad source, ShardLoad target) => fills.Only(target, source)
        .Select(gaining => fills.Only(source, target).Select(giving => ToEqualFill(giving, gaining)).DefaultIfEmpty().Max()).DefaultIfEmpty().Min();

    /// <summary>A machine without a limit takes half, and is never full.</summary>
    private double ToEqualFill(MachineSize giving, MachineSize gaining)
    {
        var (givingLimit, gainingLimit) = (fills.LimitOf(giving), fills.LimitOf(gaining));
        return double.IsInfinity(gainingLimit) ? fills.BytesOf(giving) / 2.0
            : double.IsInfinity(givingLimit) ? 0
            : ((fills.BytesOf(giving) * gainingLimit) - (fills.BytesOf(gaining) * givingLimit)) / (givingLimit + gainingLimit);
    }
}
