using AkkaKv.Backup.Archives.Format;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>Deletes single backups that have expired or were interrupted. Damaged ones are left to the operator.</summary>
/// <remarks>An unfinished backup is deleted when it began more than a day ago. One whose manifest is in cold storage is skipped with a warning.</remarks>
internal static class OneOffBackupCleanup
{
    /// <summary>The age at which an unfinished backup counts as interrupted. Nothing else distinguishes it from one that is still being written.</summary>
    public const long AbandonedAfterMs = 24 * 3_600_000;

    public static async Task PruneAsync(ArchiveFiles files, long? keepFromMs, CancellationToken stop)
    {
        var backups = (await BackupFolder.LoadAllAsync(files, stop)).FindAll(backup => !backup.IsContinuous);
        if (keepFromMs is { } fromMs)
        {
            keepFromMs = RetentionStart.OfSingleBackups(backups.Select(backup => backup.Manifest.NewestPoint()?.TimeMs).OfType<long>(), fromMs);
        }

        // Keep the last backup before the retention period: it is needed to restore the period's beginning.
        var oldestMs = backups.Select(backup => backup.Manifest.NewestPoint()?.TimeMs).Where(timeMs => timeMs <= keepFromMs).Max();
        foreach (var backup in backups)
        {
            var isOld = files.Loop.Machine.Clock.UnixMs() - ArchivePathNames.StartOf(backup.Name) > AbandonedAfterMs;
            if (backup.Manifest.NewestPoint()?.TimeMs < oldestMs)
            {
                await DeleteAsync(files, backup.Name, keepsFinished: false, stop);
            }
            else if (backup.IsUnfinished && (isOld || backup.Entries.Files.Contains(ArchivePathNames.Deleting)))
            {
                await DeleteAsync(files, backup.Name, keepsFinished: true, stop);
            }
        }
    }

    public static async Task DeleteAsync(ArchiveFiles files, string backup, bool keepsFinished, CancellationToken stop)
    {
        // Create the "deleting" marker file before listing the backup's files. A backup writer checks for that marker after it has stored its manifest, so
        // either the writer sees the marker or this cleanup sees the manifest.
        var mark = $"{backup}/{ArchivePathNames.Deleting}";
        await files.TryCreateAsync(mark, default, stop);
        var entries = await files.ListAsync(backup, stop);
        if (keepsFinished && entries.Files.Any(file => ArchivePathNames.SequenceOf(file, ArchivePathNames.ManifestPrefix) is not null))
        {
            await files.DeleteAsync([mark], stop);
            return;
        }

        await files.DeleteAsync([.. entries.Files.Where(file => file != ArchivePathNames.Deleting).Select(file => $"{backup}/{file}")], stop);
        foreach (var folder in entries.Folders)
        {
            await files.DeleteFolderAsync($"{backup}/{folder}", stop);
        }

        await files.DeleteFolderAsync(backup, stop);
    }
}
