using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;

namespace AkkaKv.Backup.Restoring;

/// <summary>Supplies the data for a restore from one restore point in a backup archive.</summary>
internal sealed class ArchiveRestoreSource(
    JobEventLoop loop, IArchiveReader archive, RestorePoint point, RestorePointReplayer replayer, bool acceptsHalfRestored,
    JobProgress progress) : IRestoreSource
{
    public IReadOnlyList<string> Users => point.Users;

    /// <summary>Whether verification has found that the source cluster was itself being restored when this restore point was taken.</summary>
    public bool IsHalfRestored { get; private set; }

    public async Task<RestoreReport> CheckAsync(int databases, CancellationToken stop)
    {
        var (bytes, missing, shards) = (0L, SlotSet.All, new HashSet<string>());
        foreach (var shard in point.Shards)
        {
            var chain = await archive.FindChainAsync(shard.ChainId, stop);
            bytes += chain.BaseBytes + shard.Offset - chain.BaseOffset;
            missing = missing.Except(shard.Slots);
            shards.Add(chain.Shard);
        }

        var warnings = new List<string>();
        if (!missing.IsEmpty)
        {
            warnings.Add($"No shard served the slots {missing} at that time. They stay empty.");
        }

        if (!point.IsOrdered)
        {
            warnings.Add(
                "The shards end at slightly different moments. A write from after the restored time may be restored without an earlier write to "
                    + "another shard.");
        }

        progress.Begin("verifying", bytes);
        using var check = new DryRunReplayTarget(loop, databases);
        var (libraries, indexes) = await replayer.CheckAsync(point, check, stop);
        IsHalfRestored = check.RestoreMarks.Count > 0;
        if (IsHalfRestored && !acceptsHalfRestored)
        {
            throw new BackupException(BackupFailureKind.Damaged,
                "At the archive's newest point the source was in the middle of a restore, so keys may be missing. Choose a time with --at");
        }

        if (IsHalfRestored)
        {
            warnings.Add("The source was itself in the middle of a restore at that time, so keys may be missing.");
        }

        return new RestoreReport
        {
            TimeMs = point.TimeMs,
            IsOrdered = point.IsOrdered,
            SourceShards = shards.Count,
            Bytes = bytes,
            BaseKeys = check.Counts.Keys,
            LogWrites = check.Counts.Writes,
            Libraries = libraries.Count,
            Indexes = indexes.Count,
            Warnings = [.. warnings, .. indexes.SkipErrors],
        };
    }

    public Task WriteAsync(SlotSet slots, CancellationToken stop) => replayer.FillAsync(point, slots, stop);
}
