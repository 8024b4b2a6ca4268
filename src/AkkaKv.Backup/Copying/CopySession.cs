using AkkaKv.Backup.Archives;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>Runs a cluster copy: applies each restore point from the local staging archive to the target cluster, until a cutover succeeds.</summary>
internal sealed class CopySession(
    JobEventLoop loop, LiveCopyClusterReader source, LiveCopyClusterReader target, CopyStagingArchive work, LiveCopyTargetCluster standby, CopyOptions options,
    JobProgress progress)
{
    private const long WatchIntervalMs = 1_000;
    private const long CaughtUpLagMs = 2_000;
    private const long RetryDelayMaxMs = 30_000;
    private const int NamedRangesMax = 20;

    private readonly SourceDataLossDetector _guard = new(loop, work.Reader, standby, source, target);
    private long _retryDelayMs = 1_000;
    private long _retryAtMs = long.MinValue;

    /// <summary>
    /// The hash slots in which the copy's source and target differed, and the restore point used for the comparison. The slots are rebuilt on the target once
    /// all of that restore point's snapshots have been superseded in the archive.
    /// </summary>
    private (SlotSet Slots, RestorePoint Compared)? _repair;
    private bool _hasRepaired;
    private bool _hasComparedSettings;

    /// <summary>
    /// Runs the copy until the cutover succeeds. Returns the report and the pause of the source's writes, which stays in effect after the cutover.
    /// <paramref name="stop"/> cancels between operations; <paramref name="abort"/> also interrupts a running operation.
    /// </summary>
    public async Task<(CopyReport Report, CutoverWritePause Pause)> RunAsync(Func<bool> isCutoverDue, CancellationToken stop, CancellationToken abort)
    {
        progress.Begin(standby.Applied is null ? "reading" : "resuming");
        while (true)
        {
            if (await work.WaitAsync(point => point.TimeMs != standby.Applied?.TimeMs, WatchIntervalMs, stop) is not { } next)
            {
                if (standby.Applied is null)
                {
                    (progress.DoneBytes, progress.TotalBytes) = (work.Progress.DoneBytes, work.Progress.TotalBytes);
                }

                await standby.WatchAsync(abort);
                continue;
            }

            if (!await TryApplyAsync(next, stop, abort) || loop.Machine.Clock.UnixMs() - next.TimeMs > CaughtUpLagMs)
            {
                continue;
            }

            if (options.WithSettings && !_hasComparedSettings)
            {
                _hasComparedSettings = true;
                await SettingsComparison.ReportAsync(loop, source, target, stop);
            }

            if (progress.Phase != "following")
            {
                progress.Begin("following");
            }

            if (isCutoverDue() && _repair is null && loop.NowMs >= _retryAtMs && await TryCutOverAsync(stop, abort) is { } outcome)
            {
                return outcome;
            }
        }
    }

    private async Task<bool> TryApplyAsync(RestorePoint point, CancellationToken stop, CancellationToken abort)
    {
        try
        {
            await _guard.CheckAsync(point, stop);
        }
        catch (BackupException e) when (e.IsTransient)
        {
            loop.Log.Warning("Counting the keys again: {0}", e.Message);
            await loop.DelayAsync(WatchIntervalMs, stop);
            return false;
        }

        if (standby.Applied is null)
        {
            var chains = await Task.WhenAll(point.Shards.Select(shard => work.Reader.FindChainAsync(shard.ChainId, stop)));
            progress.Begin("loading", chains.Sum(chain => chain.BaseBytes - chain.BaseOffset) + point.Shards.Sum(shard => shard.Offset));
        }

        await standby.AdvanceAsync(point, abort);
        work.KeepFrom(point);
        if (_repair is var (slots, compared) && !point.Shards.Any(shard => compared.Shards.Any(old => old.ChainId == shard.ChainId)))
        {
            await standby.RebuildAsync(slots, abort);
            (_repair, _hasRepaired) = (null, true);
        }

        return true;
    }

    private async Task<(CopyReport, CutoverWritePause)?> TryCutOverAsync(CancellationToken stop, CancellationToken abort)
    {
        var pause = new CutoverWritePause(loop, source, () => progress.DoneBytes + source.Activity + target.Activity);
        CopyReport? report = null;
        try
        {
            report = await CutOverAsync(pause, stop, abort);
        }
        catch (Exception e) when (e is BackupException { IsTransient: true } || (e is OperationCanceledException && pause.Problem is not null))
        {
            loop.Log.Warning(
                "The cutover will be tried again in {0} s, and the source takes writes until then. {1}", _retryDelayMs / 1000, (pause.Problem ?? e).Message);
            (_retryAtMs, _retryDelayMs) = (loop.NowMs + _retryDelayMs, Math.Min(2 * _retryDelayMs, RetryDelayMaxMs));
        }
        finally
        {
            if (report is null)
            {
                await pause.EndAsync();
                pause.Dispose();
            }
        }

        return report is null ? null : (report, pause);
    }

    /// <summary>
    /// Attempts the cutover from the copy's source cluster to its target. Returns null if their data differ, so that the target must be repaired first.
    /// </summary>
    private async Task<CopyReport?> CutOverAsync(CutoverWritePause pause, CancellationToken stop, CancellationToken abort)
    {
        progress.Begin("pausing");
        var startedAtMs = loop.NowMs;
        await pause.BeginAsync(stop);
        var (expected, found) = await new Cutover(loop, work, standby, pause, progress).CompareAsync(source, target, abort);

        // The new snapshots decide, not the warnings so far: the operator may have removed such data from the source since.
        expected.LeaveOutRulesSplitBy(standby.PlacementIfSharded);
        string[] leftOut = [.. expected.LeftOut.Union(standby.LeftOutUsers)];
        if (leftOut.Length > 0 && !options.AcceptsDataLoss)
        {
            throw new BackupException(
                BackupFailureKind.Different,
                "The target cannot hold all of the source's data. Nothing was cut over. Remove these at the source, or add --accept-data-loss, and run this "
                    + $"again: {string.Join(". ", leftOut)}");
        }

        var different = found.SlotsDifferentFrom(expected);
        if (!different.IsEmpty || !found.HasDefinitionsOf(expected))
        {
            PlanRepair(different);
            return null;
        }

        // This is the last chance to stop the copy. Stop requests are ignored for the rest of the cutover, because stopping once the target server is opened to
        // clients would leave both servers accepting writes.
        stop.ThrowIfCancellationRequested();
        pause.IgnoresStop = true;
        await standby.FinishAsync(abort);
        var nowMs = loop.Machine.Clock.UnixMs();
        try
        {
            await pause.EndAfterAsync(options.PauseMs);
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            throw new BackupException(
                BackupFailureKind.Different,
                $"The data was equal, but the source's pause ended while the target was released, so the source may have newer writes. "
                    + $"Copy again with --replace. {(pause.Problem ?? e).Message}");
        }

        return new CopyReport(IsCutOver: true, expected.Keys, expected.Text, progress.CompleteUntilMs, options.PauseMs > 0 ? nowMs + options.PauseMs : null,
            loop.NowMs - startedAtMs)
        { LeftOut = leftOut };
    }

    private void PlanRepair(SlotSet slots)
    {
        var what = slots.IsEmpty
            ? "their functions or search indexes"
            : $"{Plural.Of(slots.Count, "slot")} ({string.Join(',', slots.Ranges.Take(NamedRangesMax))}{(slots.Ranges.Count > NamedRangesMax ? ",..." : "")})";
        if (_hasRepaired)
        {
            var advice = slots.IsEmpty
                ? "Give all of the source's masters the same functions and search indexes"
                : "Make sure that no client writes to the target";
            throw new BackupException(
                BackupFailureKind.Different, $"Source and target differ in {what}, even after a rebuild. Nothing was cut over. {advice}, and run this again.");
        }

        loop.Log.Warning("Source and target differ in {0}. The source takes writes again while these are rebuilt from new snapshots.", what);

        // If only the functions or search indexes differ, rebuild slot 0, because rebuilding any hash slot also resends them.
        _repair = (slots.IsEmpty ? new SlotSet([new SlotRange(0, 0)]) : slots, standby.Applied!);
        work.RequestRebase();
    }
}
