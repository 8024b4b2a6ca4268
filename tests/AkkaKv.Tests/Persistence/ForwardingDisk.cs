using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

/// <summary>A disk that forwards every call to the real one. Tests derive from it to make renames fail.</summary>
internal abstract class ForwardingDisk : IDisk
{
    private readonly SystemDisk _real = SystemDisk.Instance;

    public string BootId => _real.BootId;

    public string GetMountId(string directory) => _real.GetMountId(directory);

    public string? GetDirectoryId(string path) => _real.GetDirectoryId(path);

    public string? GetBirthTime(string directory) => _real.GetBirthTime(directory);

    public int ProcessId => _real.ProcessId;

    public IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share, FileOptions options, UnixFileMode? permissions) =>
        _real.Open(path, mode, access, share, options, permissions);

    public bool FileExists(string path) => _real.FileExists(path);

    public bool DirectoryExists(string path) => _real.DirectoryExists(path);

    public FileStatus? GetStatus(string path) => _real.GetStatus(path);

    public string ResolveLinks(string path) => _real.ResolveLinks(path);

    public string[] ListFiles(string directory) => _real.ListFiles(directory);

    public string[] ListDirectories(string directory) => _real.ListDirectories(directory);

    public virtual void Move(string source, string target, bool overwrite) => _real.Move(source, target, overwrite);

    public void Copy(string source, string target, bool overwrite) => _real.Copy(source, target, overwrite);

    public bool TryLink(string source, string target) => _real.TryLink(source, target);

    public void Delete(string path) => _real.Delete(path);

    public void CreateDirectory(string path) => _real.CreateDirectory(path);

    public void MoveDirectory(string source, string target) => _real.MoveDirectory(source, target);

    public void DeleteDirectory(string path, bool recursive) => _real.DeleteDirectory(path, recursive);

    public void SyncDirectory(string path) => _real.SyncDirectory(path);
}
