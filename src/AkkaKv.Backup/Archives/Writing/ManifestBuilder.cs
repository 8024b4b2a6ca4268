using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>
/// Builds a backup's next manifest. It writes the new log segments, moves older manifest entries to separate files, and records which files are no longer
/// needed.
/// </summary>
/// <remarks>A segment below 32 KB is replaced by one that also has the next commands. While nothing changes, about one point a second is kept.</remarks>
internal sealed class ManifestBuilder(BackupFolder backup, ManifestPageWriter pages, CancellationToken stop)
{
    /// <summary>
    /// An archived log segment smaller than this many bytes is rewritten together with the following commands. Otherwise a shard with few writes would produce
    /// one file per command.
    /// </summary>
    private const int SmallSegmentBytes = 32 * 1024;

    /// <summary>While no data changes, the manifest keeps only about one restore point per this many milliseconds.</summary>
    private const long IdleStepMs = 1_000;

    private readonly Dictionary<string, PooledBytes> _smallSegments = [];
    private UnusedArchiveFiles _unused = new();

    public UnusedArchiveFiles TakeUnused()
    {
        var unused = _unused;
        _unused = new UnusedArchiveFiles();
        return unused;
    }

    public async Task<Manifest> AddAsync(Manifest manifest, PendingArchiveAdditions batch)
    {
        var chains = await Task.WhenAll(manifest.Chains.Concat(batch.NewChains).Select(chain => ChangeAsync(chain, batch.ChangeOf(chain.Id))));
        var byEnd = chains.ToLookup(chain => batch.ChangeOf(chain.Id).HasEnded);
        var (points, periods) = (manifest.Points.Items.ToList(), manifest.Periods.Items.ToList());
        foreach (var point in batch.Points)
        {
            if (points is [.., var first, var middle] && point.TimeMs - first.TimeMs <= IdleStepMs && HaveSameState(first, middle)
                && HaveSameState(middle, point))
            {
                points[^1] = point;
            }
            else
            {
                points.Add(point);
            }

            if (backup.IsContinuous && periods is [.., var last] && point.TimeMs - last.ToMs <= RestorableTimeRange.GapMaxMs)
            {
                periods[^1] = new RestorableTimeRange(last.FromMs, point.TimeMs, point.Shards.Count);
            }
            else
            {
                periods.Add(new RestorableTimeRange(point.TimeMs, point.TimeMs, point.Shards.Count));
            }
        }

        return manifest with
        {
            Points = await pages.BuildAsync(backup.Index, ManifestListTypes.Points, manifest.Points.Pages, [.. points]),
            Periods = await pages.BuildAsync(backup.Index, ManifestListTypes.Periods, manifest.Periods.Pages, [.. periods]),
            SuspectedClockError = batch.SuspectedClockError,
            Chains = [.. byEnd[false]],
            EndedChains = await pages.BuildAsync(
                backup.Index, ManifestListTypes.Chains, manifest.EndedChains.Pages, [.. manifest.EndedChains.Items, .. byEnd[true]]),
        };
    }

    /// <summary>Moves misdated points and flushes to their true times, as far as that keeps them after the others. None is removed.</summary>
    public async Task<Manifest> CorrectAsync(Manifest manifest, ClockError error)
    {
        var (fromMs, index) = (error.AfterMs + 1, backup.Index);
        var first = await pages.Reader.FindFirstAsync(index, ManifestListTypes.Points, manifest.Points, fromMs, long.MaxValue, stop);
        var aheadMs = Math.Min(error.AheadMs, (first?.TimeMs ?? long.MaxValue) - fromMs);
        return manifest with
        {
            Points = await pages.MapAsync(index, ManifestListTypes.Points, manifest.Points, it => new(it with { TimeMs = Move(it.TimeMs) }), fromMs, _unused),
            Periods = await pages.MapAsync(
                index, ManifestListTypes.Periods, manifest.Periods, it => new(it with { FromMs = Move(it.FromMs), ToMs = Move(it.ToMs) }), fromMs, _unused),
            Chains = await Task.WhenAll(manifest.Chains.Select(chain => MoveChainAsync(chain).AsTask())),
            EndedChains = await pages.MapAsync(index, ManifestListTypes.Chains, manifest.EndedChains, MoveChainAsync, long.MinValue, _unused),
        };

        long Move(long timeMs) => timeMs < fromMs ? timeMs : Math.Max(fromMs, timeMs - aheadMs);

        async ValueTask<ManifestChainEntry> MoveChainAsync(ManifestChainEntry chain) => chain with
        {
            FirstPointMs = chain.FirstPointMs is { } firstMs ? Move(firstMs) : null,
            LastPointMs = chain.LastPointMs is { } lastMs ? Move(lastMs) : null,
            Events = await pages.MapAsync(
                ArchivePathNames.FolderOf(chain.Id), ManifestListTypes.Events, chain.Events, it => new(it with { TimeMs = Move(it.TimeMs) }), 0, _unused),
        };
    }

    /// <summary>
    /// Drops the snapshots, logs and restore points that are not needed to restore <paramref name="keepFromMs"/> or later. Restoring that time itself needs the
    /// last restore point before it.
    /// </summary>
    public async Task<Manifest> PruneAsync(Manifest manifest, long keepFromMs)
    {
        if (await pages.Reader.FindLastAsync(backup.Index, ManifestListTypes.Points, manifest.Points, keepFromMs, stop) is not { TimeMs: var oldestMs })
        {
            return manifest;
        }

        // The obsolete files are collected in a separate list, so that none is deleted if a damaged manifest file aborts the pruning.
        var dropped = new UnusedArchiveFiles();
        manifest = manifest with
        {
            EndedChains = await pages.DropAsync(backup.Index, ManifestListTypes.Chains, manifest.EndedChains, DropChain, long.MinValue, dropped),
            Points = await pages.DropAsync(backup.Index, ManifestListTypes.Points, manifest.Points, point => point.TimeMs < oldestMs, oldestMs, dropped),
            Periods = await pages.DropAsync(backup.Index, ManifestListTypes.Periods, manifest.Periods, period => period.ToMs < oldestMs, oldestMs, dropped),
        };
        _unused.Files.AddRange(dropped.Files);
        _unused.Folders.AddRange(dropped.Folders);
        return manifest;

        bool DropChain(ManifestChainEntry chain)
        {
            if (chain.LastPointMs >= oldestMs)
            {
                return false;
            }

            dropped.Folders.Add(ArchivePathNames.FolderOf(chain.Id));
            return true;
        }
    }

    private static bool HaveSameState(RestorePoint a, RestorePoint b) =>
        a.IsOrdered == b.IsOrdered && a.Shards.SequenceEqual(b.Shards) && a.Users.SequenceEqual(b.Users) && a.Settings.SequenceEqual(b.Settings);

    private async Task<ManifestChainEntry> ChangeAsync(ManifestChainEntry chain, BackupChainUpdate change)
    {
        var folder = ArchivePathNames.FolderOf(chain.Id);
        chain = chain with
        {
            Log = change.Segments.Count == 0 ? chain.Log : await ExtendLogAsync(folder, chain, change.Segments),
            Events = change.Events.Count == 0
                ? chain.Events
                : await pages.BuildAsync(folder, ManifestListTypes.Events, chain.Events.Pages, [.. chain.Events.Items, .. change.Events]),
            End = change.End ?? chain.End,
            Replaces = change.Replaces ?? chain.Replaces,
            FirstPointMs = chain.FirstPointMs ?? change.FirstPointMs,
            LastPointMs = change.LastPointMs ?? chain.LastPointMs,
        };
        if (!change.HasEnded)
        {
            return chain;
        }

        _smallSegments.Remove(chain.Id);
        return chain with
        {
            Log = await pages.CloseAsync(folder, ManifestListTypes.Segments, chain.Log),
            Events = await pages.CloseAsync(folder, ManifestListTypes.Events, chain.Events),
        };
    }

    private async Task<ManifestPagedList<LogSegment>> ExtendLogAsync(string folder, ManifestChainEntry chain, List<PooledBytes> buffers)
    {
        var (segments, offset) = (chain.Log.Items.ToList(), chain.End.Offset);
        if (_smallSegments.Remove(chain.Id, out var small) && buffers[0].Length < SmallSegmentBytes)
        {
            offset = segments[^1].Offset;
            _unused.Files.Add($"{folder}/{segments[^1].File.Name}");
            segments.RemoveAt(segments.Count - 1);
            small.Append(buffers[0].Memory.Span);
            buffers[0].Release();
            buffers[0] = small;
        }

        foreach (var file in await ConcurrentStoreCalls.MapAsync(buffers, buffer => pages.WriteFileAsync(folder, ".resp", buffer.Memory)))
        {
            segments.Add(new LogSegment(offset, file));
            offset += file.Bytes;
        }

        foreach (var buffer in buffers)
        {
            if (backup.IsContinuous && buffer == buffers[^1] && buffer.Length < SmallSegmentBytes)
            {
                _smallSegments[chain.Id] = buffer;
            }
            else
            {
                buffer.Release();
            }
        }

        return await pages.BuildAsync(folder, ManifestListTypes.Segments, chain.Log.Pages, [.. segments]);
    }
}
