using System.Diagnostics;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A file system of a few kilobytes in memory. Needs the right to mount one.</summary>
public sealed class TinyInMemoryFileSystem : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-disk-");

    private TinyInMemoryFileSystem()
    {
    }

    /// <summary>The mount point of the small file system.</summary>
    public string Path => _directory.FullName;

    /// <summary>The free space on the small file system, in bytes.</summary>
    public long FreeBytes => new DriveInfo(Path).AvailableFreeSpace;

    /// <summary>Whether this user may mount a file system; checked once.</summary>
    public static bool IsPossible { get; } = Try();

    /// <summary>Mounts an in-memory file system of the given size.</summary>
    /// <exception cref="InvalidOperationException">The file system cannot be mounted.</exception>
    public static TinyInMemoryFileSystem Mount(int sizeKilobytes)
    {
        var disk = new TinyInMemoryFileSystem();
        if (Run("mount", "-t", "tmpfs", "-o", $"size={sizeKilobytes}k", "tmpfs", disk.Path) == 0)
        {
            return disk;
        }

        disk._directory.Delete();
        throw new InvalidOperationException("no file system can be mounted here");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // Unmount lazily, because a killed process may still be using the file system.
        if (Run("umount", "-l", Path) == 0)
        {
            _directory.Delete();
        }
    }

    private static bool Try()
    {
        if (!OperatingSystem.IsLinux() || Environment.UserName != "root")
        {
            return false;
        }

        try
        {
            Mount(64).Dispose();
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }

    private static int Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode;
    }
}

/// <summary>A test that needs a <see cref="TinyInMemoryFileSystem"/>; skipped where there is none.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmallDiskFactAttribute : FactAttribute
{
    /// <summary>Skips the test if this user may not mount a file system.</summary>
    public SmallDiskFactAttribute()
    {
        if (!TinyInMemoryFileSystem.IsPossible)
        {
            Skip = "this user may not mount a file system";
        }
    }
}
