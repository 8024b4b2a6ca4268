using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Writing;
using AkkaKv.Backup.Stores;
using AkkaKv.Platform;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>Tries a target before it becomes the cluster's, so that a mistake does not replace one that works.</summary>
internal static class BackupTargetCheck
{
    private const string MarkPrefix = "target-";

    /// <summary>Throws unless this machine can keep a continuous backup of the cluster in the store.</summary>
    /// <returns>The <see cref="BackupPlan.Mark"/> of a directory, which gets one if it has none; null for another store.</returns>
    public static async Task<string?> RunAsync(JobEventLoop loop, IArchiveStore store, string clusterId, CancellationToken stop)
    {
        // The first calls have no retries, so that a wrong endpoint or a read-only directory is reported at once.
        FolderEntries top = await store.ListAsync("", stop);
        string name = MarkPrefix + loop.Machine.Random.NextHex(16);
        await store.TryCreateAsync(name, default, stop);
        await store.DeleteAsync([name], stop);

        await ManifestCommitter.CheckAsync(new ArchiveFiles(loop, store), new ArchiveOptions { ClusterId = clusterId }, stop);
        if (store is not DirectoryArchiveStore)
        {
            return null;
        }

        string mark = top.Files.FirstOrDefault(file => file.StartsWith(MarkPrefix, StringComparison.Ordinal) && file.Length == name.Length) ?? name;
        await store.TryCreateAsync(mark, default, stop);
        return mark;
    }
}
