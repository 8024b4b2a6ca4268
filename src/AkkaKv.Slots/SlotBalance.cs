namespace AkkaKv.Slots;

/// <summary>A part of what a shard has is to go to another one.</summary>
/// <param name="From">The shard that has too much.</param>
/// <param name="To">The shard that has too little.</param>
/// <param name="Fraction">How much of its own the first one is to give away, above 0; 1: everything.</param>
public sealed record ShareToMove(string From, string To, double Fraction)
{
    /// <summary>Of what that is a part; null: of its slots, whatever they hold.</summary>
    public LoadWeights? Weights { get; init; }
}

/// <summary>
/// What to move so that a cluster arranges itself: everything from shards that leave, a share to shards that are new, and then as much as makes memory and commands even, where there is so much of them
/// that it is worth a move. How many slots a shard has is the operator's matter otherwise, and one that was emptied stays so.
/// </summary>
public static class SlotBalance
{
    /// <summary>So much more than the average a shard may have. What is moved brings it down to the average, so that a small change does not begin another move.</summary>
    public const double Tolerance = 0.25;

    private const long BytesMin = 256L * 1024 * 1024;
    private const long CommandsPerSecondMin = 20_000;

    /// <summary>The next thing to move; null: nothing is, or something moves already.</summary>
    /// <param name="map">Which shard has which slots.</param>
    /// <param name="loads">All shards that can have slots.</param>
    /// <param name="newcomers">Those that have not had their share yet.</param>
    public static ShareToMove? Plan(SlotMap map, IReadOnlyList<ShardLoad> loads, IReadOnlySet<string> newcomers)
    {
        var staying = loads.Where(load => !load.Leaves).ToList();
        if (map.Moves.Count > 0 || staying.Count == 0)
            return null;
        if (loads.FirstOrDefault(load => load.Leaves && SlotsOf(map, load) > 0) is { } leaving)
            return PlanLeaving(map, leaving, staying);
        var all = new ShardLoad("", loads.Sum(load => load.Bytes), loads.Sum(load => load.CommandsPerSecond));
        var hasLoad = all.Bytes >= BytesMin || all.CommandsPerSecond >= CommandsPerSecondMin;
        staying.RemoveAll(load => load.IsIndivisible);
        if (staying.Exists(load => newcomers.Contains(load.ShardName)))
            return PlanEven([.. staying.Select(load => ShareOf(load, map, all, withSlots: true))], newcomers);
        return hasLoad ? PlanEven([.. staying.Where(load => SlotsOf(map, load) > 0).Select(load => ShareOf(load, map, all, withSlots: false))], newcomers) : null;
    }

    /// <summary>Whether a newcomer has had its share.</summary>
    public static bool HasItsShare(SlotMap map, string shardName, int shardCount) =>
        map.RangesOf(shardName).Sum(range => range.Count) >= (1 - Tolerance) * KeySlot.Count / shardCount;

    /// <summary>To whoever has least, but no more than about the average, unless all have about that. No small rest is left: a shard that comes back meanwhile would keep no more.</summary>
    private static ShareToMove PlanLeaving(SlotMap map, ShardLoad leaving, List<ShardLoad> staying)
    {
        var least = staying.MinBy(load => SlotsOf(map, load))!;
        var room = (KeySlot.Count / staying.Count) + 1 - SlotsOf(map, least);
        return new ShareToMove(leaving.ShardName, least.ShardName, Math.Min(1, (double)room / SlotsOf(map, leaving)) is var part and > 0.05 and < 0.8 ? part : 1);
    }

    private static ShareToMove? PlanEven(List<(ShardLoad Load, double Share, LoadWeights? Weights)> shards, IReadOnlySet<string> newcomers)
    {
        if (shards.Count < 2)
            return null;
        var average = shards.Average(shard => shard.Share);
        var most = shards.MaxBy(shard => shard.Share);
        var candidates = shards.Where(shard => newcomers.Count == 0 || newcomers.Contains(shard.Load.ShardName)).DefaultIfEmpty(most).ToList();
        var least = candidates.MinBy(shard => shard.Share);
        var isUneven = least.Share < average * (1 - Tolerance) || (newcomers.Count == 0 && most.Share > average * (1 + Tolerance));

        // Neither may be on the other side of the average afterwards.
        var amount = Math.Min(most.Share - average, average - least.Share);
        return isUneven && amount > 0 ? new ShareToMove(most.Load.ShardName, least.Load.ShardName, Math.Min(amount / most.Share, 0.99)) { Weights = most.Weights } : null;
    }

    private static int SlotsOf(SlotMap map, ShardLoad load) => map.RangesOf(load.ShardName).Sum(range => range.Count);

    /// <summary>How much of all that the cluster has and does is a shard's, from 0 to 1, and what that consists of.</summary>
    private static (ShardLoad Load, double Share, LoadWeights? Weights) ShareOf(ShardLoad load, SlotMap map, ShardLoad all, bool withSlots)
    {
        var (withBytes, withCommands) = (all.Bytes >= BytesMin, all.CommandsPerSecond >= CommandsPerSecondMin);
        var slots = withSlots ? (double)SlotsOf(map, load) / KeySlot.Count : 0;
        var bytes = withBytes ? (double)load.Bytes / all.Bytes : 0;
        var commands = withCommands ? (double)load.CommandsPerSecond / all.CommandsPerSecond : 0;
        var sum = slots + bytes + commands;
        var kinds = (withSlots ? 1 : 0) + (withBytes ? 1 : 0) + (withCommands ? 1 : 0);
        return (load, sum / kinds, bytes + commands > 0 ? new LoadWeights(slots / sum, bytes / sum, commands / sum) : null);
    }
}
