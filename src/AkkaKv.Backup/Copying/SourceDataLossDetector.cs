using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Stops a copy job from emptying the target cluster when the source has lost its data, since the target may hold the last copy. Redis has no cluster id and
/// starts a new replication history at every restart, so data loss is detected by a sharp drop in the key count. The count need not drop to zero, because
/// clients resume writing at once.
/// </summary>
internal sealed class SourceDataLossDetector(
    JobEventLoop loop, IArchiveReader archive, LiveCopyTargetCluster standby, LiveCopyClusterReader source, LiveCopyClusterReader target)
{
    private const int ShrinkFactorMax = 10;

    /// <summary>What the operator can do about a source that has lost its data.</summary>
    public string Advice { get; init; } = "Run 'akkakv copy --promote' to use the target, or add --replace --force to copy the source as it is.";

    /// <summary>
    /// Throws if a source shard seems to have lost its data: it has a new replication history, and fewer than a tenth as many keys as the copy's target cluster
    /// has in the same slots.
    /// </summary>
    public async Task CheckAsync(RestorePoint point, CancellationToken stop)
    {
        var strangers = standby.MayReplace ? [] : await FindNewHistoriesAsync(point, stop);
        var targetKeys = strangers.Count == 0 ? 0 : await standby.CountKeysAsync(stop);
        if (targetKeys == 0)
        {
            return;
        }

        var nowMs = loop.Machine.Clock.UnixMs();
        var offered = new SlotDigests(point.Placement);
        foreach (var shard in strangers)
        {
            await ReadBaseAsync(shard.ChainId, offered, stop);
        }

        SlotDigests? held = null;
        foreach (var slots in strangers.Select(shard => shard.Slots).Where(slots => offered.KeysIn(slots) * ShrinkFactorMax < targetKeys))
        {
            held ??= await target.DigestAsync(point.Placement, nowMs, stop);
            if (offered.KeysIn(slots) * ShrinkFactorMax < held.KeysIn(slots) && !await HasImportedAsync(slots, held.KeysIn(slots), stop))
            {
                throw new BackupException(
                    BackupFailureKind.InUse,
                    $"The source seems to have lost its data: it has {Plural.Of(offered.KeysIn(slots), "key")} in slots where the target has "
                        + $"{held.KeysIn(slots)}. "
                        + $"The target is unchanged. {Advice}");
            }
        }
    }

    /// <summary>
    /// Whether the copy's live source is sharded and still has enough keys in the given slots. A snapshot cannot show that, because it lacks the keys of slots
    /// that moved to its shard after it was taken.
    /// </summary>
    private async Task<bool> HasImportedAsync(SlotSet slots, long heldKeys, CancellationToken stop) =>
        (await source.Finder.FindAsync(stop)).IsSharded
        && (await source.DigestAsync(slots.Placement, expiredAtMs: 0, stop)).KeysIn(slots) * ShrinkFactorMax >= heldKeys;

    /// <summary>
    /// Finds the restore point's shards whose replication history does not continue from the data on the target, and returns each with the affected hash slots.
    /// Slots that have only moved between shards are left out.
    /// </summary>
    private async Task<List<ShardRestorePosition>> FindNewHistoriesAsync(RestorePoint point, CancellationToken stop)
    {
        if (standby.Applied is not { } applied)
        {
            return [.. point.Shards];
        }

        var (strangers, ended) = (new List<ShardRestorePosition>(), SlotSet.All);
        foreach (var shard in point.Shards)
        {
            if (await LogReplayPlan.FindAsync(archive, applied, shard, stop) is { } path)
            {
                ended = ended.Except(path.Start.Slots);
            }
            else
            {
                strangers.Add(shard);
            }
        }

        return [.. strangers.Select(shard => shard with { Slots = shard.Slots.Intersect(ended) }).Where(shard => !shard.Slots.IsEmpty)];
    }

    private async Task ReadBaseAsync(string chainId, SlotDigests digests, CancellationToken stop)
    {
        using var sink = new SnapshotDigestSink(digests, SlotSet.All, expiredAtMs: 0);
        var reader = new RdbReader(sink, SnapshotDigestSink.Limits);
        try
        {
            await foreach (var piece in archive.ReadBaseAsync(chainId, stop))
            {
                await loop.OffloadAsync(() => reader.Feed(piece.Span));
            }
        }
        catch (RdbFormatException e)
        {
            throw new BackupException(
                e.IsUnsupported ? BackupFailureKind.Other : BackupFailureKind.Damaged, $"{archive.NameOfBase(chainId)} cannot be loaded: {e.Problem}");
        }
    }
}
