using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Stores;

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
        try
        {
            var point = await new ClusterBackupRecorder(loop, finder, access, writer, recorderOptions, progress).RecordOnceAsync(stop);
            progress.TotalBytes = progress.DoneBytes;
            await writer.FlushAsync(stop);
            progress.CompleteUntilMs = point.TimeMs;
            return new BackupReport(point.TimeMs, point.Shards.Count, point.Users.Count, point.IsOrdered, progress.DoneBytes, writer.StoredBytes);
        }
        finally
        {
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
        var writer = await ArchiveWriter.OpenAsync(loop, store, archiveOptions with { IsContinuous = true, ClusterId = layout.ClusterId }, stop);

        // By default, take a new snapshot after half the retention period. A snapshot and its replication log are deleted together, so data can outlive that
        // period by up to the time between two snapshots.
        var options = recorderOptions with
        {
            RebaseAfterMs = recorderOptions.RebaseAfterMs ?? (archiveOptions.RetentionMs / 2),
            LastPointMs = writer.LastStored?.TimeMs ?? 0,
        };
        try
        {
            var following = new ClusterBackupRecorder(loop, finder, access, writer, options, progress).FollowAsync(stop);
            while (!following.IsCompleted)
            {
                progress.CompleteUntilMs = writer.LastStored?.TimeMs;
                await Task.WhenAny(following, writer.Stored.WaitAsync(CancellationToken.None));
            }

            if (stop.IsCancellationRequested)
            {
                await FlushBrieflyAsync(loop, writer);
            }

            progress.CompleteUntilMs = writer.LastStored?.TimeMs;
            await following;
        }
        finally
        {
            await writer.CloseAsync();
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
