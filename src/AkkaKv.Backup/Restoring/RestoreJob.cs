using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recovery;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Staging;
using AkkaKv.Backup.Stores;
using AkkaKv.Backup.Targets;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Restoring;

/// <summary>
/// Restores a backup archive or RDB files into a cluster. It first computes the final values in a local copy, and checks that they fit. So the target never
/// executes a key's history, and nothing that happens to the source can stop a restore that has begun to delete. The cluster is marked as incomplete meanwhile.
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
            var source = new ArchiveRestoreSource(loop, archive, point, options, progress);
            try
            {
                var report = await RunAsync(loop, source, cluster, options, progress, stop);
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
        using var flushes = await FlushedDirectories.OpenAsync(loop, paths, stop);
        IShardData[] files = [.. paths.Select(path => flushes.Find(path) is { } chain
            ? (IShardData)new AofShardData(loop, chain, SlotSet.All, options, progress)
            : new RdbShardData(loop, path, options, progress))];
        using var source = new FileRestoreSource(loop, files, progress);
        return await RunAsync(loop, source, cluster, options, progress, stop);
    }

    /// <summary>Restores what the directories of stopped servers have. The caller has decided about <see cref="SurvivingData.Losses"/>.</summary>
    public static async Task<RestoreReport> FromDirectoriesAsync(
        JobEventLoop loop, SurvivingData data, ServerConnectionOptions access, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        using var cluster = await OpenAsync(loop, access, options, progress, stop);
        IShardData[] shards = [.. data.Shards.Select(shard => new AofShardData(loop, shard.Directory.Chain, shard.Slots, options, progress))];
        using var source = new FileRestoreSource(loop, shards, progress)
        {
            Users = data.Catalog.Users,
            Settings = data.Settings,
            AreOwnersKnown = data.Shards.TrueForAll(shard => !shard.Slots.IsAll),
        };
        return await RunAsync(loop, source, cluster, options, progress, stop);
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

    /// <summary>
    /// Describes which keys a restore replaces. This text begins the description in the restore's marker key on the target cluster, so that a later run knows
    /// what an interrupted restore covered. The glob pattern is quoted in chunks, because the quoting function truncates long input.
    /// </summary>
    private static string ScopeOf(RestoreOptions options) =>
        (options.Match is { } glob ? $"keys that match {string.Concat(glob.Chunk(100).Select(piece => IncompatibleKey.Quote(piece)))}" : "all keys")
        + (options.Slots.IsAll ? " from " : $" of the slots {options.Slots} from ");

    private static bool IsRepeated(TargetClusterState state, RestoreOptions options) =>
        state.Mark is { Job: JobName } mark && mark.Description.StartsWith(ScopeOf(options), StringComparison.Ordinal);

    private static long? FindInterruptedTime(TargetClusterState state, RestoreOptions options) =>
        IsRepeated(state, options) && state.Mark!.Description.Split(TimeLabel) is [_, .., var time] && long.TryParse(time, out var timeMs) ? timeMs : null;

    private static async Task<RestoreReport> RunAsync(
        JobEventLoop loop, IRestoreSource source, ClusterRestoreTarget cluster, RestoreOptions options, JobProgress progress, CancellationToken stop)
    {
        // The target's clock decides which keys have expired, as it would if they were sent.
        var state = await AdmitAsync(cluster, options, stop);
        options = options with { Slots = options.Slots.In(cluster.Placement) };
        using var keys = new StagedKeys(loop, new StagingOptions(options.WorkDirectory, state.Databases, options.Slots, state.UnixMs)
        {
            EncodingLimits = state.EncodingLimits,

            // The target cannot say how much of its indexes a partial restore frees.
            MeasuresIndexes = options.IsWhole,
        });
        var (report, libraries, indexes) = await source.StageAsync(keys, stop);
        await cluster.CheckAsync(new TargetCapacityCheck(keys.Footprint, options.Slots, options.Match), stop);

        // Check the target cluster again, because clients may have written to it while the backup files were being verified.
        state = await AdmitAsync(cluster, options, stop);
        var users = new AclUserRestorer(options.IsWhole ? source.Users : [], state, options.Replaces);
        var warnings = report.Warnings.ToList();
        if (!options.Slots.IsAll && keys.Footprint.Of(options.Slots).Keys == 0)
        {
            warnings.Add("The backup has no keys of these slots. If their shard was lost, choose a time before the loss with --at.");
        }

        if (state.StopsRulesAcrossSlots && keys.SeriesWithSplitRules is ( > 0 and var count, var example))
        {
            warnings.Add($"Time series have rules that stop, because their destinations are in other slots ({count}, such as {example}). "
                + "Add a placement rule to the target and restore again, or give the keys a common hash tag and create the rules again.");
        }

        var settings = options.WithSettings ? source.Settings : [];
        if (options.WithSettings && settings.Count == 0)
        {
            warnings.Add("The backup has no settings. Only an archive has any, and only those that were set through a router.");
        }

        report = report with
        {
            IsDryRun = options.IsDryRun,
            TargetShards = state.Shards,
            KeysBefore = state.Keys,
            ExpiredKeys = keys.ExpiredKeys,
            Libraries = options.IsWhole ? libraries.Count : 0,
            Indexes = options.IsWhole ? indexes.Count : 0,
            Users = users.Restored,
            SkippedUsers = users.Skipped,
            Settings = [.. settings.Select(SettingsRestorer.NameOf)],
            Warnings = warnings,
        };
        if (options.IsDryRun)
        {
            return report;
        }

        await cluster.BeginAsync(stop);

        // Protection comes before the keys, because the target evicts while they are written.
        if (options.IsWhole && await cluster.ProtectAsync(source.Settings, stop) is { } unprotected)
        {
            warnings.Add(unprotected);
        }

        var (isEmpty, mayHavePartialValues) = (!options.Replaces && state.Mark is null, state.Mark is not null);
        for (var slots = options.Slots; !slots.IsEmpty; slots = (await cluster.CommitAsync(stop)).Intersect(options.Slots))
        {
            progress.Begin("clearing");
            if (!isEmpty)
            {
                await cluster.ClearMatchingAsync(options.Match, slots, stop);
            }

            if (mayHavePartialValues)
            {
                await cluster.ClearPartialValuesAsync(stop);
            }

            (isEmpty, mayHavePartialValues) = (false, false);
            await keys.WriteAsync(cluster, slots, progress, stop);
            if (options.IsWhole)
            {
                await cluster.BroadcastAsync([libraries.ToCommand(keepsOthers: !options.Replaces)], stop);
                await cluster.SetIndexesAsync(indexes, stop);
                await users.ApplyAsync(cluster, stop);
            }
            else if (options.Match is null)
            {
                await cluster.SupplyDefinitionsAsync(slots, indexes, stop);
            }
        }

        var after = await cluster.InspectAsync(stop);
        if (after.EvictedKeys > state.EvictedKeys)
        {
            warnings.Add(
                $"The target has evicted keys meanwhile ({after.EvictedKeys - state.EvictedKeys}), by its maxmemory-policy. They may include restored ones.");
        }

        await cluster.FinishAsync(stop);

        // Settings come last, because some, such as min-replicas-to-write, could stop the restore's own writes.
        var refused = await cluster.ConfigureAsync(settings, stop);
        warnings.AddRange(refused.Values);
        progress.CompleteUntilMs = report.TimeMs;
        return report with
        {
            Keys = after.Keys,
            Settings = [.. report.Settings.Except(refused.Keys)],
            Warnings = users.Warning is { } warning ? [.. warnings, warning] : warnings,
        };
    }

    private static async Task<TargetClusterState> AdmitAsync(ClusterRestoreTarget cluster, RestoreOptions options, CancellationToken stop)
    {
        var state = await cluster.InspectAsync(stop);
        if (!state.AcceptsRestores)
        {
            throw new BackupException(BackupFailureKind.Usage, "A master of the target runs an earlier release. Upgrade it, or restore with that release");
        }

        // This restore would remove the marker keys at its end, although other keys stay incomplete.
        if (!options.IsWhole && state.Mark is { } other && !IsRepeated(state, options))
        {
            throw new BackupException(BackupFailureKind.InUse, $"The target has an unfinished {other.Job} ({other.Description}). "
                + "First run that again, or keep the data as they are with akkakv copy --promote --force");
        }

        if (options.Replaces || IsRepeated(state, options) || state is { Keys: 0, Mark: null })
        {
            return state;
        }

        var removed = options.IsWhole ? "all its keys" : options.Match is null ? "its keys of those slots" : "its matching keys";
        throw new BackupException(BackupFailureKind.InUse, state.Mark is { } mark
            ? $"The target has an unfinished {mark.Job} ({mark.Description}). Run that again, or add --replace to remove {removed}"
            : $"The target is not empty (keys: {state.Keys}). Restore into an empty cluster, or add --replace to remove {removed}, "
                + "including those written after the backup");
    }
}
