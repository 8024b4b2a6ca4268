namespace AkkaKv.Slots;

/// <summary>A fraction of one shard's slots or load that is to move to another shard.</summary>
/// <param name="From">The overloaded source shard.</param>
/// <param name="To">The underloaded target shard.</param>
/// <param name="Fraction">The fraction of the source shard's slots or load to move. It is above 0, and 1 means everything.</param>
public sealed record RebalanceMove(string From, string To, double Fraction)
{
    /// <summary>
    /// The weights of slot count, memory and command rate in the load that <c>Fraction</c> refers to. If null, <c>Fraction</c> is a fraction of the source
    /// shard's slots.
    /// </summary>
    public ShardLoadWeights? Weights { get; init; }
}

/// <summary>
/// Plans the slot moves that rebalance a cluster. It first empties shards that are leaving, then gives new shards their share, and then evens out memory use
/// and command rates if the load is high enough to justify a move. At low load it leaves slot counts to the operator, so a shard that was emptied stays empty.
/// Every move is cut to what its target can take (<see cref="RoomPlanner"/>).
/// </summary>
public static class RebalancePlanner
{
    /// <summary>
    /// The fraction by which a shard's load may exceed the average before it is rebalanced. Rebalancing aims for the average itself, so that a small change in
    /// load does not trigger another move.
    /// </summary>
    public const double Tolerance = 0.25;

    private const long BytesMin = 256L * 1024 * 1024;
    private const long CommandsPerSecondMin = 20_000;

    /// <summary>Plans the next rebalancing move; null if none is needed or a move is already running.</summary>
    /// <param name="map">The cluster's current slot map.</param>
    /// <param name="loads">The loads of all shards that can have slots.</param>
    /// <param name="newcomers">The new shards that have not received their share of the slots yet.</param>
    /// <param name="makesRoom">Whether room comes before balance: a filling shard is relieved first, and no cache evicts for the sake of balance.</param>
    /// <param name="fills">The machines of those shards; null if they share none.</param>
    public static RebalanceMove? Plan(
        SlotMap map, IReadOnlyList<ShardLoad> loads, IReadOnlySet<string> newcomers, bool makesRoom = false, MachineFills? fills = null)
    {
        var room = new RoomPlanner(fills ?? new MachineFills(loads));
        var staying = loads.Where(load => !load.Leaves).ToList();
        if (map.Moves.Count > 0 || staying.Count == 0)
        {
            return null;
        }

        if (loads.FirstOrDefault(load => load.Leaves && SlotsOf(map, load) > 0) is { } leaving)
        {
            return room.FitDrain(PlanLeaving(map, leaving, staying), leaving, staying);
        }

        if (makesRoom && room.PlanRelief(staying.FindAll(load => MayTakeSlots(map, load, newcomers))) is { } relief)
        {
            return relief;
        }

        if (PlanBalance(map, loads, staying.FindAll(load => !load.IsIndivisible), newcomers) is not { } move)
        {
            return null;
        }

        var target = staying.First(load => load.ShardName == move.To);
        return target.Evicts && !makesRoom ? move : room.Fit(move, staying.First(load => load.ShardName == move.From), target);
    }

    /// <summary>Whether a shard has slots or awaits its first. One that an operator has emptied stays empty.</summary>
    public static bool MayTakeSlots(SlotMap map, ShardLoad load, IReadOnlySet<string> newcomers) =>
        SlotsOf(map, load) > 0 || newcomers.Contains(load.ShardName);

    /// <summary>Whether a new shard has received its share of the slots.</summary>
    public static bool HasItsShare(SlotMap map, string shardName, int shardCount) =>
        map.RangesOf(shardName).Sum(range => range.Count) >= (1 - Tolerance) * KeySlot.Count / shardCount;

    private static RebalanceMove? PlanBalance(SlotMap map, IReadOnlyList<ShardLoad> loads, List<ShardLoad> divisible, IReadOnlySet<string> newcomers)
    {
        var all = new ShardLoad("", loads.Sum(load => load.Bytes), loads.Sum(load => load.CommandsPerSecond)) { BusyShare = loads.Max(load => load.BusyShare) };
        if (divisible.Exists(load => newcomers.Contains(load.ShardName)))
        {
            return PlanEven([.. divisible.Select(load => ShareOf(load, map, all, withSlots: true))], newcomers);
        }

        return all.Bytes >= BytesMin || HasManyCommands(all)
            ? PlanEven([.. divisible.Where(load => SlotsOf(map, load) > 0).Select(load => ShareOf(load, map, all, withSlots: false))], newcomers)
            : null;
    }

    /// <summary>A few slow commands can keep a master as busy as many quick ones.</summary>
    private static bool HasManyCommands(ShardLoad all) => all.CommandsPerSecond >= CommandsPerSecondMin || all is { IsBusy: true, CommandsPerSecond: > 0 };

    /// <summary>
    /// Plans a slot move from a shard that is leaving the cluster to the shard with the fewest slots, bringing the target up to about the average. All
    /// remaining slots are moved if every shard is already near the average, or if only a few would be left: should the leaving shard's nodes come back, it
    /// would be stuck with just those few.
    /// </summary>
    private static RebalanceMove PlanLeaving(SlotMap map, ShardLoad leaving, List<ShardLoad> staying)
    {
        var least = staying.MinBy(load => SlotsOf(map, load))!;
        var room = (KeySlot.Count / staying.Count) + 1 - SlotsOf(map, least);
        return new RebalanceMove(
            leaving.ShardName, least.ShardName, Math.Min(1, (double)room / SlotsOf(map, leaving)) is var part and > 0.05 and < 0.8 ? part : 1);
    }

    private static RebalanceMove? PlanEven(List<(ShardLoad Load, double Share, ShardLoadWeights? Weights)> shards, IReadOnlySet<string> newcomers)
    {
        if (shards.Count < 2)
        {
            return null;
        }

        var average = shards.Average(shard => shard.Share);
        var most = shards.MaxBy(shard => shard.Share);
        var candidates = shards.Where(shard => newcomers.Count == 0 || newcomers.Contains(shard.Load.ShardName)).DefaultIfEmpty(most).ToList();
        var least = candidates.MinBy(shard => shard.Share);
        var isUneven = least.Share < average * (1 - Tolerance) || (newcomers.Count == 0 && most.Share > average * (1 + Tolerance));

        // Limit the move so that the source shard does not drop below the average load and the target shard does not rise above it.
        var amount = Math.Min(most.Share - average, average - least.Share);
        return isUneven && amount > 0
            ? new RebalanceMove(most.Load.ShardName, least.Load.ShardName, Math.Min(amount / most.Share, 0.99)) { Weights = most.Weights }
            : null;
    }

    private static int SlotsOf(SlotMap map, ShardLoad load) => map.RangesOf(load.ShardName).Sum(range => range.Count);

    /// <summary>
    /// Returns a shard's fraction of the cluster's total load, from 0 to 1, and how much slot count, memory and command rate each contribute to that fraction.
    /// </summary>
    private static (ShardLoad Load, double Share, ShardLoadWeights? Weights) ShareOf(ShardLoad load, SlotMap map, ShardLoad all, bool withSlots)
    {
        var (withBytes, withCommands) = (all.Bytes >= BytesMin, HasManyCommands(all));
        var slots = withSlots ? (double)SlotsOf(map, load) / KeySlot.Count : 0;
        var bytes = withBytes ? (double)load.Bytes / all.Bytes : 0;
        var commands = withCommands ? (double)load.CommandsPerSecond / all.CommandsPerSecond : 0;
        var sum = slots + bytes + commands;
        var kinds = (withSlots ? 1 : 0) + (withBytes ? 1 : 0) + (withCommands ? 1 : 0);
        return (load, sum / kinds, bytes + commands > 0 ? new ShardLoadWeights(slots / sum, bytes / sum, commands / sum) : null);
    }
}
