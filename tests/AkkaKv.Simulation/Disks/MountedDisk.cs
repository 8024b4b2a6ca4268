using AkkaKv.Platform;

namespace AkkaKv.Simulation.Disks;

/// <summary>One process's view of a <see cref="SimulatedDisk"/>. There are no symbolic links, and permissions are stored but not enforced.</summary>
internal sealed class MountedDisk(SimulatedDisk disk, FileTree tree, int processId) : IDisk
{
    private const UnixFileMode UsualPermissions = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly List<OpenFile> _openFiles = [];
    private readonly Dictionary<DirectoryInode, string> _directoryIds = [];

    public string BootId { get; } = disk.BootId;

    public int ProcessId => processId;

    public IReadOnlyList<OpenFile> OpenFiles => _openFiles;

    public bool HasEnded { get; private set; }

    private FileTree Tree => HasEnded ? throw DiskErrors.Unmounted() : tree;

    public string GetMountId(string directory) => disk.ShowsMountId ? disk.MountId : "";

    public DiskSpace? GetSpace(string directory) => disk.Capacity is { } size ? new DiskSpace(size, Math.Max(0, size - disk.Used)) : null;

    public string? GetDirectoryId(string path)
    {
        if (LookUp(path) is not DirectoryInode directory)
        {
            return null;
        }

        _directoryIds.TryAdd(directory, $"directory-{_directoryIds.Count}");
        return _directoryIds[directory];
    }

    public string? GetBirthTime(string directory) => (LookUp(directory) as DirectoryInode)?.BirthTime;

    public IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share = FileShare.Read, FileOptions options = FileOptions.None,
        UnixFileMode? permissions = null)
    {
        ArgumentOutOfRangeException.ThrowIfEqual((int)mode, (int)FileMode.Append, nameof(mode));
        var entry = Tree.Locate(path);
        var isNew = entry.Inode is null;
        var inode = entry.Inode switch
        {
            null when mode is FileMode.Open or FileMode.Truncate => throw DiskErrors.NoFile(path),
            null => new FileInode(permissions ?? UsualPermissions, disk.UtcNow),
            FileInode when mode == FileMode.CreateNew => throw DiskErrors.Exists(path),
            FileInode existing => existing,
            _ => throw DiskErrors.Denied(path),
        };

        // .NET takes an exclusive flock for FileShare.None, and a shared one for everything else.
        if (disk.OpenFiles.Any(other => other.Inode == inode && (other.Share == FileShare.None || share == FileShare.None)))
        {
            throw DiskErrors.Locked(path);
        }

        var file = new OpenFile(disk, this, inode, path, access, share, options);
        _openFiles.Add(file);
        if (isNew)
        {
            tree.Link(entry, inode);
            disk.CountOperation();
        }
        else if (mode is FileMode.Create or FileMode.Truncate)
        {
            file.SetLength(0);
        }

        return file;
    }

    public bool FileExists(string path) => LookUp(path) is FileInode;

    public bool DirectoryExists(string path) => LookUp(path) is DirectoryInode;

    public FileStatus? GetStatus(string path) => LookUp(path) is FileInode file ? new FileStatus(file.Length, file.LastWriteUtc, file.Permissions) : null;

    public string ResolveLinks(string path) => Tree.Find(path) is null ? throw DiskErrors.NoFile(path) : path;

    public string[] ListFiles(string directory) => List<FileInode>(directory);

    public string[] ListDirectories(string directory) => List<DirectoryInode>(directory);

    public void Move(string source, string target, bool overwrite = false)
    {
        if (Tree.Find(source) is not FileInode)
        {
            throw DiskErrors.NoFile(source);
        }

        Rename(source, target, overwrite);
    }

    public void Copy(string source, string target, bool overwrite = false)
    {
        var bytes = this.ReadAllBytes(source);
        using var copy = Open(
            target, overwrite ? FileMode.Create : FileMode.CreateNew, FileAccess.Write, FileShare.None, permissions: GetStatus(source)?.Permissions);
        copy.Write(bytes, offset: 0);
    }

    public bool TryLink(string source, string target)
    {
        if (Find(source) is not FileInode file || Find(target) is not null || Find(Path.GetDirectoryName(Path.GetFullPath(target))!) is not DirectoryInode)
        {
            return false;
        }

        tree.Link(tree.Locate(target), file);
        disk.CountOperation();
        return true;
    }

    public void Delete(string path)
    {
        var entry = Tree.Locate(path);
        if (entry.Inode is DirectoryInode)
        {
            throw DiskErrors.Denied(path);
        }

        if (entry.Inode is null)
        {
            return;
        }

        tree.Unlink(entry);
        disk.CountOperation();
    }

    public void CreateDirectory(string path)
    {
        if (Tree.CreateDirectory(path))
        {
            disk.CountOperation();
        }
    }

    public void MoveDirectory(string source, string target)
    {
        if (Tree.Find(source) is null)
        {
            throw DiskErrors.NoDirectory(source);
        }

        Rename(source, target, overwrite: false);
    }

    public void DeleteDirectory(string path, bool recursive = false)
    {
        if (GetDirectory(path).Entries.Count > 0 && !recursive)
        {
            throw DiskErrors.NotEmpty(path);
        }

        foreach (var file in ListFiles(path))
        {
            Delete(file);
        }

        foreach (var directory in ListDirectories(path))
        {
            DeleteDirectory(directory, recursive);
        }

        Tree.Unlink(tree.Locate(path));
        disk.CountOperation();
    }

    public void SyncDirectory(string path)
    {
        if (Tree.Find(path) is not DirectoryInode directory)
        {
            throw new IOException($"Cannot open {path}: No such file or directory");
        }

        if (disk.Fails(disk.FailFsyncs))
        {
            throw new IOException($"Cannot fsync {path}: Input/output error");
        }

        tree.Sync(directory);
        disk.CountOperation();
    }

    /// <summary>Unmounts the simulated disk from a process that has ended, and drops the process's open files.</summary>
    public void End()
    {
        HasEnded = true;
        _openFiles.Clear();
    }

    public void ThrowIfEnded()
    {
        if (HasEnded)
        {
            throw DiskErrors.Unmounted();
        }
    }

    public void Close(OpenFile file) => _openFiles.Remove(file);

    private Inode? Find(string path) => HasEnded ? null : tree.Find(path);

    private Inode? LookUp(string path) => disk.FailLookups?.Invoke(path) == true ? throw DiskErrors.Broken(path) : Tree.Find(path);

    private DirectoryInode GetDirectory(string path) => Tree.Find(path) as DirectoryInode ?? throw DiskErrors.NoDirectory(path);

    private string[] List<T>(string directory) =>
        [.. GetDirectory(directory).Entries.Where(entry => entry.Value is T).Select(entry => Path.Combine(directory, entry.Key))];

    private void Rename(string source, string target, bool overwrite)
    {
        var entry = tree.Locate(target);
        if (entry.Inode is DirectoryInode || (entry.Inode is not null && !overwrite))
        {
            throw DiskErrors.Exists(target);
        }

        if (disk.Fails(disk.FailRenames))
        {
            throw DiskErrors.Broken(target);
        }

        tree.Rename(tree.Locate(source), entry);
        disk.CountOperation();
        disk.CountOperation(CrashPoint.AfterRename);
    }
}
