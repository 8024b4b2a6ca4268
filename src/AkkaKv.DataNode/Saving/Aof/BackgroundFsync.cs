using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Runs one fsync at a time on a separate thread, so that a slow fsync does not block the AOF writer, whose writes delay client replies. Only the AOF writer
/// may use members other than <see cref="IsRunning"/>.
/// </summary>
/// <param name="workers">Starts the worker thread that runs the fsyncs.</param>
/// <param name="ended">Called on the worker thread when an fsync has returned.</param>
internal sealed class BackgroundFsync(IBackgroundWorkRunner workers, Action ended)
{
    private const int Idle = 0;
    private const int Running = 1;
    private const int Answered = 2;
    private const int Stopped = 3;

    private IBackgroundJobThread? _worker;
    private IAofFile? _file;
    private FsyncResult _result;
    private int _state;

    /// <summary>Whether an fsync is under way, or its result has not been taken yet.</summary>
    public bool IsRunning => Volatile.Read(ref _state) is Running or Answered;

    /// <summary>Begins an fsync; none may be running.</summary>
    /// <param name="file">The append-only file to fsync, which must stay open until the fsync has ended.</param>
    /// <param name="offset">The offset in the AOF's command stream up to which the file has been written.</param>
    /// <param name="nowNanoseconds">The current monotonic time in nanoseconds.</param>
    public void Begin(IAofFile file, long offset, long nowNanoseconds)
    {
        (_file, _result) = (file, new FsyncResult(offset, file.Length, nowNanoseconds, null));
        Volatile.Write(ref _state, Running);
        (_worker ??= workers.StartWorker("aof-fsync", Step)).Wake();
    }

    /// <summary>
    /// Collects the result of a finished background fsync; each result is returned only once. Returns false while the fsync is running, or if none was started.
    /// </summary>
    public bool TryTake(out FsyncResult result)
    {
        if (Volatile.Read(ref _state) != Answered)
        {
            result = default;
            return false;
        }

        (result, _file) = (_result, null);
        Volatile.Write(ref _state, Idle);
        return true;
    }

    /// <summary>Ends the fsync worker thread; no fsync may be running.</summary>
    public void End()
    {
        Volatile.Write(ref _state, Stopped);
        _worker?.Wake();
    }

    private WorkerNextStep Step()
    {
        var state = Volatile.Read(ref _state);
        if (state != Running)
        {
            return state == Stopped ? WorkerNextStep.Never : WorkerNextStep.WhenWoken;
        }

        try
        {
            _file!.Fsync();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _result = _result with { Failure = e };
        }

        Volatile.Write(ref _state, Answered);
        ended();
        return WorkerNextStep.WhenWoken;
    }

    /// <summary>The outcome of an fsync.</summary>
    /// <param name="Offset">The offset in the AOF's command stream up to which the file is now fsynced, unless the fsync failed.</param>
    /// <param name="Length">How long the file was when the fsync began.</param>
    /// <param name="BegunAtNanoseconds">When the fsync began.</param>
    /// <param name="Failure">The error; null if the fsync succeeded.</param>
    public readonly record struct FsyncResult(long Offset, long Length, long BegunAtNanoseconds, Exception? Failure);
}
