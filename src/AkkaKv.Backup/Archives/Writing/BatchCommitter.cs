using AkkaKv.Backup.Archives.Format;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>
/// Commits batches of backup data to the archive, one at a time: first the data files, then the manifest. Old files are deleted in the background once neither
/// the manifest nor its fallback copy refers to them.
/// </summary>
internal sealed class BatchCommitter(ArchiveFiles files, BackupFolder backup, ManifestPageWriter pages, ArchiveOptions options, CancellationToken stop)
{
    private const long FallbackIntervalMs = 10_000;
    private const long PruneIntervalMinMs = 1_000;
    private const long PruneIntervalMaxMs = 600_000;

    private readonly ManifestBuilder _builder = new(backup, pages, stop);
    private readonly EventLoopConditionVariable _cleaned = new(files.Loop);
    private Manifest _manifest = backup.Manifest;
    private Task _cleaning = Task.CompletedTask;
    private long _fallbackSequence = backup.Manifest.Sequence;
    private long _nextFallbackMs = long.MinValue;
    private long _nextPruneMs = long.MinValue;

    public long? KeepFromMs { get; set; }

    public RestorePoint? LastStored { get; private set; } = backup.Manifest.NewestPoint();

    /// <summary>Deletes the uncommitted files of the continuous backup's earlier runs, which can no longer commit them.</summary>
    public void Sweep()
    {
        var manifest = _manifest;
        Clean(async () => await DeleteAsync(await UnusedArchiveFiles.FindAsync(files, backup.Name, manifest, manifest.Run - 1, stop)));
    }

    /// <summary>Queues a deletion of archive files. A failed deletion does not fail the backup.</summary>
    public void Clean(Func<Task> delete) => _cleaning = CleanAsync(_cleaning, delete);

    public async Task WaitForCleaningAsync(long timeoutMs, CancellationToken waiting)
    {
        for (var startMs = files.Loop.NowMs; !_cleaning.IsCompleted && files.Loop.NowMs - startMs < timeoutMs;)
        {
            await _cleaned.WaitAsync(timeoutMs - (files.Loop.NowMs - startMs), waiting);
        }
    }

    public async Task StoreAsync(PendingArchiveAdditions batch)
    {
        if (batch.IsEmpty && (!options.IsContinuous || _fallbackSequence == _manifest.Sequence))
        {
            return;
        }

        _manifest = await _builder.AddAsync(_manifest, batch);
        if (batch.Correction is { } error)
        {
            _manifest = await _builder.CorrectAsync(_manifest, error);
            await CommitAsync(writesSpare: true);
        }
        else if (options.IsContinuous)
        {
            var hasPruned = batch.Points.Count > 0 && await TryPruneAsync();
            await CommitAsync(writesSpare: hasPruned || batch.IsAwaited || files.Loop.NowMs >= _nextFallbackMs);
        }
        else if (_manifest.NewestPoint() is not null)
        {
            await CommitAsync(writesSpare: false);
            Clean(() => OneOffBackupCleanup.PruneAsync(files, FindRetentionStart(), stop));
        }
    }

    private async Task CommitAsync(bool writesSpare)
    {
        _manifest = _manifest with { Sequence = _manifest.Sequence + 1 };
        if (!await ManifestCommitter.TryCommitAsync(files, backup, _manifest, writesSpare, stop))
        {
            throw new BackupException(BackupFailureKind.InUse, options.IsContinuous
                ? $"Another follower has taken over {files.Store.Location}, or the archive was deleted. Run only one follower for each archive."
                : $"{files.PathOf(backup.Name)} was deleted while it was being written. Create the backup again.");
        }

        LastStored = _manifest.NewestPoint();
        if (!writesSpare)
        {
            return;
        }

        (_fallbackSequence, _nextFallbackMs) = (_manifest.Sequence, files.Loop.NowMs + FallbackIntervalMs);
        var unused = _builder.TakeUnused();
        Clean(() => DeleteAsync(unused));
    }

    /// <summary>
    /// The time before which backup data may be pruned. It is never later than the last stored restore point (<see cref="LastStored"/>), because a reader of
    /// the archive may choose that restore point while the next manifest is being stored.
    /// </summary>
    private long? FindRetentionStart() => options.RetentionMs is { } retentionMs && LastStored is { } last
        ? Math.Min(Math.Min(files.Loop.Machine.Clock.UnixMs() - retentionMs, last.TimeMs), KeepFromMs ?? long.MaxValue)
        : null;

    private async Task<bool> TryPruneAsync()
    {
        if (files.Loop.NowMs < _nextPruneMs || FindRetentionStart() is not { } keepFromMs)
        {
            return false;
        }

        _nextPruneMs = files.Loop.NowMs + Math.Clamp(options.RetentionMs!.Value / 20, PruneIntervalMinMs, PruneIntervalMaxMs);
        try
        {
            var whole = _manifest;
            var periods = await pages.Reader.ReadAllAsync(backup.Index, ManifestListTypes.Periods, whole.Periods, stop);
            if (RetentionStart.OfFollower(periods, options.RetentionMs.Value) is { } recordedFromMs)
            {
                _manifest = await _builder.PruneAsync(whole, Math.Min(keepFromMs, recordedFromMs));
            }

            return _manifest != whole;
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
        {
            _nextPruneMs = files.Loop.NowMs + PruneIntervalMaxMs;
            files.Loop.Log.Warning("Expired data stays in the archive, because {0}", e.Message);
            return false;
        }
    }

    private async Task DeleteAsync(UnusedArchiveFiles unused)
    {
        await files.DeleteAsync(unused.Files, stop);
        foreach (var folder in unused.Folders)
        {
            await files.DeleteFolderAsync(folder, stop);
        }
    }

    private async Task CleanAsync(Task earlier, Func<Task> delete)
    {
        await earlier;
        try
        {
            await delete();
        }
        catch (BackupException e)
        {
            files.Loop.Log.Warning("Unused files stay in the archive. {0}", e.Message);
        }
        catch (OperationCanceledException)
        {
            // The backup is stopping; its next run deletes the remaining unused files.
        }
        catch (Exception e)
        {
            files.Loop.Log.Error(e, "Deleting unused files has failed");
        }

        _cleaned.Notify();
    }
}
