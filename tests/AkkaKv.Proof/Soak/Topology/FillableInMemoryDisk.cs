using System.Diagnostics;

namespace AkkaKv.Proof.Soak.Topology;

/// <summary>A small in-memory file system for one process's files. A test can fill it completely without affecting other processes.</summary>
internal sealed class FillableInMemoryDisk : IDisposable
{
    private const int SizeMb = 256;
    private const string Ballast = "ballast";

    private readonly string _path;

    private FillableInMemoryDisk(string path) => _path = path;

    /// <summary>Creates the directory and mounts an in-memory file system on it; null if this user may not mount one.</summary>
    public static FillableInMemoryDisk? TryMount(string path)
    {
        if (!OperatingSystem.IsLinux() || Environment.UserName != "root")
        {
            return null;
        }

        Directory.CreateDirectory(path);
        return Run("mount", "-t", "tmpfs", "-o", $"size={SizeMb}m", "tmpfs", path) == 0 ? new FillableInMemoryDisk(path) : null;
    }

    /// <summary>Fills all free space of the file system with a ballast file.</summary>
    public void Fill()
    {
        using var file = new FileStream(Path.Combine(_path, Ballast), FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        for (var piece = new byte[1024 * 1024]; piece.Length > 0;)
        {
            try
            {
                file.Write(piece);
            }
            catch (IOException)
            {
                piece = new byte[piece.Length / 2];
            }
        }
    }

    /// <summary>Frees the disk space by deleting the ballast file.</summary>
    public void Free() => File.Delete(Path.Combine(_path, Ballast));

    /// <summary>Unmounts the file system, and keeps its files in the directory.</summary>
    public void Dispose()
    {
        Free();
        var kept = _path + ".kept";
        Run("cp", "-r", _path, kept);
        // Unmount lazily, because a killed process may still be using the file system.
        Run("umount", "-l", _path);
        Directory.Delete(_path);
        Directory.Move(kept, _path);
    }

    private static int Run(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode;
    }
}
