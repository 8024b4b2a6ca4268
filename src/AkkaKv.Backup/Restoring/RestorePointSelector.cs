using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;

namespace AkkaKv.Backup.Restoring;

/// <summary>
/// Chooses the restore point for a requested time. The restore point includes every write acknowledged before that time, and few later ones. It never includes
/// a FLUSHALL or FLUSHDB at or after that time, since that is usually what the operator wants to undo.
/// </summary>
internal sealed class RestorePointSelector(IArchiveReader archive, long? atMs)
{
    private const long GapMinMs = 2_000;
    private const long OrderedWithinMs = 1_000;

    public List<string> Warnings { get; } = [];

    public bool EndsBeforeFlush { get; private set; }

    /// <summary>
    /// Chooses the restore point to restore. The result may combine several recorded restore points, and so may use one shard's backup twice, at different
    /// offsets for different hash slots.
    /// </summary>
    public async Task<RestorePoint> ChooseAsync(CancellationToken stop)
    {
        if (atMs is not { } at)
        {
            var point = await FindNewestAsync(stop);
            await WarnOfFlushAsync(point, stop);
            return point;
        }

        var (before, after) = await archive.FindPointsAsync(at, stop);
        if (before is null)
        {
            var newest = await FindNewestAsync(stop);
            throw new BackupException(BackupFailureKind.Usage, $"The archive has nothing as old as {UnixTime.Format(at)}. "
                + $"Choose a time from {UnixTime.Format((after ?? newest).TimeMs)} to {UnixTime.Format(newest.TimeMs)}");
        }

        if (after is null || !await IsNearAsync(before, after, stop) || await HidesFlushAsync(before, after, stop))
        {
            Warnings.Add(after is null
                ? $"The archive ends at {UnixTime.Format(before.TimeMs)}, before the requested time. Later writes are missing."
                : $"The archive has no point between {UnixTime.Format(before.TimeMs)} and {UnixTime.Format(after.TimeMs)}. "
                    + $"The earlier one is used, so later writes are missing.");
            return await CutAsync(before, before, stop);
        }

        for (var next = after; next is not null && next.TimeMs - at <= OrderedWithinMs && !await HasFlushAsync(next, stop);
            next = (await archive.FindPointsAsync(next.TimeMs + 1, stop)).After)
        {
            if (next.IsOrdered && await IsNearAsync(before, next, stop) && !await HidesFlushAsync(before, next, stop))
            {
                return next;
            }
        }

        return await CutAsync(after, before, stop);
    }

    private async Task<RestorePoint> FindNewestAsync(CancellationToken stop) => (await archive.FindPointsAsync(long.MaxValue, stop)).Before
        ?? throw new BackupException(BackupFailureKind.Damaged, "The archive has no complete backup. Check its name, and whether the backup has finished");

    /// <summary>An operator who wants to undo a flush, and forgets to give its time, would restore the empty database without noticing.</summary>
    private async Task WarnOfFlushAsync(RestorePoint point, CancellationToken stop)
    {
        var flushes = new List<FlushOrSwapEvent>();
        foreach (var shard in point.Shards)
        {
            flushes.AddRange((await archive.FindChainAsync(shard.ChainId, stop)).Events.Where(it => it.Command != "SWAPDB" && it.Offset < shard.Offset));
        }

        // A restore flushes only to write the keys anew.
        if (flushes.MaxBy(it => it.TimeMs) is { } last && !last.Client.Contains(TargetShard.ClientName, StringComparison.Ordinal))
        {
            Warnings.Add($"The newest point includes a {last.Command} at {UnixTime.Format(last.TimeMs)}. "
                + "To undo it, give --at the time that akkakv backup list shows for it.");
        }
    }

    /// <summary>
    /// Whether a restore point later than the requested time may be used to restore that time. It may if each shard's replay would stop soon after the
    /// requested time, either at the restore point or at a flush. It must also continue at least one shard's log from the preceding restore point; otherwise it
    /// belongs to another backup, which may have been taken after the data was lost.
    /// </summary>
    private async Task<bool> IsNearAsync(RestorePoint before, RestorePoint later, CancellationToken stop)
    {
        var continues = later.TimeMs == atMs;
        foreach (var shard in later.Shards)
        {
            if (later.TimeMs - atMs > GapMinMs && await FindFlushAsync(shard, stop, withinMs: GapMinMs) is null)
            {
                return false;
            }

            continues = continues || await LogReplayPlan.FindAsync(archive, before, shard, stop) is not null;
        }

        return continues;
    }

    /// <summary>Moves each shard's position in a restore point back to just before the first flush that must be left out.</summary>
    private async Task<RestorePoint> CutAsync(RestorePoint point, RestorePoint before, CancellationToken stop)
    {
        EndsBeforeFlush = await HasFlushAsync(point, stop);
        if (!EndsBeforeFlush)
        {
            return point;
        }

        // Step back to a restore point that does not include the unwanted FLUSHALL or FLUSHDB. Even a restore point dated before the flush may include it,
        // because its offsets are read shortly after its timestamp.
        var clean = before;
        while (await HasFlushAsync(clean, stop) && (await archive.FindPointsAsync(clean.TimeMs - 1, stop)).Before is { } earlier
            && clean.TimeMs - earlier.TimeMs <= 2 * GapMinMs)
        {
            clean = earlier;
        }

        // The flush may have made room for a change of the rules. The keys from before it lie by the earlier ones.
        if (!clean.Placement.Equals(point.Placement))
        {
            point = clean;
        }

        var flushed = SlotSet.None;
        var cuts = new List<(ShardRestorePosition Position, SlotSet FormerSlots)>();
        foreach (var shard in point.Shards)
        {
            var cut = await FindFlushAsync(shard, stop);
            var formerSlots = (await LogReplayPlan.FindAsync(archive, clean, shard, stop))?.Start.Slots ?? await FindSlotsByNameAsync(clean, shard, stop);
            cuts.Add((cut ?? shard, formerSlots));
            if (cut is not null)
            {
                flushed = flushed.Union(shard.Slots).Union(formerSlots);
            }
        }

        // Slots that moved to another shard around the time of the flush are restored from an earlier restore point. It is unknown whether they moved before or
        // after the flush, so at that moment each shard's backup may have only some of their keys.
        var doubtful = new SlotSet(cuts.SelectMany(cut => cut.Position.Slots.Except(cut.FormerSlots).Ranges)).Intersect(flushed);
        if (!doubtful.IsEmpty)
        {
            Warnings.Add($"The slots {doubtful} were moving at the time of the flush. They are restored as of {UnixTime.Format(clean.TimeMs)}.");
        }

        var shards = cuts.ConvertAll(cut => cut.Position with { Slots = cut.Position.Slots.Except(doubtful) });
        foreach (var shard in clean.Shards.Select(shard => shard with { Slots = shard.Slots.Intersect(doubtful) }).Where(shard => !shard.Slots.IsEmpty))
        {
            shards.Add(await FindFlushAsync(shard, stop) ?? shard);
        }

        return point with { TimeMs = Math.Min(point.TimeMs, atMs!.Value), Shards = shards, IsOrdered = shards.Count == 1 };
    }

    /// <summary>
    /// Finds the hash slots that a shard owned at an earlier restore point, looking the shard up by name. This is needed when a full resync has started a new
    /// snapshot and log since that restore point.
    /// </summary>
    private async Task<SlotSet> FindSlotsByNameAsync(RestorePoint earlier, ShardRestorePosition position, CancellationToken stop)
    {
        var name = (await archive.FindChainAsync(position.ChainId, stop)).Shard;
        foreach (var shard in earlier.Shards)
        {
            if ((await archive.FindChainAsync(shard.ChainId, stop)).Shard == name)
            {
                return shard.Slots;
            }
        }

        return SlotSet.None;
    }

    /// <summary>
    /// Whether a flush that the restore must leave out happened between two restore points, in a shard whose backup log then ended, for example because of a
    /// full resync. The later restore point starts from a snapshot taken after the flush, so it cannot be restored without the flush.
    /// </summary>
    private async Task<bool> HidesFlushAsync(RestorePoint earlier, RestorePoint later, CancellationToken stop)
    {
        var ended = earlier.Shards.ToList();
        foreach (var shard in later.Shards)
        {
            if (await LogReplayPlan.FindAsync(archive, earlier, shard, stop) is { } path)
            {
                ended.Remove(path.Start);
            }
        }

        foreach (var shard in ended)
        {
            if ((await archive.FindChainAsync(shard.ChainId, stop)).Events.Any(it => IsUnwanted(it) && it.TimeMs <= later.TimeMs))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsUnwanted(FlushOrSwapEvent change) => change.Command != "SWAPDB" && change.TimeMs >= atMs;

    private async Task<bool> HasFlushAsync(RestorePoint point, CancellationToken stop)
    {
        foreach (var shard in point.Shards)
        {
            if (await FindFlushAsync(shard, stop) is not null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Returns the position of the first FLUSHALL or FLUSHDB that the restore must leave out and that precedes the given position in a shard's log; null if
    /// there is none. The log before the shard's latest snapshot is searched too, because that snapshot may have been taken after the flush.
    /// </summary>
    private async Task<ShardRestorePosition?> FindFlushAsync(ShardRestorePosition position, CancellationToken stop, long withinMs = long.MaxValue)
    {
        var chain = await archive.FindChainAsync(position.ChainId, stop);
        return FindIn(await LogReplayPlan.FindFormerAsync(archive, chain, stop)) ?? FindIn(chain);

        ShardRestorePosition? FindIn(BackupChain? log) =>
            log?.Events.FirstOrDefault(it => IsUnwanted(it) && it.TimeMs - atMs <= withinMs && it.Offset < position.Offset) is { } flush
            ? position with { ChainId = log.Id, Offset = flush.Offset }
            : null;
    }
}
