using AkkaKv.Platform;

namespace AkkaKv.Node.Secrets;

/// <summary>
/// A group of files that a <see cref="FileWatcher"/> reloads together. New contents are applied only when two consecutive reads agree, so that a half-written
/// change is never applied.
/// </summary>
public sealed class WatchedFileGroup : IDisposable
{
    /// <summary>
    /// File contents that could not be applied are tried again after this many polls, because the cause may be temporary, such as a certificate that is not
    /// valid yet.
    /// </summary>
    private const int PollsPerRetry = 5;

    private readonly string _what;
    private readonly Func<FileGroupReadResult> _read;
    private readonly Func<FileGroupReadResult, string?> _apply;
    private readonly ILog _log;
    private FileGroupReadResult? _lastRead;
    private long _equalReads;
    private volatile string? _problem;
    private volatile bool _isDisposed;

    internal WatchedFileGroup(string what, Func<FileGroupReadResult> read, Func<FileGroupReadResult, string?> apply, ILog log) =>
        (_what, _read, _apply, _log) = (what, read, apply, log);

    /// <summary>Why the watched files' current contents could not be applied; null if they were.</summary>
    public string? Problem => _problem;

    /// <summary>Whether the watched files' current contents could not be applied; see <see cref="Problem"/>.</summary>
    public bool HasFailed => _problem is not null;

    internal bool IsDisposed => _isDisposed;

    internal bool AwaitsSecondRead => _equalReads == 1;

    /// <summary>Stops watching the files, after any poll that is running.</summary>
    public void Dispose() => _isDisposed = true;

    internal void Poll()
    {
        try
        {
            var contents = _read();
            _equalReads = contents.IsSameAs(_lastRead) ? _equalReads + 1 : 1;
            _lastRead = contents;
            if (_equalReads == 2 || (HasFailed && _equalReads % PollsPerRetry == 0))
            {
                Report(_apply(contents));
            }
        }
        catch (Exception e)
        {
            // Catch every exception, because invalid contents in a watched file must never crash the process.
            Report(e.Message);
        }
    }

    private void Report(string? problem)
    {
        if (problem == _problem)
        {
            return;
        }

        _problem = problem;
        if (problem is null)
        {
            _log.Info("Reloading {0} works again", _what);
        }
        else
        {
            _log.Warning(
                "Cannot reload {0}: {1}. The last good value stays in use; correct the file before this process restarts", _what, problem.TrimEnd('.'));
        }
    }
}
