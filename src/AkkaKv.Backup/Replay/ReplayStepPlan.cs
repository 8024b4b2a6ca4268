using AkkaKv.Backup.Archives;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Replay;

/// <summary>Says which keys a shard's log takes from one restore point to the next. All others must be cleared and rebuilt.</summary>
/// <remarks>
/// A log is right only for keys that its shard has at both points, because the logs have no common order. If placement rules have sent keys to other shards,
/// the slots of neither point tell those keys from the rest. The plan then has rules of its own, which gather them in one slot of each shard.
/// </remarks>
/// <param name="Point">The later point, under the plan's rules. Each shard has the same keys as under the source's.</param>
/// <param name="Shards">One entry for each shard of the point.</param>
internal sealed record ReplayStepPlan(RestorePoint Point, IReadOnlyList<ShardReplayStep> Shards)
{
    /// <param name="archive">The archive of both points.</param>
    /// <param name="from">Null if the destination is empty.</param>
    /// <param name="to">The point to reach.</param>
    /// <param name="stop">Cancels the reading.</param>
    public static async Task<ReplayStepPlan> FindAsync(IArchiveReader archive, RestorePoint? from, RestorePoint to, CancellationToken stop)
    {
        var shards = new List<ShardReplayStep>();
        foreach (var shard in to.Shards)
        {
            var path = from is null ? null : await LogReplayPlan.FindAsync(archive, from, shard, stop);
            shards.Add(new(shard, path, shard.Slots.Intersect(path?.Start.Slots ?? SlotSet.None)));
        }

        var plan = new ReplayStepPlan(to, shards);
        return from is null ? plan : plan.SetMovedKeysApart(from.Placement);
    }

    private ReplayStepPlan SetMovedKeysApart(KeyPlacement before)
    {
        // Commands use the keys of a group together. If only some of them were rebuilt, the log would lack inputs, and the whole shard would be rebuilt.
        var changing = PlacementPlanner.ListChangingKeys(before, Point.Placement);
        if (!changing.Any(key => OwnerOf(key.To)?.Path?.Start.Slots.Has(key.From) == false))
        {
            return this;
        }

        var spares = new Dictionary<string, int>();
        var rules = PlacementPlanner.Divert(before, Point.Placement, slot => OwnerOf(slot) is { } owner ? SpareOf(owner) : slot);
        var rebuilt = new SlotSet(spares.Values.Select(slot => new SlotRange(slot, slot)));
        var shards = Shards
            .Select(shard => shard with { To = shard.To with { Slots = shard.To.Slots.In(rules) }, Kept = shard.Kept.Except(rebuilt).In(rules) }).ToList();
        return new(Point with { Shards = [.. shards.Select(shard => shard.To)] }, shards);

        // A slot that the shard has gained is rebuilt anyway.
        int SpareOf(ShardReplayStep shard) => spares.TryGetValue(shard.To.ChainId, out var spare)
            ? spare
            : spares[shard.To.ChainId] = (shard.IsContinuous ? shard.To.Slots : shard.To.Slots.Except(shard.Kept)).Ranges[0].First;
    }

    private ShardReplayStep? OwnerOf(int slot) => Shards.FirstOrDefault(shard => shard.To.Slots.Has(slot));
}

/// <summary>One shard's part of a <see cref="ReplayStepPlan"/>.</summary>
/// <param name="To">The shard at the later point.</param>
/// <param name="Path">The log that leads there; null if there is none.</param>
/// <param name="Kept">The slots for which that log is enough.</param>
internal sealed record ShardReplayStep(ShardRestorePosition To, LogReplayPlan? Path, SlotSet Kept)
{
    /// <summary>Whether the shard needs no snapshot.</summary>
    public bool IsContinuous => Kept.Equals(To.Slots);
}
