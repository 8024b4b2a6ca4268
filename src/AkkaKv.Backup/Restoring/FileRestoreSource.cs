using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;
using AkkaKv.Commands.Search;
using AkkaKv.Persistence.Aof;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Restoring;

/// <summary>Restores from local files, such as one dump from each master of a cluster, or the directories that its nodes have kept at a flush.</summary>
/// <remarks>
/// Such files do not say which hash slots their server owned, so every key is restored. A slot migration can leave part of a slot's keys in another shard's
/// file. So the file with the most keys of a slot is written last, and its values win.
/// </remarks>
internal sealed class FileRestoreSource(JobEventLoop loop, IReadOnlyList<string> paths, RestoreOptions options, JobProgress progress)
    : IRestoreSource, IDisposable
{
    /// <summary>How far apart the shards may see one flush. It is short: --slots overcomes a wrong refusal, but nobody notices a mixture.</summary>
    private const long FlushSpreadMaxMs = 1_000;

    private readonly List<IShardData> _files = [];
    private readonly List<(int File, SlotSet Slots)> _passes = [];

    public IReadOnlyList<string> Users => [];

    public async Task<(RestoreReport Report, FunctionLibrarySet Libraries, IndexDefinitionSet Indexes)> StageAsync(StagedKeys keys, CancellationToken stop)
    {
        var bytes = 0L;
        foreach (var path in paths)
        {
            IShardData file = await SourceFile.AccessAsync(loop, path, () => new FlushedAofDirectory(loop.Machine.Disk, path).Exists)
                ? new FlushedShardData(loop, path, keys.Options, options, progress)
                : new RdbShardData(loop, path, options, progress);
            _files.Add(file);
            await file.OpenAsync(stop);
            RequireOneFlush();
            bytes += file.Bytes;
        }

        using var history = new SpooledHistory(loop, keys.Options);
        var counts = paths.Select(_ => new long[KeySlot.Count]).ToArray();
        progress.Begin("verifying", bytes);
        for (var file = 0; file < paths.Count && paths.Count > 1; file++)
        {
            await _files[file].ReplayAsync(history, SlotSet.All, counts[file], stop);
        }

        var shared = PlanPasses(counts);
        var passes = _passes.FindAll(pass => !pass.Slots.IsEmpty);
        var (libraries, indexes) = (FunctionLibrarySet.Empty, IndexDefinitionSet.Empty);
        var hasKeys = Array.ConvertAll(counts, slots => slots.Any(count => count > 0));
        progress.Begin("verifying", passes.Sum(pass => _files[pass.File].Bytes));
        foreach (var (file, slots) in passes)
        {
            var state = await _files[file].ReplayAsync(history, slots, keysBySlot: null, stop);
            libraries = state.Libraries.Union(libraries);

            // A file without keys may come from a shard without slots, which still lists indexes that have since been dropped.
            if (hasKeys[file] || !hasKeys.Contains(true))
            {
                indexes = state.Indexes.Union(indexes);
            }
        }

        keys.Indexes = indexes;
        await history.FoldAsync(string.Join(", ", paths), keys, stop);
        var warning = $"Several files have keys of the same slots ({shared.Count} in all). If a key is in two files, the file with more keys of its slot wins, "
            + $"or else the later file. "
            + "If slots were moving when the files were saved, deleted keys may be back.";
        var report = new RestoreReport
        {
            IsOrdered = paths.Count == 1,
            SourceShards = paths.Count,
            Bytes = bytes,
            BaseKeys = history.Counts.Keys - keys.ExpiredKeys,
            Warnings = shared.IsEmpty ? [.. indexes.SkipErrors, .. indexes.Notices] : [warning, .. indexes.SkipErrors, .. indexes.Notices],
        };
        return (report, libraries, indexes);
    }

    public void Dispose() => _files.ForEach(file => file.Dispose());

    /// <summary>Each node decides alone whether a flush replaces what it has kept, so one shard may still have the files of an earlier flush.</summary>
    private void RequireOneFlush()
    {
        if (_files.OfType<FlushedShardData>().OrderBy(file => file.FlushedAtMs).ToList() is [var oldest, .., var newest]
            && newest.FlushedAtMs - oldest.FlushedAtMs is > FlushSpreadMaxMs and var spreadMs)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{oldest.Path} is from a flush {spreadMs / 1000} s before that of {newest.Path}, "
                + "by their machines' clocks. Restore each that you want by itself, with its shard's --slots");
        }
    }

    /// <summary>
    /// Plans the order in which the files are restored, so that the file with the most keys of a hash slot is written last. Returns the slots that have
    /// keys in several files.
    /// </summary>
    private SlotSet PlanPasses(long[][] counts)
    {
        var lost = counts.Select(_ => new List<SlotRange>()).ToArray();
        for (var slot = 0; slot < KeySlot.Count; slot++)
        {
            for (int file = 1, winner = 0; file < counts.Length; file++)
            {
                (winner, var loser) = counts[file][slot] >= counts[winner][slot] ? (file, winner) : (winner, file);
                if (counts[loser][slot] > 0)
                {
                    lost[loser].Add(new SlotRange(slot, slot));
                }
            }
        }

        _passes.AddRange(lost.Select((ranges, file) => (file, new SlotSet(ranges))));
        _passes.AddRange(lost.Select((ranges, file) => (file, SlotSet.All.Except(new SlotSet(ranges)))));
        return new SlotSet(lost.SelectMany(ranges => ranges));
    }
}
