using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Stores;
using AkkaKv.Backup.Targets;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Restoring;

/// <summary>
/// Restores a backup archive or RDB files into a cluster. The whole backup is read and verified before anything is written, and the cluster is marked as
/// incomplete until the restore finishes.
/// </summary>
internal static class RestoreJob
{
    private const string JobName = "restore";
    private const string TimeLabel = " as of Unix ms ";

    public static async Task<RestoreReport> FromArchiveAsync(
        JobEventLoop loop, IArchiveStore store, ServerConnectionOptions access, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        var archive = await ArchiveReader.OpenAsync(loop, store, stop);
        var choice = new RestorePointSelector(archive, options.AtMs);
        var point = await choice.ChooseAsync(stop);
        while (true)
        {
            using var cluster = await OpenAsync(
                loop, access, options with { Description = $"{options.Description}{TimeLabel}{point.TimeMs}" }, progress, stop);
            var replayer = new RestorePointReplayer(loop, archive, Limit(cluster, options),
                progress)
            { Match = options.Match, KeepsOtherFunctions = !options.Replaces };
            var source = new ArchiveRestoreSource(loop, archive, point, replayer, acceptsHalfRestored: options.AtMs is not null, progress);
            try
            {
                var report = await RunAsync(source, cluster, options, progress, stop);
                return report with { EndsBeforeFlush = choice.EndsBeforeFlush, Warnings = [.. choice.Warnings, .. report.Warnings] };
            }
            catch (BackupException) when (source.IsHalfRestored && options.AtMs is null)
            {
                // The newest restore point holds half-restored data, because a continuous backup of the target cluster took it during an interrupted run of
                // this restore. Retry with the point in time that the interrupted run chose, which is stored in its marker key on the target.
                if (FindInterruptedTime(await cluster.InspectAsync(stop), options) is not { } timeMs || timeMs >= point.TimeMs
                    || (await archive.FindPointsAsync(timeMs, stop)).Before is not { } chosen)
                {
                    throw;
                }

                point = chosen;
                choice.Warnings.Add("The archive's newest point is from the middle of the interrupted restore. The time of that restore is used again.");
            }
        }
    }

    public static async Task<RestoreReport> FromFilesAsync(
        JobEventLoop loop, IReadOnlyList<string> paths, ServerConnectionOptions access, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        if (paths.Count == 0)
        {
            throw new BackupException(BackupFailureKind.Usage, "Name an archive or at least one RDB file");
        }

        if (options.AtMs is not null)
        {
            throw new BackupException(BackupFailureKind.Usage, "An RDB file holds only one moment. Leave out --at, or restore from an archive");
        }

        using var cluster = await OpenAsync(loop, access, options, progress, stop);
        using var source = new RdbFileSource(loop, paths, Limit(cluster, options), options, progress);
        return await RunAsync(source, cluster, options, progress, stop);
    }

    private static async Task<ClusterRestoreTarget> OpenAsync(
        JobEventLoop loop, ServerConnectionOptions access, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        progress.IsWaitingForTarget = true;
        var cluster = await ClusterRestoreTarget.OpenAsync(
            loop, access, new TargetClusterOptions
            {
                Job = JobName,
                Description = ScopeOf(options) + options.Description,
                KeepsOtherIndexes = !options.Replaces,
                UnavailableTimeoutMs = options.UnreachableTimeoutMs,
            }, stop);
        progress.IsWaitingForTarget = false;
        return cluster;
    }

    private static IReplayTarget Limit(ClusterRestoreTarget cluster, RestoreOptions options) =>
        options.Match is { } glob ? new KeyFilteredRestoreTarget(cluster, glob) : cluster;

    /// <summary>
    /// Describes which keys a restore replaces. This text begins the description in the restore's marker key on the target cluster, so that a later run knows
    /// what an interrupted restore covered. The glob pattern is quoted in chunks, because the quoting function truncates long input.
    /// </summary>
    private static string ScopeOf(RestoreOptions options) =>
        options.Match is { } glob ? $"keys that match {string.Concat(glob.Chunk(100).Select(piece => IncompatibleKey.Quote(piece)))} from " : "all keys from ";

    private static bool IsRepeated(TargetClusterState state, RestoreOptions options) =>
        state.Mark is { Job: JobName } mark && mark.Description.StartsWith(ScopeOf(options), StringComparison.Ordinal);

    private static long? FindInterruptedTime(TargetClusterState state, RestoreOptions options) =>
        IsRepeated(state, options) && state.Mark!.Description.Split(TimeLabel) is [_, .., var time] && long.TryParse(time, out var timeMs) ? timeMs : null;

    private static async Task<RestoreReport> RunAsync(
        IRestoreSource source, ClusterRestoreTarget cluster, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        var report = await source.CheckAsync((await AdmitAsync(cluster, options, stop)).Databases, stop);

        // Check the target cluster again, because clients may have written to it while the backup files were being verified.
        var state = await AdmitAsync(cluster, options, stop);
        var users = new AclUserRestorer(options.Match is null ? source.Users : [], state, options.Replaces);
        var warnings = report.Warnings.ToList();
        if (options.Match is not null && state.Mark is { } mark && !IsRepeated(state, options))
        {
            warnings.Add($"The target had an unfinished {mark.Job} ({mark.Description}). Keys that do not match may still be incomplete.");
        }

        report = report with
        {
            IsDryRun = options.IsDryRun,
            TargetShards = state.Shards,
            KeysBefore = state.Keys,
            Libraries = options.Match is null ? report.Libraries : 0,
            Indexes = options.Match is null ? report.Indexes : 0,
            Users = users.Restored,
            SkippedUsers = users.Skipped,
            Warnings = warnings,
        };
        if (options.IsDryRun)
        {
            return report;
        }

        await cluster.BeginAsync(stop);
        var target = Limit(cluster, options);
        var isEmpty = !options.Replaces && state.Mark is null;
        for (var slots = SlotSet.All; !slots.IsEmpty; slots = await target.CommitAsync(stop))
        {
            progress.Begin("clearing");
            if (!isEmpty)
            {
                await target.ClearAsync(slots, null, stop);
            }

            isEmpty = false;
            progress.Begin("restoring", report.Bytes);
            await source.WriteAsync(slots, stop);
            await users.ApplyAsync(target, stop);
        }

        var keys = (await cluster.InspectAsync(stop)).Keys;
        await cluster.FinishAsync(stop);
        progress.CompleteUntilMs = report.TimeMs;
        return report with { Keys = keys, Warnings = users.Warning is { } warning ? [.. warnings, warning] : warnings };
    }

    private static async Task<TargetClusterState> AdmitAsync(ClusterRestoreTarget cluster, RestoreOptions options, CancellationToken stop)
    {
        var state = await cluster.InspectAsync(stop);
        if (options.Replaces || IsRepeated(state, options) || state is { Keys: 0, Mark: null })
        {
            return state;
        }

        var removed = options.Match is null ? "all its keys" : "its matching keys";
        throw new BackupException(BackupFailureKind.InUse, state.Mark is { } mark
            ? $"The target has an unfinished {mark.Job} ({mark.Description}). Run that again, or add --replace to remove {removed}"
            : $"The target is not empty (keys: {state.Keys}). Restore into an empty cluster, or add --replace to remove {removed}, "
                + "including those written after the backup");
    }
}
