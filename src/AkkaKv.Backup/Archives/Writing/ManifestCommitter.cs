using AkkaKv.Backup.Archives.Format;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>
/// Decides which process may write a backup: only one can create the manifest with the next number. A new "backup follow" process fences off the old one by
/// creating that manifest.
/// </summary>
internal static class ManifestCommitter
{
    private const int TakeoverAttempts = 5;

    /// <summary>Begins a backup run. Returns the backup's folder, including the initial manifest that the run will add to.</summary>
    public static async Task<BackupFolder> BeginAsync(ArchiveFiles files, ArchiveOptions options, CancellationToken stop)
    {
        foreach (var other in await BackupFolder.LoadAllAsync(files, stop))
        {
            RefuseOtherCluster(files, other.Manifest, options);
            if (other.Damage is { IsInColdStorage: true } cold)
            {
                files.Loop.Log.Warning("{0} Until then --retention does not delete it.", cold.Message);
            }
        }

        var writer = files.Loop.Machine.Random.NextHex(8);
        if (options.IsContinuous)
        {
            await RequireConditionalWritesAsync(files, writer, stop);
            return await TakeOverAsync(files, options, writer, stop);
        }

        var name = ArchivePathNames.Single(files.Loop.Machine.Clock.UtcNow, writer);
        await files.TryCreateAsync($"{name}/{ArchivePathNames.Unfinished}", default, stop);
        return new BackupFolder(files, name) { Manifest = Manifest.Empty with { Run = 1, Writer = writer, ClusterId = options.ClusterId } };
    }

    /// <summary>Throws what a continuous backup would meet at its start, without taking the archive from a running one.</summary>
    public static async Task CheckAsync(ArchiveFiles files, ArchiveOptions options, CancellationToken stop)
    {
        foreach (var backup in await BackupFolder.LoadAllAsync(files, stop))
        {
            RefuseOtherCluster(files, backup.Manifest, options);
            if (backup is { IsContinuous: true, Damage: { } damage })
            {
                throw new BackupException(BackupFailureKind.Damaged, $"{damage.Message} Keep this archive for restores, and follow into a new one.");
            }
        }

        await RequireConditionalWritesAsync(files, files.Loop.Machine.Random.NextHex(8), stop);
    }

    /// <summary>
    /// Commits a new manifest for a backup, and deletes the older manifests. Returns false if another process has taken over writing the backup.
    /// </summary>
    public static async Task<bool> TryCommitAsync(ArchiveFiles files, BackupFolder backup, Manifest manifest, bool writesSpare, CancellationToken stop)
    {
        var name = ArchivePathNames.Root(backup.Name, ArchivePathNames.ManifestPrefix, manifest.Sequence);
        var bytes = await files.Loop.OffloadAsync(() => ManifestJson.Write(manifest));
        if (!await files.TryCreateAsync(name, bytes, stop))
        {
            return false;
        }

        // Creating the manifest file does not prove that this process is still the backup's writer. Another "backup follow" process may already have created a
        // manifest with the same number, committed a later one, and deleted the first.
        var entries = await files.ListAsync(backup.Name, stop);
        var isOvertaken = entries.Files.Any(file => ArchivePathNames.SequenceOf(file, ArchivePathNames.ManifestPrefix) > manifest.Sequence);
        var predecessor = manifest.Sequence > 1
            ? Path.GetFileName(ArchivePathNames.Root(backup.Name, ArchivePathNames.ManifestPrefix, manifest.Sequence - 1))
            : ArchivePathNames.Unfinished;
        var isDeleted = backup.IsContinuous
            ? manifest.Sequence > 1
                && !entries.Files.Any(file => file == predecessor || ArchivePathNames.SequenceOf(file, ArchivePathNames.FallbackManifestPrefix) is not null)
            : entries.Files.Contains(ArchivePathNames.Deleting) || !entries.Files.Contains(predecessor);
        if (isOvertaken || isDeleted)
        {
            await files.DeleteAsync([name], stop);
            return false;
        }

        if (writesSpare)
        {
            await files.TryCreateAsync(ArchivePathNames.Root(backup.Name, ArchivePathNames.FallbackManifestPrefix, manifest.Sequence), bytes, stop);
        }

        await files.DeleteAsync([.. UnusedArchiveFiles.ListObsolete(backup.Name, entries, manifest.Sequence, writesSpare ? manifest.Sequence : null)], stop);
        backup.Manifest = manifest;
        return true;
    }

    /// <summary>
    /// Refuses a store that overwrites a file instead of reporting that its name is taken. Two followers would both commit there, and delete each other's
    /// files. A single backup needs no such check, because no other writer uses its folder.
    /// </summary>
    private static async Task RequireConditionalWritesAsync(ArchiveFiles files, string writer, CancellationToken stop)
    {
        var probe = ArchivePathNames.Probe(writer);
        await files.TryCreateAsync(probe, default, stop);
        var isOverwritten = await files.Retries.RunAsync(() => files.Store.TryCreateAsync(probe, default, stop), stop);
        await files.DeleteAsync([probe], stop);
        if (isOverwritten)
        {
            throw new BackupException(BackupFailureKind.Other,
                $"{files.Store.Location} ignores conditional writes (If-None-Match), so a second follower could damage the archive. "
                    + "Follow into another store, or use backup create.");
        }
    }

    private static async Task<BackupFolder> TakeOverAsync(ArchiveFiles files, ArchiveOptions options, string writer, CancellationToken stop)
    {
        var backup = new BackupFolder(files, ArchivePathNames.Follower);
        for (var attempt = 0; attempt < TakeoverAttempts; attempt++)
        {
            await backup.LoadAsync(stop);
            if (backup.Damage is { } damage)
            {
                throw new BackupException(BackupFailureKind.Damaged, $"{damage.Message} Keep this archive for restores, and follow into a new one.");
            }

            var last = backup.Manifest;
            RefuseOtherCluster(files, last, options);
            var next = last with { Sequence = last.Sequence + 1, Run = last.Run + 1, Writer = writer, ClusterId = options.ClusterId };
            if (await TryCommitAsync(files, backup, next, writesSpare: true, stop))
            {
                return backup;
            }
        }

        throw new BackupException(BackupFailureKind.InUse, $"Another follower is writing to {files.Store.Location}. Stop it, or use another archive.");
    }

    private static void RefuseOtherCluster(ArchiveFiles files, Manifest manifest, ArchiveOptions options)
    {
        if (manifest.ClusterId != "" && manifest.ClusterId != options.ClusterId)
        {
            var source = options.ClusterId == "" ? "has no cluster id" : $"is the cluster {options.ClusterId}";
            throw new BackupException(BackupFailureKind.InUse,
                $"{files.Store.Location} has backups of the cluster {manifest.ClusterId}, but the source {source}. Use another archive.");
        }
    }
}
