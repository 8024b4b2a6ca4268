using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives;

/// <summary>A time range that can be restored. For a single backup it is one instant.</summary>
/// <param name="FromMs">The Unix time of the range's first restore point.</param>
/// <param name="ToMs">The Unix time of the range's last restore point.</param>
/// <param name="IsContinuous">Whether "backup follow" recorded the range.</param>
/// <param name="Shards">The number of shards at the range's last restore point.</param>
/// <param name="Bytes">
/// The size in bytes of the base snapshots and logs needed to restore any point in this time range. Other time ranges may share these files.
/// </param>
internal sealed record RestorableRange(long FromMs, long ToMs, bool IsContinuous, int Shards, long Bytes);

/// <summary>
/// A FLUSHALL or FLUSHDB command recorded in a backup, with the time at which it reached the first shard and, for FLUSHDB, the database number.
/// </summary>
internal sealed record RecordedFlushCommand(long TimeMs, string Command, int? Database, string Client);

/// <summary>What an archive can restore, according to its manifests.</summary>
/// <remarks>
/// Ranges can share snapshots and logs, so their sizes do not add up. If a master's clock is changed between a flush and the follower's reading it, the flush's
/// time is off by that change. It still lies between the points around the flush, so a restore to it ends just before the flush.
/// </remarks>
/// <param name="Ranges">The restorable time ranges, sorted by time.</param>
/// <param name="Flushes">The recorded FLUSHALL and FLUSHDB commands, sorted by time.</param>
/// <param name="Interrupted">The folders of backup runs that were interrupted, or are still running, and so have no restore point.</param>
/// <param name="Problems">A sentence for each backup whose manifest is damaged or missing.</param>
internal sealed record ArchiveListing(
    IReadOnlyList<RestorableRange> Ranges, IReadOnlyList<RecordedFlushCommand> Flushes, IReadOnlyList<string> Interrupted, IReadOnlyList<string> Problems)
{
    /// <summary>Identical flush commands on different shards within this time are listed as one.</summary>
    private const long FlushSpreadMs = 2_000;

    /// <summary>A sentence for each backup that is left out because its manifest is in cold storage.</summary>
    public IReadOnlyList<string> InColdStorage { get; private init; } = [];

    public static async Task<ArchiveListing> ReadAsync(ArchiveFiles files, IReadOnlyList<BackupFolder> backups, CancellationToken stop)
    {
        var pages = new ManifestPageReader(files);
        var (ranges, flushes) = (new List<RestorableRange>(), new List<BackupChainDatabaseEvent>());
        var problems = backups.Select(backup => backup.Damage).OfType<BackupException>().ToList();
        foreach (var backup in backups)
        {
            try
            {
                var found = await backup.ReadAsync(manifest => ReadBackupAsync(pages, backup, manifest, stop), stop);
                ranges.AddRange(found.Ranges);
                flushes.AddRange(found.Flushes);
            }
            catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
            {
                problems.Add(e);
            }
        }

        var oldestMs = ranges.Min(range => (long?)range.FromMs);
        return new ArchiveListing(
            [.. ranges.OrderBy(range => range.FromMs)],
            [.. Merge(flushes).Where(flush => flush.TimeMs >= oldestMs)],
            [.. backups.Where(backup => backup.IsUnfinished).Select(backup => files.PathOf(backup.Name))],
            [.. problems.Where(problem => !problem.IsInColdStorage).Select(problem => problem.Message)])
        {
            InColdStorage = [.. problems.Where(problem => problem.IsInColdStorage).Select(problem => problem.Message)],
        };
    }

    private static async Task<(List<RestorableRange> Ranges, List<BackupChainDatabaseEvent> Flushes)> ReadBackupAsync(
        ManifestPageReader pages, BackupFolder backup, Manifest manifest, CancellationToken stop)
    {
        var chains = await pages.ReadChainsAsync(backup.Name, manifest, stop);
        var oldestMs = manifest.Points.Pages.FirstOrDefault()?.Min ?? manifest.Points.Items.FirstOrDefault()?.TimeMs ?? 0;
        var ranges = (await pages.ReadAllAsync(backup.Index, ManifestListTypes.Periods, manifest.Periods, stop)).ConvertAll(period => new RestorableRange(
            Math.Max(period.FromMs, oldestMs), period.ToMs, backup.IsContinuous, period.Shards,
            chains.Where(chain => chain.FirstPointMs <= period.ToMs && chain.LastPointMs >= period.FromMs).Sum(chain => chain.CountBytes())));
        var flushes = new List<BackupChainDatabaseEvent>();
        foreach (var chain in chains)
        {
            var events = await pages.ReadAllAsync(ArchivePathNames.FolderOf(chain.Id), ManifestListTypes.Events, chain.Events, stop);
            flushes.AddRange(events.Where(item => item.Command is "FLUSHALL" or "FLUSHDB").Select(item => new BackupChainDatabaseEvent(chain, item)));
        }

        return (ranges, flushes);
    }

    private static IEnumerable<RecordedFlushCommand> Merge(List<BackupChainDatabaseEvent> flushes)
    {
        var groups = new List<List<BackupChainDatabaseEvent>>();
        var firstRecent = 0;
        foreach (var flush in flushes.OrderBy(flush => flush.Event.TimeMs)
            .DistinctBy(flush => (flush.Chain.Shard, flush.Chain.End.ReplicationId, flush.Event.Offset, flush.Action)))
        {
            while (firstRecent < groups.Count && groups[firstRecent][0].Event.TimeMs < flush.Event.TimeMs - FlushSpreadMs)
            {
                firstRecent++;
            }

            // Ignore the client's address when matching the same flush command across shards, because one client connects to each shard from a different port.
            var same = groups.FindIndex(firstRecent, group =>
                group[0].Action == flush.Action && group.All(other => other.Chain.Shard != flush.Chain.Shard || other.Event.Offset == flush.Event.Offset));
            if (same < 0)
            {
                groups.Add([flush]);
            }
            else
            {
                groups[same].Add(flush);
            }
        }

        return groups.Select(group => new RecordedFlushCommand(
            group[0].Event.TimeMs, group[0].Action.Command, group[0].Action.Database,
            group.Select(flush => flush.Event.Client).FirstOrDefault(client => client != "", "")));
    }

    private sealed record BackupChainDatabaseEvent(ManifestChainEntry Chain, FlushOrSwapEvent Event)
    {
        public (string Command, int? Database) Action => (Event.Command, Event.Databases is [var database] ? database : null);
    }
}
