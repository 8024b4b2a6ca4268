using System.Buffers;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Stores;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Archives;

/// <summary>The result of reading a whole archive.</summary>
/// <param name="Files">The number of intact base snapshots and log segments.</param>
/// <param name="Bytes">The total size of the intact base snapshots and log segments.</param>
/// <param name="Points">The number of restore points; 0 if there is no backup.</param>
/// <param name="Problems">A sentence for each damaged or missing file, with its name.</param>
/// <param name="Leftovers">Files and folders that no backup needs, from runs that were interrupted or are still busy. They do no harm.</param>
internal sealed record VerifyReport(long Files, long Bytes, long Points, IReadOnlyList<string> Problems, IReadOnlyList<string> Leftovers)
{
    public bool IsIntact => Problems.Count == 0;
}

/// <summary>Reads every file of an archive, and goes on after a problem.</summary>
internal sealed class ArchiveVerifier
{
    private const int IndexAttempts = 5;

    private readonly ArchiveFiles _files;
    private readonly ManifestPageReader _pages;
    private readonly JobProgress _progress;
    private readonly CancellationToken _stop;
    private readonly List<string> _problems = [];
    private readonly List<string> _leftovers = [];
    private long _fileCount;
    private long _bytes;
    private long _points;

    private ArchiveVerifier(ArchiveFiles files, JobProgress progress, CancellationToken stop) =>
        (_files, _pages, _progress, _stop) = (files, new ManifestPageReader(files, Report), progress, stop);

    public static Task<VerifyReport> RunAsync(JobEventLoop loop, IArchiveStore store, JobProgress progress, CancellationToken stop) =>
        new ArchiveVerifier(new ArchiveFiles(loop, store), progress, stop).RunAsync();

    private async Task<VerifyReport> RunAsync()
    {
        _progress.Begin("verifying");
        var chains = new List<(BackupFolder Backup, ManifestChainEntry Chain)>();
        foreach (var backup in await BackupFolder.LoadAllAsync(_files, _stop))
        {
            if (backup.Damage is { } damage)
            {
                Report(damage);
            }

            await TryAsync(() => CheckFallbackManifestAsync(backup));
            chains.AddRange((await CheckIndexAsync(backup)).Select(chain => (backup, chain)));
            if (backup.IsUnfinished)
            {
                _leftovers.Add(backup.Name);
            }
            else if (backup.Damage is null)
            {
                await ConcurrentStoreCalls.SettleAsync(FindLeftoversAsync(backup));
            }
        }

        _progress.TotalBytes = chains.Sum(found => found.Chain.CountBytes());
        foreach (var (backup, chain) in chains)
        {
            var known = _problems.Count;
            await TryAsync(() => CheckBaseAsync(chain));
            await CheckLogAsync(new ArchiveReader(_files, [backup]), chain);
            await _pages.ReadAllAsync(ArchivePathNames.FolderOf(chain.Id), ManifestListTypes.Events, chain.Events, _stop);
            if (_problems.Count > known)
            {
                await TryAsync(() => ForgetIfExpiredAsync(backup, chain, known));
            }
        }

        return new VerifyReport(_fileCount, _bytes, _points, [.. _problems.Distinct()], _leftovers.ConvertAll(_files.PathOf));
    }

    private async Task CheckFallbackManifestAsync(BackupFolder backup)
    {
        // Report a missing fallback copy of the manifest only if the manifest has not changed meanwhile, because a running continuous backup keeps replacing
        // that copy.
        var manifest = backup.Manifest;
        if (await backup.ReadFallbackManifestAsync(_stop) is null && backup.IsContinuous && manifest.NewestPoint() is not null
            && !await backup.HasChangedAsync(manifest, _stop)
            && backup.FindNewest(ArchivePathNames.FallbackManifestPrefix) is null)
        {
            throw _files.Missing($"{ArchivePathNames.Root(backup.Name, ArchivePathNames.FallbackManifestPrefix, manifest.Sequence)} or an earlier spare");
        }
    }

    private async Task FindLeftoversAsync(BackupFolder backup)
    {
        var found = await UnusedArchiveFiles.FindAsync(_files, backup.Name, backup.Manifest, int.MaxValue, _stop);
        var spare = backup.FindNewest(ArchivePathNames.FallbackManifestPrefix);
        _leftovers.AddRange(
            [.. UnusedArchiveFiles.ListObsolete(backup.Name, backup.Entries, backup.Manifest.Sequence, spare), .. found.Files, .. found.Folders]);
    }

    private async Task<List<ManifestChainEntry>> CheckIndexAsync(BackupFolder backup)
    {
        var known = _problems.Count;
        for (var attempt = 1; ; attempt++)
        {
            var manifest = backup.Manifest;
            var chains = await _pages.ReadChainsAsync(backup.Name, manifest, _stop);
            var points = await CheckPointsAsync(backup, manifest, chains, hasAllChains: _problems.Count == known);
            await _pages.ReadAllAsync(backup.Index, ManifestListTypes.Periods, manifest.Periods, _stop);
            if (_problems.Count == known || attempt == IndexAttempts || !await backup.HasChangedAsync(manifest, _stop))
            {
                _points += points;
                return chains;
            }

            // The manifest changed during verification, so discard the problems found and try again. A running continuous backup may have deleted the files
            // that hold the manifest's older entries.
            _problems.RemoveRange(known, _problems.Count - known);
        }
    }

    private async Task<long> CheckPointsAsync(BackupFolder backup, Manifest manifest, List<ManifestChainEntry> chains, bool hasAllChains)
    {
        var byId = chains.DistinctBy(chain => chain.Id).ToDictionary(chain => chain.Id);
        var (count, lastMs, reported) = (0L, -1L, new HashSet<string>());
        await foreach (var point in _pages.WalkAsync(backup.Index, ManifestListTypes.Points, manifest.Points, _stop))
        {
            if (point.TimeMs <= lastMs)
            {
                ReportOnce("its points are out of order");
            }

            foreach (var shard in point.Shards)
            {
                if (byId.TryGetValue(shard.ChainId, out var chain) ? shard.Offset < chain.BaseOffset || shard.Offset > chain.End.Offset : hasAllChains)
                {
                    ReportOnce($"a point needs data that {ArchivePathNames.FolderOf(shard.ChainId)} does not have");
                }
            }

            (count, lastMs) = (count + 1, point.TimeMs);
        }

        return count;

        void ReportOnce(string problem)
        {
            if (reported.Add(problem))
            {
                Report(_files.Damaged(ArchivePathNames.Root(backup.Name, ArchivePathNames.ManifestPrefix, manifest.Sequence), problem));
            }
        }
    }

    private async Task CheckBaseAsync(ManifestChainEntry chain)
    {
        var folder = ArchivePathNames.FolderOf(chain.Id);
        using var rdb = new SnapshotReadabilityVerifier(_files.Loop);
        try
        {
            await foreach (var piece in _files.StreamAsync(folder, chain.Base, _stop))
            {
                await _files.Loop.OffloadAsync(() => rdb.Feed(piece.Span));
                _progress.DoneBytes += piece.Length;
            }

            rdb.Complete();
            Count(chain.Base);
        }
        catch (RdbFormatException e)
        {
            throw new BackupException(BackupFailureKind.Damaged, $"{_files.PathOf($"{folder}/{chain.Base.Name}")} cannot be loaded: {e.Message.TrimEnd('.')}.");
        }
    }

    private async Task CheckLogAsync(ArchiveReader reader, ManifestChainEntry chain)
    {
        var (folder, known, offset) = (ArchivePathNames.FolderOf(chain.Id), _problems.Count, chain.BaseOffset);
        var commands = new ReplicationCommandAssembler();
        var ahead = new Queue<(LogSegment Segment, Task<ArraySegment<byte>> Bytes)>();
        await foreach (var segment in _pages.WalkAsync(folder, ManifestListTypes.Segments, chain.Log, _stop))
        {
            Require(segment.Offset == offset, $"{folder}/{segment.File.Name}", $"it does not continue the log at offset {offset}");
            offset = segment.End();
            ahead.Enqueue((segment, reader.ReadSegmentAsync(chain.Id, segment.Offset, offset, _stop)));
            if (ahead.Count == ArchiveFiles.Parallelism)
            {
                await TryAsync(CheckNextAsync);
            }
        }

        while (ahead.Count > 0)
        {
            await TryAsync(CheckNextAsync);
        }

        Require(offset == chain.End.Offset, folder, $"its log ends at offset {offset} instead of {chain.End.Offset}");

        async Task CheckNextAsync()
        {
            var (segment, reading) = ahead.Dequeue();
            _progress.DoneBytes += segment.File.Bytes;
            var bytes = await reading;
            var problem = _problems.Count > known ? null : await _files.Loop.OffloadAsync(() => FindProblem(commands, bytes));
            ArrayPool<byte>.Shared.Return(bytes.Array!);
            if (problem is not null)
            {
                _problems.Add($"{_files.PathOf($"{folder}/{segment.File.Name}")} cannot be restored: {problem}.");
            }

            Require(segment.End() < chain.End.Offset || !commands.IsInsideCommand, $"{folder}/{segment.File.Name}", "it does not consist of whole commands");
            Count(segment.File);
        }

        // Reports a structural error in a backup chain only if it is the chain's first problem. After any problem, the position in the replication stream is
        // unknown, so only checksum errors are meaningful.
        void Require(bool condition, string name, string problem)
        {
            if (!condition && _problems.Count == known)
            {
                Report(_files.Damaged(name, problem));
            }
        }
    }

    private static string? FindProblem(ReplicationCommandAssembler commands, ReadOnlySpan<byte> bytes)
    {
        try
        {
            var batch = commands.Parse(bytes);
            for (var i = 0; i < batch.Count; i++)
            {
                if (!ReplicationCommandClassifier.IsSlotFlush(batch[i]))
                {
                    ReplicationCommandClassifier.RowOf(batch[i]);
                }
            }

            return null;
        }
        catch (Exception e) when (e is InvalidDataException or NotSupportedException)
        {
            return e.Message;
        }
    }

    private async Task ForgetIfExpiredAsync(BackupFolder backup, ManifestChainEntry chain, int firstProblem)
    {
        await backup.HasChangedAsync(backup.Manifest, _stop);
        if (await backup.ReadAsync(manifest => backup.FindChainAsync(new ManifestPageReader(_files), manifest, chain.Id, _stop), _stop) is null)
        {
            _problems.RemoveRange(firstProblem, _problems.Count - firstProblem);
        }
    }

    private async Task TryAsync(Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
        {
            Report(e);
        }
    }

    private void Report(BackupException problem) => _problems.Add(problem.Message);

    private void Count(ArchiveFileEntry file) => (_fileCount, _bytes) = (_fileCount + 1, _bytes + file.Bytes);

    private sealed class SnapshotReadabilityVerifier(JobEventLoop loop) : RdbKeyReader(loop)
    {
        protected override void OnValue(KeyValueEntry entry)
        {
            // The snapshot's value needs no further check, because loading it has already validated it.
        }
    }
}
