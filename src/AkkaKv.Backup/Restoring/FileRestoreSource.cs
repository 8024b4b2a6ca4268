using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;
using AkkaKv.Commands.Search;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Restoring;

/// <summary>Restores from local files, such as one dump from each master of a cluster, or the directories of its nodes.</summary>
/// <remarks>
/// A slot migration can leave part of a slot's keys in another shard's file. So the file with the most keys of a slot is written last, and its values win.
/// </remarks>
internal sealed class FileRestoreSource(JobEventLoop loop, IReadOnlyList<IShardData> files, JobProgress progress) : IRestoreSource, IDisposable
{
    private readonly List<(int File, SlotSet Slots)> _passes = [];

    public IReadOnlyList<string> Users { get; init; } = [];

    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Whether each file gives only its own shard's keys. Placement rules can still put keys that hash alike into several.</summary>
    public bool AreOwnersKnown { get; init; }

    public async Task<(RestoreReport Report, FunctionLibrarySet Libraries, IndexDefinitionSet Indexes)> StageAsync(StagedKeys keys, CancellationToken stop)
    {
        foreach (var file in files)
        {
            await file.OpenAsync(keys.Options, stop);
        }

        var bytes = files.Sum(file => file.Bytes);
        using var history = new SpooledHistory(loop, keys.Options);
        var counts = files.Select(_ => new long[KeySlot.Count]).ToArray();
        progress.Begin("verifying", bytes);
        for (var file = 0; file < files.Count && files.Count > 1; file++)
        {
            await files[file].ReplayAsync(history, SlotSet.All, counts[file], stop);
        }

        var shared = PlanPasses(counts);
        var passes = _passes.FindAll(pass => !pass.Slots.IsEmpty);
        var (libraries, indexes) = (FunctionLibrarySet.Empty, IndexDefinitionSet.Empty);
        var hasKeys = Array.ConvertAll(counts, slots => slots.Any(count => count > 0));
        progress.Begin("verifying", passes.Sum(pass => files[pass.File].Bytes));
        foreach (var (file, slots) in passes)
        {
            var state = await files[file].ReplayAsync(history, slots, keysBySlot: null, stop);
            libraries = state.Libraries.Union(libraries);

            // A file without keys may come from a shard without slots, which still lists indexes that have since been dropped.
            if (hasKeys[file] || !hasKeys.Contains(true))
            {
                indexes = state.Indexes.Union(indexes);
            }
        }

        keys.Indexes = indexes;
        await history.FoldAsync(string.Join(", ", files.Select(file => file.Path)), keys, stop);
        var warning = $"Several files have keys of the same slots ({shared.Count} in all). If a key is in two files, the file with more keys of its slot wins, "
            + $"or else the later file. "
            + "If slots were moving when the files were saved, deleted keys may be back.";
        var report = new RestoreReport
        {
            IsOrdered = files.Count == 1,
            SourceShards = files.Count,
            Bytes = bytes,
            BaseKeys = history.Counts.Keys - keys.ExpiredKeys,
            Warnings = shared.IsEmpty || AreOwnersKnown ? [.. indexes.SkipErrors, .. indexes.Notices] : [warning, .. indexes.SkipErrors, .. indexes.Notices],
        };
        return (report, libraries, indexes);
    }

    public void Dispose()
    {
        foreach (var file in files)
        {
            file.Dispose();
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
