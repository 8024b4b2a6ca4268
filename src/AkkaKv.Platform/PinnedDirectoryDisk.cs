namespace AkkaKv.Platform;

/// <summary>A disk on which every call for a path in one directory fails while that directory is missing, or another one is in its place.</summary>
/// <remarks>
/// A volume that drops out leaves nothing or an empty mount point, and may come back later with its old files. A process that took those files for deleted, or
/// wrote new ones elsewhere, would act on records that its next start does not find. Files that are already open stay usable.
/// <para>If only appendonlydir is removed or replaced, the node notices that at its next rewrite, and writes all its data to new files.</para>
/// </remarks>
public sealed class PinnedDirectoryDisk : IDisk
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly string _id;

    private PinnedDirectoryDisk(IDisk disk, string directory, string id) => (_disk, _directory, _id) = (disk, directory, id);

    /// <inheritdoc/>
    public string BootId => _disk.BootId;

    /// <inheritdoc/>
    public int ProcessId => _disk.ProcessId;

    /// <summary>Pins the directory that has this path now. Returns <paramref name="disk"/> itself if there is none.</summary>
    public static IDisk Pin(IDisk disk, string directory) =>
        disk.GetDirectoryId(directory) is { } id ? new PinnedDirectoryDisk(disk, Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)), id) : disk;

    /// <inheritdoc/>
    public string GetMountId(string directory) => Guard(directory, () => _disk.GetMountId(directory));

    /// <inheritdoc/>
    public DiskSpace? GetSpace(string directory) => Guard(directory, () => _disk.GetSpace(directory));

    /// <inheritdoc/>
    public string? GetDirectoryId(string path) => Guard(path, () => _disk.GetDirectoryId(path));

    /// <inheritdoc/>
    public string? GetBirthTime(string directory) => Guard(directory, () => _disk.GetBirthTime(directory));

    /// <inheritdoc/>
    public IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share = FileShare.Read, FileOptions options = FileOptions.None,
        UnixFileMode? permissions = null)
    {
        IDiskFile? file = null;
        try
        {
            return Guard(path, () => file = _disk.Open(path, mode, access, share, options, permissions));
        }
        catch
        {
            file?.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => Guard(path, () => _disk.FileExists(path));

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Guard(path, () => _disk.DirectoryExists(path));

    /// <inheritdoc/>
    public FileStatus? GetStatus(string path) => Guard(path, () => _disk.GetStatus(path));

    /// <inheritdoc/>
    public string ResolveLinks(string path) => Guard(path, () => _disk.ResolveLinks(path));

    /// <inheritdoc/>
    public string[] ListFiles(string directory) => Guard(directory, () => _disk.ListFiles(directory));

    /// <inheritdoc/>
    public string[] ListDirectories(string directory) => Guard(directory, () => _disk.ListDirectories(directory));

    /// <inheritdoc/>
    public void Move(string source, string target, bool overwrite = false) => Guard(Inner(source, target), () => _disk.Move(source, target, overwrite));

    /// <inheritdoc/>
    public void Copy(string source, string target, bool overwrite = false) => Guard(Inner(source, target), () => _disk.Copy(source, target, overwrite));

    /// <inheritdoc/>
    public bool TryLink(string source, string target) => Guard(Inner(source, target), () => _disk.TryLink(source, target));

    /// <inheritdoc/>
    public void Delete(string path) => Guard(path, () => _disk.Delete(path));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Guard(path, () => _disk.CreateDirectory(path));

    /// <inheritdoc/>
    public void MoveDirectory(string source, string target) => Guard(Inner(source, target), () => _disk.MoveDirectory(source, target));

    /// <inheritdoc/>
    public void DeleteDirectory(string path, bool recursive = false) => Guard(path, () => _disk.DeleteDirectory(path, recursive));

    /// <inheritdoc/>
    public void SyncDirectory(string path) => Guard(path, () => _disk.SyncDirectory(path));

    private string Inner(string source, string target) => Contains(source) ? source : target;

    private bool Contains(string path) =>
        path.Length > 0 && !path.Contains('\0', StringComparison.Ordinal) && Path.GetFullPath(path) is var full
        && full.StartsWith(_directory, StringComparison.Ordinal)
        && (full.Length == _directory.Length || full[_directory.Length] == Path.DirectorySeparatorChar);

    private void Guard(string path, Action call) => Guard(path, () =>
    {
        call();
        return true;
    });

    private T Guard<T>(string path, Func<T> call)
    {
        if (!Contains(path))
        {
            return call();
        }

        Verify();
        try
        {
            return call();
        }
        finally
        {
            // If the directory went away during the call, neither its result nor a "not found" is about our files.
            Verify();
        }
    }

    private void Verify()
    {
        if (_disk.GetDirectoryId(_directory) is not { } id || (id != _id && _id.Length > 0))
        {
            throw new IOException($"the directory {_directory} is gone or has been replaced (bring it back, or restart the node)");
        }
    }
}
