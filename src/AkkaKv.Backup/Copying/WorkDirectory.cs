using AkkaKv.Platform;

namespace AkkaKv.Backup.Copying;

/// <summary>The working directory of a cluster copy, with its lock file and local archive. The directory may also contain unrelated files.</summary>
internal sealed class WorkDirectory(JobEventLoop loop, string path, IDiskFile lockFile) : IDisposable
{
    private const string LockName = "akkakv-copy.lock";

    public string ArchivePath => ArchiveIn(path);

    public static Task<WorkDirectory> LockAsync(JobEventLoop loop, string path) => loop.OffloadAsync(() =>
    {
        var (disk, lockPath) = (loop.Machine.Disk, Path.Combine(path, LockName));
        try
        {
            // Refuse an archive that has no lock file beside it. A cluster copy fsyncs its lock file before it creates its local archive, so such an archive is
            // not known to belong to a copy and is not safe to delete.
            if (disk.Exists(ArchiveIn(path)) && !disk.FileExists(lockPath))
            {
                throw new BackupException(BackupFailureKind.InUse, $"{ArchiveIn(path)} was not made by a copy. Remove it, or choose another --work-dir.");
            }

            disk.CreateDirectory(path);
            if (!disk.FileExists(lockPath))
            {
                disk.Open(lockPath, FileMode.OpenOrCreate, FileAccess.ReadWrite).Dispose();
            }

            disk.SyncDirectory(path);
            return new WorkDirectory(loop, path, disk.Open(lockPath, FileMode.Open, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException e) when (disk.FileExists(lockPath))
        {
            throw new BackupException(
                BackupFailureKind.InUse, $"The work directory {path} cannot be locked. If another copy uses it, choose another --work-dir. {e.Message}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(BackupFailureKind.Usage, $"The work directory {path} cannot be written. Choose another --work-dir. {e.Message}");
        }
    });

    /// <summary>
    /// Deletes the cluster copy's local archive but keeps the empty lock file. If the lock file were deleted, two later copy jobs could each lock a different
    /// file of that name.
    /// </summary>
    public Task DeleteArchiveAsync() => loop.OffloadAsync(() =>
    {
        try
        {
            if (loop.Machine.Disk.DirectoryExists(ArchivePath))
            {
                loop.Machine.Disk.DeleteDirectory(ArchivePath, recursive: true);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"{ArchivePath} cannot be deleted: {e.Message}");
        }
    });

    public void Dispose() => lockFile.Dispose();

    private static string ArchiveIn(string path) => Path.Combine(path, "akkakv-copy.work");
}
