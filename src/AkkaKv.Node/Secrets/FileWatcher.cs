using AkkaKv.Platform;

namespace AkkaKv.Node.Secrets;

/// <summary>Polls the secret and certificate files of one node. Safe from any thread.</summary>
/// <remarks>
/// The file watcher compares contents, because Kubernetes swaps a symbolic link above the files, which neither timestamps nor inotify show reliably. A read may
/// block on a network file system, so the watcher has its own thread, started with the first watch.
/// </remarks>
public sealed class FileWatcher(IDisk disk, IBackgroundWorkRunner workers) : IDisposable
{
    private const int PeriodMs = 1000;
    private const int SecondReadAfterMs = 500;

    private readonly Lock _lock = new();
    private readonly List<WatchedFileGroup> _watches = [];
    private IBackgroundJobThread? _worker;
    private bool _isDisposed;

    /// <summary>Watches a group of files that belong together.</summary>
    /// <param name="what">The name of the group of files in the log.</param>
    /// <param name="paths">Lists the files to watch; called at every poll.</param>
    /// <param name="apply">
    /// A callback that applies the watched files' contents, on the watcher's thread, and returns an error text or null. It is also called once at the start,
    /// because the files may have changed since the caller read them.
    /// </param>
    /// <param name="log">Receives reload failures.</param>
    public WatchedFileGroup Watch(string what, Func<IEnumerable<string>> paths, Func<FileGroupReadResult, string?> apply, ILog log)
    {
        var watch = new WatchedFileGroup(what, () => FileGroupReadResult.Read(disk, paths()), apply, log);
        lock (_lock)
        {
            _watches.Add(watch);
            if (_worker is null)
            {
                (_worker = workers.StartWorker("file watcher", Poll)).Wake();
            }
        }

        return watch;
    }

    /// <summary>Stops watching all files, and ends the polling thread.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _worker?.Wake();
        }
    }

    private WorkerNextStep Poll()
    {
        WatchedFileGroup[] watches;
        lock (_lock)
        {
            if (_isDisposed)
            {
                return WorkerNextStep.Never;
            }

            _watches.RemoveAll(watch => watch.IsDisposed);
            watches = [.. _watches];
        }

        foreach (var watch in watches)
        {
            watch.Poll();
        }

        return new WorkerNextStep(watches.Any(watch => watch.AwaitsSecondRead) ? SecondReadAfterMs : PeriodMs);
    }
}
