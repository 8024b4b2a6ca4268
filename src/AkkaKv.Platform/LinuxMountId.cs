using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>Finds an id that changes whenever a file system is mounted anew; see <see cref="IDisk.GetMountId"/>.</summary>
/// <remarks>
/// Device numbers and ordinary mount ids are reused, and a UUID is stored on the volume, so they prove nothing. The page cache belongs to the kernel's
/// superblock. Most file systems create a directory in sysfs for each superblock, and sysfs does not reuse inode numbers. That number is preferred, because
/// it stays the same when a restarted container gets a new bind mount of the volume.
/// </remarks>
internal static partial class LinuxMountId
{
    private const int CurrentDirectory = -100;
    private const uint InodeField = 0x100;
    private const uint BirthTimeField = 0x800;

    /// <summary>STATX_MNT_ID_UNIQUE, since Linux 6.8.</summary>
    private const uint UniqueMountField = 0x4000;

    public static string Of(string directory)
    {
        try
        {
            if (Read(directory) is not { } status)
            {
                return "";
            }

            var device = $"{status.DeviceMajor}:{status.DeviceMinor}";
            var format = new DriveInfo(Path.GetFullPath(directory)).DriveFormat;

            // A tmpfs has no cache apart from its files: if they are there, nothing is lost.
            return format == "tmpfs" ? format
                : OfSuperblock(device, format) ?? OfRoot(device) ?? ((status.Fields & UniqueMountField) != 0 ? $"mount:{status.Mount}" : "");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or EntryPointNotFoundException)
        {
            return "";
        }
    }

    /// <summary>The device and inode numbers of a path, which are not reused while a file below it is open. Empty if they cannot be read.</summary>
    public static string DeviceAndInodeOf(string path)
    {
        try
        {
            return Read(path) is { } status ? $"{status.DeviceMajor}:{status.DeviceMinor}:{status.Inode}" : "";
        }
        catch (EntryPointNotFoundException)
        {
            return "";
        }
    }

    /// <summary>The birth time of a path, in seconds since 1970. Null if the file system keeps none.</summary>
    public static string? BirthTimeOf(string path)
    {
        try
        {
            return Read(path) is { } status && (status.Fields & BirthTimeField) != 0 ? $"{status.BirthSeconds}.{status.BirthNanoseconds:D9}" : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    private static string? OfSuperblock(string device, string format)
    {
        var inodes = SysfsDirectories(device, format).Select(path => Read(path)?.Inode).OfType<ulong>().Order().ToList();
        return inodes.Count > 0 ? $"superblock:{string.Join(',', inodes)}" : null;
    }

    private static string[] SysfsDirectories(string device, string format)
    {
        // The device number of a Btrfs subvolume does not lead to its file system, so a new mount of any Btrfs counts.
        if (format == "btrfs" && Directory.Exists("/sys/fs/btrfs"))
        {
            return Directory.GetDirectories("/sys/fs/btrfs", "*-*");
        }

        // NFS and FUSE have no block device, and register a backing device for each superblock.
        if (device.StartsWith("0:", StringComparison.Ordinal))
        {
            return [$"/sys/class/bdi/{device}"];
        }

        return Path.GetFileName(new FileInfo($"/sys/dev/block/{device}").LinkTarget) is { } name
            ? [$"/sys/fs/ext4/{name}", $"/sys/fs/xfs/{name}", $"/sys/fs/f2fs/{name}"]
            : [];
    }

    /// <summary>The root file system of the machine or container stays mounted as long as its first process lives, whose start time serves.</summary>
    private static string? OfRoot(string device)
    {
        const int StartTimeField = 20;
        if (!File.Exists("/proc/1/mountinfo")
            || !File.ReadLines("/proc/1/mountinfo").Any(line => line.Split(' ') is [_, _, var mounted, _, "/", ..] && mounted == device))
        {
            return null;
        }

        var process = File.ReadAllText("/proc/1/stat");
        return process[process.LastIndexOf(')')..].Split(' ').ElementAtOrDefault(StartTimeField) is { } start and not "0" ? $"root:{device}:{start}" : null;
    }

    private static ExtendedStatus? Read(string path) =>
        Statx(CurrentDirectory, path, 0, InodeField | BirthTimeField | UniqueMountField, out var status) == 0 ? status : null;

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(int directory, string path, int flags, uint fields, out ExtendedStatus status);

    /// <summary>The fields of <c>struct statx</c> that are used. Its layout is the same on all processors.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly struct ExtendedStatus
    {
        [FieldOffset(0)]
        public readonly uint Fields;

        [FieldOffset(32)]
        public readonly ulong Inode;

        [FieldOffset(80)]
        public readonly long BirthSeconds;

        [FieldOffset(88)]
        public readonly uint BirthNanoseconds;

        [FieldOffset(136)]
        public readonly uint DeviceMajor;

        [FieldOffset(140)]
        public readonly uint DeviceMinor;

        [FieldOffset(144)]
        public readonly ulong Mount;
    }
}
