using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Platform;

/// <summary>Implements the disk interface on the operating system's real file system.</summary>
public sealed class SystemDisk : IDisk
{
    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";
    private const int FileTooLargeErrno = 27;

    /// <summary>What <see cref="FileSystemInfo.Attributes"/> returns for ENOENT and ENOTDIR. It throws on other errors, which <c>Exists</c> hides.</summary>
    private const FileAttributes Absent = (FileAttributes)(-1);

    private SystemDisk()
    {
    }

    /// <summary>The shared instance of the operating system's file system.</summary>
    public static SystemDisk Instance { get; } = new();

    /// <inheritdoc/>
    public string BootId => OperatingSystem.IsWindows() ? WindowsBoot.ReadId() : OperatingSystem.IsMacOS() ? MacBoot.ReadId() : ReadLinuxBootId();

    /// <inheritdoc/>
    public int ProcessId => Environment.ProcessId;

    /// <inheritdoc/>
    public string GetMountId(string directory) =>
        OperatingSystem.IsLinux() ? LinuxMountId.Of(directory)
        : OperatingSystem.IsWindows() ? WindowsBoot.ReadMountId(directory)
        : OperatingSystem.IsMacOS() ? MacBoot.ReadMountId(directory)
        : "";

    /// <inheritdoc/>
    public string? GetDirectoryId(string path) => !DirectoryExists(path) ? null : OperatingSystem.IsLinux() ? LinuxMountId.DeviceAndInodeOf(path) : "";

    /// <inheritdoc/>
    /// <remarks>Only on Linux, where no program can set that time.</remarks>
    public string? GetBirthTime(string directory) => OperatingSystem.IsLinux() && DirectoryExists(directory) ? LinuxMountId.BirthTimeOf(directory) : null;

    /// <inheritdoc/>
    public DiskSpace? GetSpace(string directory)
    {
        // On Windows this finds the drive, which does not exist for a network path.
        var path = Path.GetFullPath(directory);
        return !path.StartsWith(@"\\", StringComparison.Ordinal) && new DriveInfo(path) is { TotalSize: > 0 and var size } drive
            ? new DiskSpace(size, drive.AvailableFreeSpace)
            : null;
    }

    /// <inheritdoc/>
    public IDiskFile Open(string path, FileMode mode, FileAccess access, FileShare share = FileShare.Read, FileOptions options = FileOptions.None,
        UnixFileMode? permissions = null)
    {
        // Use a FileStream instead of File.OpenHandle, which cannot set the permissions of a new file.
        var settings = new FileStreamOptions { Mode = mode, Access = access, Share = share, Options = options, BufferSize = 0 };
        if (OperatingSystem.IsWindows())
        {
            settings.Share = WindowsFiles.Widen(share);
        }
        else
        {
            settings.UnixCreateMode = permissions;
        }

        return new OpenFile(new FileStream(path, settings));
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => FindFile(path) is not null;

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        if (Find(path) is not { } entry)
        {
            return false;
        }

        // .NET takes a link for a dangling one if its target cannot be examined, so ask the target, which may be on a volume that has failed.
        return IsDirectory(entry) || (entry.Attributes.HasFlag(FileAttributes.ReparsePoint)
            && Find(ResolveLinks(Path.TrimEndingDirectorySeparator(entry.FullName))) is { } target && IsDirectory(target));
    }

    /// <inheritdoc/>
    public FileStatus? GetStatus(string path) =>
        FindFile(path) is { } file
            ? new FileStatus(file.Length, file.LastWriteTimeUtc, OperatingSystem.IsWindows() ? null : file.UnixFileMode)
            : null;

    /// <inheritdoc/>
    public string ResolveLinks(string path) => File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    /// <inheritdoc/>
    public string[] ListFiles(string directory) => Directory.GetFiles(directory);

    /// <inheritdoc/>
    public string[] ListDirectories(string directory) => Directory.GetDirectories(directory);

    /// <inheritdoc/>
    public void Move(string source, string target, bool overwrite = false) => ChangeName(() =>
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsFiles.Move(source, target, overwrite);
        }
        else
        {
            File.Move(source, target, overwrite);
        }
    });

    /// <inheritdoc/>
    public void Copy(string source, string target, bool overwrite = false)
    {
        try
        {
            File.Copy(source, target, overwrite);
        }
        catch (ArgumentOutOfRangeException)
        {
            throw FileTooLarge();
        }
    }

    /// <inheritdoc/>
    public bool TryLink(string source, string target) => OperatingSystem.IsWindows() ? WindowsFiles.TryLink(source, target) : UnixFiles.TryLink(source, target);

    /// <inheritdoc/>
    public void Delete(string path) => ChangeName(() => File.Delete(path));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Directory.CreateDirectory(path);

    /// <inheritdoc/>
    public void MoveDirectory(string source, string target) => ChangeName(() => Directory.Move(source, target));

    /// <inheritdoc/>
    public void DeleteDirectory(string path, bool recursive = false) => ChangeName(() => Directory.Delete(path, recursive));

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsFiles.SyncDirectory(path);
        }
        else
        {
            UnixFiles.SyncDirectory(path);
        }
    }

    private static string ReadLinuxBootId()
    {
        try
        {
            return File.Exists(BootIdPath) ? File.ReadAllText(BootIdPath).Trim() : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static void ChangeName(Action change)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsFiles.Retry(change);
        }
        else
        {
            change();
        }
    }

    private static FileInfo? Find(string path) =>
        path.Length > 0 && !path.Contains('\0', StringComparison.Ordinal) && new FileInfo(path) is { Attributes: not Absent } entry ? entry : null;

    private static FileInfo? FindFile(string path) => Find(path) is { } entry && !IsDirectory(entry) && !Path.EndsInDirectorySeparator(path) ? entry : null;

    private static bool IsDirectory(FileInfo entry) => entry.Attributes.HasFlag(FileAttributes.Directory);

    /// <summary>.NET reports EFBIG as a wrong argument. For callers it is a disk error like a full disk.</summary>
    private static IOException FileTooLarge() => new("File too large", FileTooLargeErrno);

    private sealed class OpenFile(FileStream stream) : IDiskFile
    {
        private readonly SafeFileHandle _handle = stream.SafeFileHandle;

        public long Length => RandomAccess.GetLength(_handle);

        public int Read(Span<byte> buffer, long offset) => stream.CanSeek ? RandomAccess.Read(_handle, buffer, offset) : stream.Read(buffer);

        public void Write(ReadOnlySpan<byte> bytes, long offset)
        {
            try
            {
                RandomAccess.Write(_handle, bytes, offset);
            }
            catch (ArgumentOutOfRangeException) when (offset >= 0)
            {
                throw FileTooLarge();
            }
        }

        public void SetLength(long length)
        {
            try
            {
                RandomAccess.SetLength(_handle, length);
            }
            catch (ArgumentOutOfRangeException) when (length >= 0)
            {
                throw FileTooLarge();
            }
        }

        public void Sync()
        {
            if (OperatingSystem.IsWindows())
            {
                RandomAccess.FlushToDisk(_handle);
            }
            else
            {
                UnixFiles.Sync(_handle);
            }
        }

        public void Dispose() => stream.Dispose();
    }
}
