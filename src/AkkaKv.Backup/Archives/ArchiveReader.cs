using System.Buffers;
using System.Runtime.CompilerServices;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives;

/// <summary>Reads the backups that an archive had when it was opened. A continuous backup may keep writing meanwhile.</summary>
internal sealed class ArchiveReader(ArchiveFiles files, IReadOnlyList<BackupFolder> backups) : IArchiveReader
{
    private const int CachedEventLists = 256;

    private readonly ManifestPageReader _pages = new(files);
    private readonly Dictionary<string, (ManifestPagedList<FlushOrSwapEvent> Stored, List<FlushOrSwapEvent> All)> _events = [];

    /// <summary>Opens an archive. A location that holds no archive is read as an archive without restore points.</summary>
    public static async Task<ArchiveReader> OpenAsync(JobEventLoop loop, IArchiveStore store, CancellationToken stop)
    {
        var files = new ArchiveFiles(loop, store);
        var backups = await BackupFolder.LoadAllAsync(files, stop);
        foreach (var backup in backups.Where(backup => backup.Damage is not null))
        {
            loop.Log.Warning("{0}", backup.Damage!.Message);
        }

        return new ArchiveReader(files, backups);
    }

    public Task<ArchiveListing> ListAsync(CancellationToken stop) => ArchiveListing.ReadAsync(files, backups, stop);

    public async Task<(RestorePoint? Before, RestorePoint? After)> FindPointsAsync(long timeMs, CancellationToken stop)
    {
        RestorePoint? before = null, after = null;

        // Search the one-off backups first. One taken at exactly the requested time is preferred, because it does not depend on the continuous backup's files.
        foreach (var backup in backups.OrderBy(backup => backup.IsContinuous))
        {
            var last = await backup.ReadAsync(manifest => _pages.FindLastAsync(backup.Index, ManifestListTypes.Points, manifest.Points, timeMs, stop), stop);
            if (last?.TimeMs == timeMs)
            {
                return (last, last);
            }

            var first = await backup.ReadAsync(
                manifest => _pages.FindFirstAsync(backup.Index, ManifestListTypes.Points, manifest.Points, timeMs, long.MaxValue, stop), stop);
            before = before is null || last?.TimeMs > before.TimeMs ? last : before;
            after = after is null || first?.TimeMs < after.TimeMs ? first : after;
        }

        if (backups.FirstOrDefault(backup => MayHideBetterPoint(backup, timeMs, before)) is { Damage: { } damage })
        {
            var advice = before is null ? "" : $" To restore the last intact point before it, use --at {UnixTime.Format(before.TimeMs)}.";
            throw new BackupException(BackupFailureKind.Damaged, damage.Message + advice);
        }

        return (before, after);
    }

    public Task<BackupChain> FindChainAsync(string chainId, CancellationToken stop) => ReadChainAsync(chainId, stop, async chain =>
    {
        if (!_events.TryGetValue(chainId, out var events) || events.Stored != chain.Events)
        {
            events = (chain.Events, await _pages.ReadAllAsync(ArchivePathNames.FolderOf(chainId), ManifestListTypes.Events, chain.Events, stop));
            if (_events.Count >= CachedEventLists)
            {
                _events.Clear();
            }

            _events[chainId] = events;
        }

        return new BackupChain(chain.Id, chain.Shard, chain.BaseOffset, chain.Base.Bytes, chain.End, chain.Replaces,
            events.All)
        { FirstPointMs = chain.FirstPointMs };
    });

    public string NameOfBase(string chainId) => files.PathOf($"{ArchivePathNames.FolderOf(chainId)}/{ArchivePathNames.Base}");

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, [EnumeratorCancellation] CancellationToken stop)
    {
        var chain = await ReadChainAsync(chainId, stop, Task.FromResult);
        await using var pieces = files.StreamAsync(ArchivePathNames.FolderOf(chainId), chain.Base, stop).GetAsyncEnumerator(stop);
        while (await MoveNextAsync())
        {
            yield return pieces.Current;
        }

        Task<bool> MoveNextAsync()
        {
            // If reading the snapshot fails, check the newest manifest. If retention has removed the snapshot, report it as expired; otherwise rethrow the
            // error.
            var step = pieces.MoveNextAsync().AsTask();
            return ReadChainAsync(chainId, stop, _ => step);
        }
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(
        string chainId, long fromOffset, long toOffset, [EnumeratorCancellation] CancellationToken stop)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var ahead = new Queue<Task<ArraySegment<byte>>>();
        try
        {
            for (var requested = fromOffset; fromOffset < toOffset;)
            {
                while (requested < toOffset && ahead.Count < ArchiveFiles.Parallelism && requested - fromOffset < 2 * LogSegment.BytesMax)
                {
                    var end = Math.Min(toOffset, (await ReadChainAsync(chainId, stop, chain => FindSegmentAsync(chain, requested, stop))).End());
                    ahead.Enqueue(ReadSegmentAsync(chainId, requested, end, reading.Token));
                    requested = end;
                }

                var bytes = await ahead.Dequeue();
                yield return bytes;
                fromOffset += bytes.Count;
                ArrayPool<byte>.Shared.Return(bytes.Array!);
            }
        }
        finally
        {
            reading.Cancel();
            await ConcurrentStoreCalls.SettleAsync(Task.WhenAll(ahead));
        }
    }

    /// <summary>
    /// Reads part of an archived log segment into a pooled array. It does no harm if a continuous backup has replaced the segment meanwhile, because the new
    /// segment starts with the same bytes.
    /// </summary>
    public Task<ArraySegment<byte>> ReadSegmentAsync(string chainId, long fromOffset, long toOffset, CancellationToken stop) =>
        ReadChainAsync(chainId, stop, async chain =>
    {
        var (folder, segment) = (ArchivePathNames.FolderOf(chainId), await FindSegmentAsync(chain, fromOffset, stop));
        if (segment.End() < toOffset)
        {
            throw files.Damaged($"{folder}/{segment.File.Name}", $"it ends before offset {toOffset}");
        }

        return (await files.ReadAsync(folder, segment.File, stop)).Slice((int)(fromOffset - segment.Offset), (int)(toOffset - fromOffset));
    });

    /// <summary>
    /// Whether a damaged backup may hide a restore point closer to the requested time than the best one found. If a one-off backup's manifest is lost, only its
    /// start time is known. If a continuous backup's manifest is lost, its fallback manifest lacks the newest restore points.
    /// </summary>
    private static bool MayHideBetterPoint(BackupFolder backup, long timeMs, RestorePoint? before) =>
        backup.Damage is not null && (ArchivePathNames.StartOf(backup.Name) is { } startMs
            ? before is null || (startMs <= timeMs && before.TimeMs <= startMs)
            : backup.Manifest.NewestPoint() is not { } known || known.TimeMs < timeMs);

    private async Task<LogSegment> FindSegmentAsync(ManifestChainEntry chain, long offset, CancellationToken stop) =>
        await _pages.FindFirstAsync(ArchivePathNames.FolderOf(chain.Id), ManifestListTypes.Segments, chain.Log, offset, offset, stop)
        ?? throw files.Damaged(ArchivePathNames.FolderOf(chain.Id), $"its log lacks offset {offset}");

    private async Task<T> ReadChainAsync<T>(string chainId, CancellationToken stop, Func<ManifestChainEntry, Task<T>> read)
    {
        var name = ArchivePathNames.BackupOf(chainId);
        var backup = backups.FirstOrDefault(backup => backup.Name == name) ?? throw Expired();
        return await backup.ReadAsync(async manifest => await read(await backup.FindChainAsync(_pages, manifest, chainId, stop) ?? throw Expired()), stop);

        BackupException Expired() =>
            new(BackupFailureKind.Damaged,
                $"{files.PathOf(ArchivePathNames.FolderOf(chainId))} is no longer in the archive. If its retention period has just ended, "
                    + $"choose a later time.");
    }
}
