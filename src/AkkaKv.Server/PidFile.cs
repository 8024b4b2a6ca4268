using System.Text;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.Server;

/// <summary><c>pidfile</c>: a file with this process's id, for scripts that stop it. It is deleted at exit.</summary>
internal sealed class PidFile : IDisposable
{
    /// <summary>Redis's default pid file for a daemon.</summary>
    private const string OfDaemons = "/var/run/redis.pid";

    private readonly string _path;

    private PidFile(string path) => _path = path;

    /// <summary>Writes the pid file, if one is configured. A failure is only reported; the server runs without the file.</summary>
    public static PidFile? Write(ProcessDirectives process)
    {
        if ((process.PidFile ?? (Daemon.IsCurrentProcess ? OfDaemons : null)) is not { } path)
        {
            return null;
        }

        var isOpened = false;
        try
        {
            using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
            isOpened = true;
            RandomAccess.Write(file, Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"), fileOffset: 0);
            return new PidFile(Path.GetFullPath(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Delete a partly written pid file, because a truncated process id could name another process.
            if (isOpened && new FileInfo(path) is { Exists: true, Length: > 0 })
            {
                DurableFiles.TryDelete(SystemDisk.Instance, path);
            }

            if (process.PidFile is not null)
            {
                Console.Error.WriteLine($"pidfile: {path} cannot be written: {e.Message}");
            }

            return null;
        }
    }

    public void Dispose()
    {
        try
        {
            File.Delete(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Failing to delete the pid file is harmless: it only names a process that no longer exists.
        }
    }
}
