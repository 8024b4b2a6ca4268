using System.Diagnostics;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A file system of a few kilobytes in memory. Needs the right to mount one.</summary>
public sealed class SmallDisk : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-disk-");

    private SmallDisk()
    {
    }

    /// <summary>Where it is.</summary>
    public string Path => _directory.FullName;

    /// <summary>How much fits on it now.</summary>
    public long FreeBytes => new DriveInfo(Path).AvailableFreeSpace;

    /// <summary>Whether this user may mount one; asked once.</summary>
    public static bool IsPossible { get; } = Try();

    /// <summary>Mounts one.</summary>
    /// <exception cref="InvalidOperationException">It is not possible.</exception>
    public static SmallDisk Mount(int sizeKilobytes)
    {
        var disk = new SmallDisk();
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
        // Lazily: a process that was killed may not be gone yet.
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

/// <summary>A test that needs a <see cref="SmallDisk"/>; skipped where there is none.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmallDiskFactAttribute : FactAttribute
{
    /// <summary>Skips where no file system can be mounted.</summary>
    public SmallDiskFactAttribute()
    {
        if (!SmallDisk.IsPossible)
        {
            Skip = "this user may not mount a file system";
        }
    }
}
