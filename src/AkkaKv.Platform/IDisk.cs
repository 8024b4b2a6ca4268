namespace AkkaKv.Platform;

/// <summary>A machine's file system, at the level of system calls. Safe from any thread.</summary>
/// <remarks>
/// The calls throw what <see cref="File"/> and <see cref="Directory"/> throw: an <see cref="IOException"/> or an <see cref="UnauthorizedAccessException"/>.
/// Unlike there, a path counts as absent only if the system says so (ENOENT, ENOTDIR): <see cref="FileExists"/>, <see cref="DirectoryExists"/> and
/// <see cref="GetStatus"/> throw on any other error, because callers conclude from a missing file that there are no data, votes or claims.
/// A file's bytes survive a loss of power after <see cref="IDiskFile.Sync"/>, and its name after <see cref="SyncDirectory"/>.
/// </remarks>
public interface IDisk
{
    /// <summary>
    /// The machine's boot id, which changes whenever the machine starts, and so whenever unsynced data may have been lost. Empty if the system has no such id.
    /// </summary>
    string BootId { get; }

    /// <summary>The process id, which keeps this process's temporary files apart from those of other processes on the machine.</summary>
    int ProcessId { get; }

    /// <summary>
    /// Identifies the mounted file system of a directory, within one boot. The id changes when the file system is mounted again, which after a failure loses
    /// unsynced data as a reboot does. Empty if the system gives no such proof.
    /// </summary>
    string GetMountId(string directory);

    /// <summary>
    /// Tells a directory from any other that has its path later, as long as a file in it stays open. Null if there is no such directory; empty if the system
    /// gives no id.
    /// </summary>
    string? GetDirectoryId(string path);

    /// <summary>
    /// Tells a directory from a copy of it, also after a reboot: when the file system created it. Null if there is no such directory, or the system does not
    /// say.
    /// </summary>
    string? GetBirthTime(string directory);

    /// <summary>The space on the file system of a directory; null if the system does not say.</summary>
    DiskSpace? GetSpace(string directory) => null;

    /// <summary>Opens a file, without a buffer.</summary>
    /// <param name="path">The path of the file to open.</param>
    /// <param name="mode">Whether the file is created or emptied. <see cref="FileMode.Append"/> is not supported.</param>
    /// <param name="access">Whether the caller reads, writes or both.</param>
    /// <param name="share">The access that other processes keep meanwhile. <see cref="FileShare.None"/> takes a lock that ends with the process.</param>
    /// <param name="options">Hints for the system, or <see cref="FileOptions.DeleteOnClose"/>.</param>
    /// <param name="permissions">The Unix permissions of a new file; null for the default.</param>
    IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share = FileShare.Read, FileOptions options = FileOptions.None,
        UnixFileMode? permissions = null);

    /// <summary>Whether a file has this path.</summary>
    bool FileExists(string path);

    /// <summary>Whether a directory has this path.</summary>
    bool DirectoryExists(string path);

    /// <summary>The length and other details of a file, or null if there is no such file.</summary>
    FileStatus? GetStatus(string path);

    /// <summary>The file that a symbolic link finally leads to, or the path itself if it is no link.</summary>
    string ResolveLinks(string path);

    /// <summary>The paths of the files in a directory, in any order.</summary>
    string[] ListFiles(string directory);

    /// <summary>The paths of the directories in a directory, in any order.</summary>
    string[] ListDirectories(string directory);

    /// <summary>Renames a file in one step.</summary>
    void Move(string source, string target, bool overwrite = false);

    /// <summary>Copies a file with its permissions.</summary>
    void Copy(string source, string target, bool overwrite = false);

    /// <summary>Gives a file a second name. Returns false if that fails, as on a file system without hard links.</summary>
    bool TryLink(string source, string target);

    /// <summary>Deletes a file if it exists. Its directory must exist.</summary>
    void Delete(string path);

    /// <summary>Creates a directory and its missing parents.</summary>
    void CreateDirectory(string path);

    /// <summary>Renames a directory or a file. The target must not exist.</summary>
    void MoveDirectory(string source, string target);

    /// <summary>Deletes a directory, which must be empty unless <paramref name="recursive"/> is true.</summary>
    void DeleteDirectory(string path, bool recursive = false);

    /// <summary>Fsyncs a directory, so that its entries survive a power loss.</summary>
    void SyncDirectory(string path);
}
