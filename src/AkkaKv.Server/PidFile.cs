using System.Text;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.Server;

/// <summary><c>pidfile</c>: the number of this process, for scripts that end it; gone when it has ended.</summary>
internal sealed class PidFile : IDisposable
{
    /// <summary>Where Redis writes it for a daemon that names none.</summary>
    private const string OfDaemons = "/var/run/redis.pid";

    private readonly string _path;

    private PidFile(string path) => _path = path;

    /// <summary>Writes the file, if there is to be one. A server without it serves as well: it is said, and nothing more.</summary>
    public static PidFile? Write(ProcessDirectives process)
    {
        if ((process.PidFile ?? (Daemon.IsThis ? OfDaemons : null)) is not { } path)
            return null;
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
            // A part of the number would name another process.
            if (isOpened && new FileInfo(path) is { Exists: true, Length: > 0 })
                DurableFiles.TryDelete(SystemDisk.Instance, path);
            if (process.PidFile is not null)
                Console.Error.WriteLine($"pidfile: {path} cannot be written: {e.Message}");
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
            // The number is of no process any more; whoever reads it will see.
        }
    }
}
