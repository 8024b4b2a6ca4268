using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>Changes to files and directories that survive a loss of power.</summary>
/// <remarks>
/// A failure is an <see cref="IOException"/> or an <see cref="UnauthorizedAccessException"/>.
/// <para>If only the fsync of the directory fails, the error is reported although the new, complete file is already installed.</para>
/// </remarks>
public static class DurableFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Copies a file and syncs the copy. The caller syncs its directory.</summary>
    public static void Copy(IDisk disk, string source, string target)
    {
        disk.Copy(source, target, overwrite: true);
        Sync(disk, target);
    }

    /// <summary>Syncs a file that the caller does not have open.</summary>
    public static void Sync(IDisk disk, string path)
    {
        // Open the file read-only where possible, because it may be a read-only backup. Only Windows needs write access for an fsync.
        using var file = disk.Open(
            path, FileMode.Open, OperatingSystem.IsWindows() ? FileAccess.Write : FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.Sync();
    }

    /// <summary>Syncs a file that an earlier process may have written without syncing it. It must be open for reading and writing.</summary>
    public static void SyncExisting(IDiskFile file)
    {
        try
        {
            file.Sync();
        }
        catch (IOException)
        {
            // After a failed fsync, rewrite the file's contents. Linux has marked the unwritten pages as clean, so the fsync at the node's next start would
            // otherwise succeed without writing them.
            RewriteInPlace(file);
            throw;
        }
    }

    /// <summary>
    /// Fsyncs a directory, if it exists, and its entry in its parent directory. An earlier process may have ended between a rename and its fsync.
    /// </summary>
    public static void SyncExistingDirectory(IDisk disk, string path)
    {
        if (!disk.DirectoryExists(path))
        {
            return;
        }

        CreateDirectory(disk, path);
        SyncIfReadable(disk, path);
    }

    /// <summary>
    /// Creates a directory and its missing parents, and fsyncs their directory entries. The entry of an existing directory is fsynced too, because the process
    /// that created it may have crashed before doing so.
    /// </summary>
    public static void CreateDirectory(IDisk disk, string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return;
        }

        if (disk.DirectoryExists(path))
        {
            SyncIfReadable(disk, parent);
            return;
        }

        CreateDirectory(disk, parent);
        disk.CreateDirectory(path);
        disk.SyncDirectory(parent);
    }

    /// <summary>Renames a file over another, and syncs the directory.</summary>
    /// <exception cref="IOException">Either the rename failed, or it is unknown which of the two files survives a loss of power.</exception>
    public static void Replace(IDisk disk, string temporary, string path)
    {
        disk.Move(temporary, path, overwrite: true);
        disk.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>Replaces a small file atomically. Only its owner may read it, because it can hold passwords.</summary>
    public static void Write(IDisk disk, string path, ReadOnlySpan<byte> bytes) => Write(disk, path, path + ".new", bytes, OwnerOnly);

    /// <summary>Atomically replaces a file that the user supplied. The file keeps its permissions, and a symbolic link to it stays a link.</summary>
    public static void Rewrite(IDisk disk, string path, ReadOnlySpan<byte> bytes)
    {
        var target = disk.FileExists(path) ? disk.ResolveLinks(path) : path;

        // Include the process id in the temporary file's name, because several processes may be rewriting the same user-supplied file.
        Write(disk, target, $"{target}.{disk.ProcessId}.new", bytes, disk.GetStatus(target)?.Permissions ?? OwnerOnly);
    }

    /// <summary>Deletes a file that nothing reads any more, and ignores a failure.</summary>
    public static void TryDelete(IDisk disk, string path)
    {
        try
        {
            disk.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore a failure to delete the file: nothing reads it any more, so it only wastes disk space.
        }
    }

    /// <summary>The operating system's message for an I/O error, without the file path. Redis sends clients the same messages.</summary>
    public static string Reason(Exception error)
    {
        // On Unix, the HResult of an IOException from a system call is errno.
        const int ErrnoMax = 4095;
        return !OperatingSystem.IsWindows() && error is IOException { HResult: > 0 and <= ErrnoMax }
            ? Marshal.GetPInvokeErrorMessage(error.HResult)
            : error.Message;
    }

    private static void SyncIfReadable(IDisk disk, string directory)
    {
        try
        {
            disk.SyncDirectory(directory);
        }
        catch (UnauthorizedAccessException)
        {
            // Skip the fsync of a directory that this OS user may traverse but not read. None of the user's processes can fsync that directory, so none can
            // have completed a durable change in it.
        }
    }

    private static void RewriteInPlace(IDiskFile file)
    {
        var buffer = new byte[64 * 1024];
        for (long at = 0; file.Read(buffer, at) is > 0 and var length; at += length)
        {
            file.Write(buffer.AsSpan(0, length), at);
        }
    }

    private static void Write(IDisk disk, string path, string temporary, ReadOnlySpan<byte> bytes, UnixFileMode permissions)
    {
        var file = disk.Open(temporary, FileMode.Create, FileAccess.Write, FileShare.None, permissions: permissions);
        try
        {
            using (file)
            {
                file.Write(bytes, offset: 0);
                file.Sync();
            }

            Replace(disk, temporary, path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            TryDelete(disk, temporary);
            throw;
        }
    }
}
