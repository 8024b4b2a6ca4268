using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Stores;
using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>The commands "backup create" and "backup follow".</summary>
internal static class BackupJob
{
    private const long LastFlushMaxMs = 5_000;

    public static Task<BackupReport> CreateAsync(
        JobEventLoop loop, ServerConnectionOptions access, IArchiveStore store, RecorderOptions recorderOptions, JobProgress progress,
        CancellationToken stop) =>
        CreateAsync(loop, access, store, recorderOptions, new ArchiveOptions(), progress, stop);

    /// <summary>Takes a single backup: one restore point with its own base snapshots.</summary>
    public static async Task<BackupReport> CreateAsync(
        JobEventLoop loop, ServerConnectionOptions access, IArchiveStore store, RecorderOptions recorderOptions, ArchiveOptions archiveOptions,
        JobProgress progress,
        CancellationToken stop)
    {
        var finder = new ClusterFinder(loop, access);
        var layout = await ClusterLayoutMonitor.FindFirstAsync(loop, finder, access, ClusterBackupRecorder.NoProgressTimeoutMs, stop);
        var writer = await ArchiveWriter.OpenAsync(loop, store, archiveOptions with { IsContinuous = false, ClusterId = layout.ClusterId }, stop);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var source = new SourceClockReader(loop, finder, access);
            var clock = new RecordingClock(loop, source.ReadAsync);
            var earlier = await BackupFolder.LoadAllAsync(new ArchiveFiles(loop, store), stop);
            var sourceMs = await source.ReadAsync(stop);
            clock.Start(earlier.Select(backup => backup.Manifest.NewestPoint()?.TimeMs).Where(timeMs => timeMs <= sourceMs).Max() ?? 0, null, sourceMs);
            var sourceOffsetMs = sourceMs - loop.NowMs;

            var isHalfRestored = await IsHalfRestoredAsync(loop, access, layout.Masters.Select(master => master.Address), stop);
            if (isHalfRestored)
            {
                loop.Log.Warning("The source has an unfinished restore, so this backup may lack keys. It is used only with --at, and no older one is deleted");
            }

            // A single backup has no earlier points to correct.
            _ = clock.WatchAsync(_ => { }, ended.Token);
            var point = await new ClusterBackupRecorder(loop, finder, access, writer, recorderOptions with { Clock = clock }, progress).RecordOnceAsync(stop);

            // Backups expire only if the source's clock agrees.
            writer.KeepFromMs = isHalfRestored ? 0 : clock.Suspicion is null ? null : loop.NowMs + sourceOffsetMs - archiveOptions.RetentionMs;
            progress.TotalBytes = progress.DoneBytes;
            await writer.FlushAsync(stop);
            progress.CompleteUntilMs = point.TimeMs;
            return new BackupReport(point.TimeMs, point.Shards.Count, point.Users.Count, point.IsOrdered, writer.StoredBytes);
        }
        finally
        {
            ended.Cancel();
            await writer.CloseAsync();
        }
    }

    /// <summary>Runs a continuous backup, which stores restore points until it is stopped.</summary>
    public static async Task FollowAsync(
        JobEventLoop loop, ServerConnectionOptions access, IArchiveStore store, RecorderOptions recorderOptions, ArchiveOptions archiveOptions,
        JobProgress progress,
        CancellationToken stop)
    {
        var finder = new ClusterFinder(loop, access);
        var layout = await ClusterLayoutMonitor.FindFirstAsync(loop, finder, access, long.MaxValue, stop);
        var clock = new RecordingClock(loop, new SourceClockReader(loop, finder, access).ReadAsync);

        // By default, take a new snapshot after half the retention period. A snapshot and its replication log are deleted together, so data can outlive that
        // period by up to the time between two snapshots.
        var options = recorderOptions with { RebaseAfterMs = recorderOptions.RebaseAfterMs ?? (archiveOptions.RetentionMs / 2), Clock = clock };

        // After a correction of the archive's times a new run begins, so that nothing remembers the wrong ones.
        while (true)
        {
            var writer = await ArchiveWriter.OpenAsync(loop, store, archiveOptions with { IsContinuous = true, ClusterId = layout.ClusterId }, stop);
            try
            {
                progress.CompleteUntilMs = writer.LastStored?.TimeMs;
                var lastMs = writer.LastStored?.TimeMs ?? 0;
                var recorder = new ClusterBackupRecorder(loop, finder, access, writer, options with { LastPointMs = lastMs }, progress);
                var error = await clock.ResumeAsync(writer.Reader, lastMs, writer.SuspectedClockError, stop)
                    ?? await RecordUntilMisdatedAsync(loop, recorder, writer, clock, progress, stop);
                loop.Log.Warning("The newest restore points were dated by a wrong clock. Moving them by {0} s", -error.AheadMs / 1000);
                writer.Correct(error);
                await writer.FlushAsync(stop);
            }
            finally
            {
                await writer.CloseAsync();
            }
        }
    }

    private static async Task<bool> IsHalfRestoredAsync(
        JobEventLoop loop, ServerConnectionOptions access, IEnumerable<HostPort> masters, CancellationToken stop)
    {
        return (await Task.WhenAll(masters.Select(AskAsync))).Contains(true);

        async Task<bool> AskAsync(HostPort master)
        {
            try
            {
                using var connection = await ServerConnection.OpenAsync(loop, access, master, stop);
                return new ParsedInfoReply((await connection.RequireAsync(["INFO", "persistence"], stop)).Text)["restore_incomplete"] == "1";
            }
            catch (BackupException)
            {
                // The recorder reports problems with the source.
                return false;
            }
        }
    }

    private static async Task<ClockError> RecordUntilMisdatedAsync(
        JobEventLoop loop, ClusterBackupRecorder recorder, ArchiveWriter writer, RecordingClock clock, JobProgress progress, CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        ClockError? error = null;
        writer.SuspectedClockError = clock.Suspicion;
        var watching = clock.WatchAsync(OnJudged, ended.Token);
        var following = recorder.FollowAsync(ended.Token);
        while (!following.IsCompleted && !watching.IsFaulted)
        {
            progress.CompleteUntilMs = writer.LastStored?.TimeMs;
            await Task.WhenAny(following, writer.Stored.WaitAsync(CancellationToken.None));
        }

        ended.Cancel();
        if (stop.IsCancellationRequested)
        {
            await FlushBrieflyAsync(loop, writer);
        }

        progress.CompleteUntilMs = writer.LastStored?.TimeMs;
        if (error is null || following.IsFaulted)
        {
            await (watching.IsFaulted ? watching : following);
        }

        return error ?? throw new OperationCanceledException(stop);

        void OnJudged(ClockError? found)
        {
            error = found;
            if (found is null)
            {
                writer.SuspectedClockError = clock.Suspicion;
            }
            else
            {
                ended.Cancel();
            }
        }
    }

    private static async Task FlushBrieflyAsync(JobEventLoop loop, ArchiveWriter writer)
    {
        using var patience = new CancellationTokenSource();
        var flushing = writer.FlushAsync(patience.Token);
        var first = await Task.WhenAny(flushing, loop.DelayAsync(LastFlushMaxMs, patience.Token));
        patience.Cancel();
        if (first == flushing)
        {
            await flushing;
        }
        else
        {
            loop.Log.Warning(
                "The last restore points could not be written to the archive within {0} s. The next run continues from the last stored one",
                LastFlushMaxMs / 1000);
        }
    }
}
