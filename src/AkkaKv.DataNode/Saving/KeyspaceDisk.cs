using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>A data node's disk, which records how long the keyspace has been waiting for it. Calls of other threads just pass through.</summary>
/// <remarks>
/// The keyspace leaves its files to a <see cref="DiskQueue"/>, except in a few steps such as a shutdown. A node that hangs in one of them must not tell the
/// sentinels that it is merely busy. Any other call is reported as a bug, which fails a simulation.
/// </remarks>
internal sealed class KeyspaceDisk(IDisk disk, IClock clock) : IDisk
{
    private const long NotWaiting = long.MaxValue;

    private long _waitingSinceMs = NotWaiting;
    private bool _mayBlock;

    /// <summary>The managed id of the thread that is running the keyspace; 0 between two messages.</summary>
    public int KeyspaceThread { get; set => (field, _mayBlock) = (value, false); }

    /// <summary>Receives the keyspace's first call without <see cref="AllowBlocking"/>; null while the node starts.</summary>
    public ILog? DefectLog { get; set; }

    /// <summary>How long the keyspace has been in its current call to the disk; 0 if it is in none. Safe from any thread.</summary>
    public long WaitedMs => Math.Max(0, NowMs - Volatile.Read(ref _waitingSinceMs));

    public string BootId => disk.BootId;

    public int ProcessId => disk.ProcessId;

    private long NowMs => clock.MonotonicMs;

    /// <summary>Lets the keyspace wait for the disk until the end of its current message.</summary>
    public static void AllowBlocking(IDisk used) => (used as KeyspaceDisk)?._mayBlock = true;

    /// <summary>Records a wait for the disk, or for a thread that uses it, until the result is disposed.</summary>
    public static WaitScope BeginWait(IDisk used)
    {
        if (used is not KeyspaceDisk watched || watched.KeyspaceThread != Environment.CurrentManagedThreadId)
        {
            return default;
        }

        if (watched is { _mayBlock: false, DefectLog: { } log })
        {
            watched.DefectLog = null;
            log.Error(new InvalidOperationException(Environment.StackTrace), "All clients have waited for a call to the disk. Please report this as a bug");
        }

        Volatile.Write(ref watched._waitingSinceMs, watched.NowMs);
        return new WaitScope(watched);
    }

    public IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share = FileShare.Read, FileOptions options = FileOptions.None,
        UnixFileMode? permissions = null) => new WatchedFile(this, Watch(() => disk.Open(path, mode, access, share, options, permissions)));

    public string GetMountId(string directory) => Watch(() => disk.GetMountId(directory));

    public string? GetDirectoryId(string path) => Watch(() => disk.GetDirectoryId(path));

    public string? GetBirthTime(string directory) => Watch(() => disk.GetBirthTime(directory));

    public DiskSpace? GetSpace(string directory) => Watch(() => disk.GetSpace(directory));

    public bool FileExists(string path) => Watch(() => disk.FileExists(path));

    public bool DirectoryExists(string path) => Watch(() => disk.DirectoryExists(path));

    public FileStatus? GetStatus(string path) => Watch(() => disk.GetStatus(path));

    public string ResolveLinks(string path) => Watch(() => disk.ResolveLinks(path));

    public string[] ListFiles(string directory) => Watch(() => disk.ListFiles(directory));

    public string[] ListDirectories(string directory) => Watch(() => disk.ListDirectories(directory));

    public void Move(string source, string target, bool overwrite = false) => Watch(() => disk.Move(source, target, overwrite));

    public void Copy(string source, string target, bool overwrite = false) => Watch(() => disk.Copy(source, target, overwrite));

    public bool TryLink(string source, string target) => Watch(() => disk.TryLink(source, target));

    public void Delete(string path) => Watch(() => disk.Delete(path));

    public void CreateDirectory(string path) => Watch(() => disk.CreateDirectory(path));

    public void MoveDirectory(string source, string target) => Watch(() => disk.MoveDirectory(source, target));

    public void DeleteDirectory(string path, bool recursive = false) => Watch(() => disk.DeleteDirectory(path, recursive));

    public void SyncDirectory(string path) => Watch(() => disk.SyncDirectory(path));

    private T Watch<T>(Func<T> call)
    {
        using var wait = BeginWait(this);
        return call();
    }

    private void Watch(Action call)
    {
        using var wait = BeginWait(this);
        call();
    }

    internal readonly struct WaitScope(KeyspaceDisk? owner) : IDisposable
    {
        public void Dispose()
        {
            if (owner is not null)
            {
                Volatile.Write(ref owner._waitingSinceMs, NotWaiting);
            }
        }
    }

    private sealed class WatchedFile(KeyspaceDisk owner, IDiskFile file) : IDiskFile
    {
        public long Length => owner.Watch(() => file.Length);

        public int Read(Span<byte> buffer, long offset)
        {
            using var wait = BeginWait(owner);
            return file.Read(buffer, offset);
        }

        public void Write(ReadOnlySpan<byte> bytes, long offset)
        {
            using var wait = BeginWait(owner);
            file.Write(bytes, offset);
        }

        public void Sync()
        {
            using var wait = BeginWait(owner);
            file.Sync();
        }

        public void SetLength(long length) => owner.Watch(() => file.SetLength(length));

        public void Dispose() => owner.Watch(file.Dispose);
    }
}
