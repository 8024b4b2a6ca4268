using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Targets;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Copies a live cluster: a recorder continuously backs the source up into a <see cref="CopyStagingArchive"/>, and a <see cref="CopySession"/> replays that
/// archive's restore points into the target.
/// </summary>
internal sealed class CopyJob(JobEventLoop loop, ServerConnectionOptions from, ServerConnectionOptions to, CopyOptions options, JobProgress progress)
{
    /// <summary>
    /// How long a live copy that is told to stop may take to finish its current work before it is aborted. Docker kills a process ten seconds after the stop
    /// signal.
    /// </summary>
    private const long StopGraceMs = 7_000;

    /// <summary>
    /// The delay between a cutover request and the cutover. The source's ACL users are read only every two seconds, and the cutover must include the users as
    /// they were when it was requested.
    /// </summary>
    private const long CutoverDelayMs = 2_200;
    private const long PromotionTimeoutMs = 30_000;
    private const long RetryDelayMs = 1_000;

    private readonly LiveCopyClusterReader _source = new(loop, from, progress);
    private readonly LiveCopyClusterReader _target = new(loop, to, progress);
    private long _cutoverAtMs = long.MaxValue;
    private CutoverWritePause? _pause;

    public static Task PromoteAsync(JobEventLoop loop, ServerConnectionOptions to, CancellationToken stop) =>
        PromoteAsync(loop, to, acceptsIncomplete: false, acceptsDataLoss: false, stop);

    /// <summary>
    /// Promotes a copy's target to normal use after the source is lost. A copy that still runs ends with <see cref="BackupFailureKind.InUse"/>.
    /// </summary>
    public static async Task PromoteAsync(JobEventLoop loop, ServerConnectionOptions to, bool acceptsIncomplete, bool acceptsDataLoss, CancellationToken stop)
    {
        using var target = await ClusterRestoreTarget.OpenAsync(
            loop, to,
            new TargetClusterOptions { Job = LiveCopyTargetCluster.Job, Description = "a promotion", UnavailableTimeoutMs = PromotionTimeoutMs }, stop);
        var state = await target.InspectAsync(stop);
        if (state is { Mark: null, Keys: 0 } && !acceptsIncomplete)
        {
            throw new BackupException(BackupFailureKind.InUse,
                $"{to.Address} has no keys and no marker keys of a copy. It has lost its data, or is not a standby. Add --force to use it as it is.");
        }

        var mark = state.Mark;
        if (mark is null)
        {
            loop.Log.Warning("{0} has no marker keys of a copy. It was promoted before, has lost its data, or never was a standby.", to.Address);
        }
        else if (mark is not { Job: LiveCopyTargetCluster.Job, IsComplete: true })
        {
            var problem = $"The target may lack keys: its {mark.Job} from {mark.Description} is in the middle of a load.";
            if (!acceptsIncomplete)
            {
                throw new BackupException(BackupFailureKind.InUse, $"{problem} Let that finish, or add --force to use the target as it is.");
            }

            loop.Log.Warning("{0}", problem);
        }

        if (mark is { LeftOut.Length: > 0 })
        {
            if (!acceptsDataLoss && !acceptsIncomplete)
            {
                throw new BackupException(
                    BackupFailureKind.Different, $"The target lacks data of its source. Add --accept-data-loss to use it as it is: {mark.LeftOut}");
            }

            loop.Log.Warning("{0}", mark.LeftOut);
        }

        if (mark is { Job: not LiveCopyTargetCluster.Job })
        {
            await target.ClearPartialValuesAsync(stop);
        }

        await target.FinishAsync(stop);
    }

    /// <summary>
    /// Requests the live copy's cutover to the target cluster, which begins once the target has caught up with the source. May be called from any thread.
    /// </summary>
    public void RequestCutover() => loop.Post(() =>
    {
        _cutoverAtMs = Math.Min(_cutoverAtMs, loop.NowMs + (progress.Phase == "starting" ? 0 : CutoverDelayMs));
        loop.Log.Info("The cutover begins when the copy has caught up.");
    });

    /// <summary>Runs the copy until the cutover or a stop, and returns a report in both cases.</summary>
    public async Task<CopyReport> RunAsync(CancellationToken stop)
    {
        using var abort = new CancellationTokenSource();
        IDisposable? grace = null;
        var hasEnded = false;
        using var stopping = stop.Register(BeginGrace);
        try
        {
            return await CopyAsync(BeginGrace, stop, abort.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return new CopyReport(IsCutOver: false, Keys: 0, Digest: "", progress.CompleteUntilMs, PausedUntilMs: null, PausedForMs: 0);
        }
        finally
        {
            hasEnded = true;
            grace?.Dispose();
        }

        void BeginGrace() => grace ??= loop.Machine.Workers.RunAfter(TimeSpan.FromMilliseconds(StopGraceMs), () => loop.Post(() =>
        {
            if (!hasEnded)
            {
                abort.Cancel();
            }
        }));
    }

    /// <summary>
    /// Keeps the source cluster's sentinels from marking its masters as down while the cutover has them paused. Runs until the pause ends or the job is
    /// stopped; call it after showing the copy's report.
    /// </summary>
    public async Task GuardPauseAsync(CancellationToken stop)
    {
        using var pause = _pause;
        _pause = null;
        if (pause is not null)
        {
            await pause.GuardAsync(stop);
        }
    }

    private async Task<CopyReport> CopyAsync(Action beginGrace, CancellationToken stop, CancellationToken abort)
    {
        var sourceName = await IdentifySourceAsync(stop);
        using var target = await ClusterRestoreTarget.OpenAsync(
            loop, to, new TargetClusterOptions { Job = LiveCopyTargetCluster.Job, Description = sourceName }, stop);
        var standby = new LiveCopyTargetCluster(loop, target, sourceName, options, progress);
        var suspendedAt = await standby.AdmitAsync(stop);
        using var directory = await WorkDirectory.LockAsync(loop, options.WorkDirectory);
        try
        {
            var report = await FollowAsync(directory, standby, suspendedAt, stop, abort);
            await WarnOfFailureAsync(directory.DeleteArchiveAsync(), "The work directory was not cleaned up");
            return report;
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            beginGrace();
            await WarnOfFailureAsync(standby.SuspendAsync(abort), "The position was not saved, so the next run will copy all keys again");
            throw;
        }
    }

    private async Task<CopyReport> FollowAsync(
        WorkDirectory directory, LiveCopyTargetCluster standby, string? suspendedAt, CancellationToken stop, CancellationToken abort)
    {
        for (var mayRetryDamage = true; ; suspendedAt = null)
        {
            var steps = standby.Steps;
            try
            {
                if (suspendedAt is null)
                {
                    await directory.DeleteArchiveAsync();
                }

                await using var work = await CopyStagingArchive.OpenAsync(loop, directory, stop);
                standby.Attach(work.Reader, suspendedAt is null ? null : await work.FindAsync(suspendedAt, stop));
                work.Record(_source);
                (var report, _pause) = await new CopySession(loop, _source, _target, work, standby, options, progress)
                    .RunAsync(() => loop.NowMs >= _cutoverAtMs, stop, abort);
                return report;
            }
            catch (BackupException e) when (e.IsTransient || (e.Failure == BackupFailureKind.Damaged && (mayRetryDamage || standby.Steps > steps)))
            {
                // After damage to the copy's local staging archive, start over only once. If the archive is damaged again before a restore point has been
                // applied, the cause is taken to be permanent.
                mayRetryDamage = e.IsTransient;
                loop.Log.Warning("Copying all keys again. {0}", e.Message);
            }

            await loop.DelayAsync(RetryDelayMs, stop);
        }
    }

    /// <summary>
    /// Returns a name that identifies the source cluster, and throws if the source and the target are the same cluster. The name is stored in the target's
    /// marker keys, which show that a copy is unfinished.
    /// </summary>
    private async Task<string> IdentifySourceAsync(CancellationToken stop)
    {
        while (true)
        {
            var (source, target) = (await _source.FindFirstAsync(stop), await _target.FindFirstAsync(stop));
            try
            {
                var hasId = source.ClusterId.Length > 0;
                if ((hasId && source.ClusterId == target.ClusterId)
                    || (await _source.ReadReplicationIdsAsync(stop)).Intersect(await _target.ReadReplicationIdsAsync(stop)).Any())
                {
                    throw new BackupException(BackupFailureKind.Usage, $"{from.Address} and {to.Address} belong to the same cluster. Choose another target.");
                }

                return hasId ? $"cluster {source.ClusterId}" : $"{from.Address} {from.MasterName}".TrimEnd();
            }
            catch (BackupException e) when (e.IsTransient)
            {
                loop.Log.Warning("Waiting for all masters: {0}", e.Message);
            }

            await loop.DelayAsync(RetryDelayMs, stop);
        }
    }

    private async Task WarnOfFailureAsync(Task step, string consequence)
    {
        try
        {
            await step;
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            loop.Log.Warning("{0}. {1}", consequence, e is BackupException ? e.Message : "The target has not answered in time.");
        }
    }
}
