using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Search;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Restoring;

/// <summary>Restores from plain RDB files, such as one dump from each master of a cluster.</summary>
/// <remarks>
/// An RDB file does not say which hash slots its server owned, so every key is restored. A slot migration can leave part of a slot's keys in another shard's
/// file. So the file with the most keys of a slot is written last, and its values win.
/// </remarks>
internal sealed class RdbFileSource(JobEventLoop loop, IReadOnlyList<string> paths, IReplayTarget target, RestoreOptions options, JobProgress progress)
    : IRestoreSource, IDisposable
{
    private const int PieceBytes = 1024 * 1024;

    /// <summary>
    /// The RDB files to restore. They are kept open, so that the verified data are restored even if a server replaces a file with a new save in the meantime.
    /// </summary>
    private readonly List<IDiskFile> _files = [];
    private readonly List<(int File, SlotSet Slots)> _passes = [];
    private readonly long _nowMs = loop.Machine.Clock.UtcNow.ToUnixTimeMilliseconds();
    private FunctionLibrarySet _libraries = FunctionLibrarySet.Empty;
    private IndexDefinitionSet _indexes = IndexDefinitionSet.Empty;

    public IReadOnlyList<string> Users => [];

    public async Task<RestoreReport> CheckAsync(int databases, CancellationToken stop)
    {
        var (bytes, keys, expired) = (0L, 0L, 0L);
        foreach (var path in paths)
        {
            var file = await AccessAsync(path, () => loop.Machine.Disk.Open(path, FileMode.Open, FileAccess.Read));
            _files.Add(file);
            bytes += await AccessAsync(path, () => file.Length);
        }

        progress.Begin("verifying", bytes);
        var counts = paths.Select(_ => new long[KeySlot.Count]).ToArray();
        var ofEmptyFiles = IndexDefinitionSet.Empty;
        for (var file = 0; file < paths.Count; file++)
        {
            using var check = new DryRunReplayTarget(loop, databases) { KeysBySlot = paths.Count > 1 ? counts[file] : null };
            using var replay = CreateReplay(check, SlotSet.All);
            var state = await replay.RunAsync(paths[file], ReadAsync(file), progress, stop);
            _libraries = state.Libraries.Union(_libraries);
            if (check.Counts.Keys > 0)
            {
                _indexes = state.Indexes.Union(_indexes);
            }
            else
            {
                ofEmptyFiles = state.Indexes.Union(ofEmptyFiles);
            }

            (keys, expired) = (keys + check.Counts.Keys, expired + replay.ExpiredKeys);
        }

        // Use the index definitions of RDB files without keys only if no file has keys. Such a file may come from a shard without slots, which still lists
        // indexes that have since been dropped.
        if (keys == 0)
        {
            _indexes = ofEmptyFiles;
        }

        var shared = PlanPasses(counts);
        var warning = $"Several files have keys of the same slots ({shared.Count} in all). If a key is in two files, the file with more keys of its slot wins, "
            + $"or else the later file. "
            + "If slots were moving when the files were saved, deleted keys may be back.";
        return new RestoreReport
        {
            IsOrdered = paths.Count == 1,
            SourceShards = paths.Count,
            Bytes = bytes,
            BaseKeys = keys,
            ExpiredKeys = expired,
            Libraries = _libraries.Count,
            Indexes = _indexes.Count,
            Warnings = shared.IsEmpty ? _indexes.SkipErrors : [warning, .. _indexes.SkipErrors],
        };
    }

    public async Task WriteAsync(SlotSet slots, CancellationToken stop)
    {
        var passes = _passes.Select(pass => pass with { Slots = pass.Slots.Intersect(slots) }).Where(pass => !pass.Slots.IsEmpty).ToList();
        progress.TotalBytes = passes.Sum(pass => _files[pass.File].Length);
        foreach (var pass in passes)
        {
            using var replay = CreateReplay(target, pass.Slots);
            await replay.RunAsync(paths[pass.File], ReadAsync(pass.File), progress, stop);
        }

        if (options.Match is not null)
        {
            return;
        }

        await target.BroadcastAsync(_libraries.ToCommand(keepsOthers: !options.Replaces), stop);
        await target.SetIndexesAsync(_indexes, stop);
    }

    public void Dispose() => _files.ForEach(file => file.Dispose());

    /// <summary>
    /// Plans the order in which the RDB files are restored, so that the file with the most keys of a hash slot is written last. Returns the slots that have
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

    private BaseSnapshotReplay CreateReplay(IReplayTarget into, SlotSet slots) =>
        new(loop, new SelectedKeyWriter(into, new ReplayKeySelection(slots, options.Match), new SwapDbMap([]))) { DropsExpiredAtMs = _nowMs };

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(int file)
    {
        var buffer = new byte[PieceBytes];
        var offset = 0L;
        while (await AccessAsync(paths[file], () => _files[file].Read(buffer, offset)) is > 0 and var length)
        {
            offset += length;
            yield return buffer.AsMemory(0, length);
        }
    }

    private async Task<T> AccessAsync<T>(string path, Func<T> access)
    {
        try
        {
            return await loop.OffloadAsync(access);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new BackupException(
                e is UnauthorizedAccessException ? BackupFailureKind.Denied : BackupFailureKind.Damaged, $"Cannot read {path}: {e.Message}");
        }
    }
}
