using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;
using AkkaKv.Commands.Search;

namespace AkkaKv.Backup.Restoring;

/// <summary>Supplies the data for a restore from one restore point in a backup archive.</summary>
internal sealed class ArchiveRestoreSource(JobEventLoop loop, IArchiveReader archive, RestorePoint point, RestoreOptions options, JobProgress progress)
    : IRestoreSource
{
    public IReadOnlyList<string> Users => point.Users;

    public IReadOnlyList<string> Settings => point.Settings;

    /// <summary>Whether verification has found that the source cluster was itself being restored when this restore point was taken.</summary>
    public bool IsHalfRestored { get; private set; }

    public async Task<(RestoreReport Report, FunctionLibrarySet Libraries, IndexDefinitionSet Indexes)> StageAsync(StagedKeys keys, CancellationToken stop)
    {
        var wanted = keys.Options.Slots.Cover(point.Placement);
        var (bytes, missing, shards) = (0L, wanted, new HashSet<string>());
        var needed = point.Shards.Where(shard => !shard.Slots.Intersect(wanted).IsEmpty).ToList();
        foreach (var shard in needed)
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

        if (!point.IsOrdered && needed.Count > 1)
        {
            warnings.Add(
                "The shards end at slightly different moments. A write from after the restored time may be restored without an earlier write to "
                    + "another shard.");
        }

        progress.Begin("verifying", bytes);
        var (libraries, indexes, baseKeys, logWrites) = (FunctionLibrarySet.Empty, IndexDefinitionSet.Empty, 0L, 0L);
        foreach (var shard in needed)
        {
            // All of the shard's slots are replayed, because a wanted key may derive from any other.
            using var history = new SpooledHistory(loop, keys.Options);
            var selection = new ReplayKeySelection(shard.Slots, options.Match) { KeepsNames = true };
            var state = await new ShardReplay(loop, archive, history, progress).RunAsync(shard, selection, stop);
            keys.Indexes = state.Indexes;
            await history.FoldAsync(ShardReplay.NameOfLog(archive, shard.ChainId), keys, stop);
            (libraries, indexes) = (libraries.Union(state.Libraries), indexes.Union(state.Indexes));
            (baseKeys, logWrites) = (baseKeys + history.Counts.Keys, logWrites + history.Counts.Writes);
            IsHalfRestored |= history.RestoreMarks.Count > 0;
        }

        if (IsHalfRestored && options.AtMs is null)
        {
            throw new BackupException(BackupFailureKind.Damaged,
                "At the archive's newest point the source was in the middle of a restore, so keys may be missing. Choose a time with --at");
        }

        if (IsHalfRestored)
        {
            warnings.Add("The source was itself in the middle of a restore at that time, so keys may be missing.");
        }

        var report = new RestoreReport
        {
            TimeMs = point.TimeMs,
            IsOrdered = point.IsOrdered,
            SourceShards = shards.Count,
            Bytes = bytes,
            BaseKeys = baseKeys,
            LogWrites = logWrites,
            Warnings = [.. warnings, .. indexes.SkipErrors, .. indexes.Notices],
        };
        return (report, libraries, indexes);
    }
}
