using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Decides when, and on which thread, the stream of commands is written and fsynced. A failed operation is retried until it succeeds. Meanwhile
/// <see cref="Error"/> has the reason, and the unwritten bytes wait in memory.
/// </summary>
/// <remarks>
/// The keyspace never uses the file. Each step of the writer's own worker is one write, one fsync or one queued action. Writing a few bytes takes no longer
/// than waking the worker, so a socket thread does that while the worker sleeps (<see cref="GroupCommit"/>). The thread that uses <see cref="_output"/>
/// holds <see cref="_work"/>.
/// </remarks>
internal sealed class AofWriter
{
    /// <summary>The most bytes that a socket thread writes itself, because its clients wait meanwhile.</summary>
    private const int InlineBytesMax = 512 * 1024;

    /// <summary>After a write of this many milliseconds, socket threads leave the file to the worker for <see cref="InlineBackOffMs"/>.</summary>
    private const long SlowWriteMs = 10;

    /// <summary>The same as <see cref="SlowWriteMs"/>, for a write with an fsync.</summary>
    private const long SlowFsyncMs = 25;

    private const long InlineBackOffMs = 1000;

    private const int Busy = 0;
    private const int Idle = 1;
    private const int Gathering = 2;

    private readonly IClock _clock;
    private readonly IBackgroundWorkRunner _workers;
    private readonly IBackgroundJobThread _worker;
    private readonly Lock _work = new();
    private readonly OpenAofFile _output;
    private readonly BackgroundFsync _background;
    private readonly AofWriteSchedule _pacing = new();
    private readonly AofWriterActionQueue _actions = new();
    private readonly AofBlockBoundaries _boundaries = new();
    private readonly Action _changed;
    private long _released;
    private long _urgentUntil;
    private long _busySinceMs;
    private long _noInlineUntilMs;
    private int _state = Idle;
    private int _isAwaited;
    private int _failures;
    private int _holds;
    private string? _error;
    private int _policy;
    private bool _isFsyncSuspended;
    private bool _isInline;

    /// <summary>
    /// Whether the background worker is using the append-only file. That is the case from when it starts working until it goes to sleep, and permanently once
    /// it has closed the file. Guarded by <see cref="_work"/>.
    /// </summary>
    private bool _workerHasFile;

    /// <param name="machine">Provides the clock and the worker threads.</param>
    /// <param name="stream">The stream of commands. The append-only file gets the bytes that are appended from now on.</param>
    /// <param name="file">The file to append to.</param>
    /// <param name="policy">The <c>appendfsync</c> setting.</param>
    /// <param name="changed">
    /// Called on the writing thread when a write or fsync completes while a client waits for it (<see cref="Await"/>), and when a disk error appears or clears.
    /// </param>
    public AofWriter(MachineServices machine, ReplicationBuffer stream, IAofFile file, FsyncPolicy policy, Action changed)
    {
        (_clock, _workers, _policy, _changed) = (machine.Clock, machine.Workers, (int)policy, changed);
        _output = new OpenAofFile(stream, file, _clock);
        _worker = _workers.StartWorker("aof-writer", Step);
        _background = new BackgroundFsync(_workers, _worker.Wake);
    }

    /// <inheritdoc cref="OpenAofFile.Written"/>
    public long Written => _output.Written;

    /// <inheritdoc cref="OpenAofFile.Fsynced"/>
    public long Fsynced => _output.Fsynced;

    /// <inheritdoc cref="OpenAofFile.UnrepairedFsyncFailures"/>
    public int UnrepairedFsyncFailures => _output.UnrepairedFsyncFailures;

    /// <summary>The length of the append-only file in bytes.</summary>
    public long FileLength => _output.File.Length;

    /// <summary>The current disk error, or null.</summary>
    public string? Error => Volatile.Read(ref _error) ?? (IsOverdue ? "the disk does not respond" : null);

    /// <summary>Whether the disk has been stalled for so long that this counts as an error. Set by the keyspace.</summary>
    public bool IsOverdue { get; set; }

    /// <summary>The offset up to which the stream may be written.</summary>
    public long Released => Volatile.Read(ref _released);

    /// <summary>Whether someone waits for the file; see <see cref="Await"/>.</summary>
    public bool IsAwaited => Volatile.Read(ref _isAwaited) == 1;

    /// <summary>Whether a few bytes are pending, the worker sleeps and the disk has been fast, so that <see cref="TryWriteInline"/> is worthwhile.</summary>
    public bool SuitsInline =>
        CountReleased() is > 0 and <= InlineBytesMax && Volatile.Read(ref _state) != Busy && !_background.IsRunning && Error is null
        && _clock.MonotonicMs >= Volatile.Read(ref _noInlineUntilMs);

    /// <summary>The start time (<see cref="IClock.MonotonicMs"/>) of the running write, or of a running fsync that blocks writes; 0 if there is none.</summary>
    public long BusySinceMs => Volatile.Read(ref _busySinceMs);

    /// <summary>Whether a write or an fsync is under way.</summary>
    public bool IsIoInProgress => BusySinceMs != 0 || _background.IsRunning;

    /// <summary>Whether an fsync is under way beside the writes.</summary>
    public bool IsFsyncingInBackground => _background.IsRunning;

    /// <summary>The <c>appendfsync</c> setting.</summary>
    public FsyncPolicy Policy
    {
        get => (FsyncPolicy)Volatile.Read(ref _policy);
        set => Volatile.Write(ref _policy, (int)value);
    }

    /// <summary>Whether fsyncs are suspended (<c>no-appendfsync-on-rewrite</c>).</summary>
    public bool IsFsyncSuspended
    {
        get => Volatile.Read(ref _isFsyncSuspended);
        set
        {
            if (value == _isFsyncSuspended)
            {
                return;
            }

            Volatile.Write(ref _isFsyncSuspended, value);

            // Wake the worker, because a client may be waiting for an fsync of bytes that were written while fsyncs were suspended.
            _worker.Wake();
        }
    }

    private bool FsyncsAtOnce => _pacing is { Policy: FsyncPolicy.Always, IsFsyncSuspended: false };

    private bool IsFileFree => Volatile.Read(ref _holds) == 0 && !_workerHasFile && !_background.IsRunning && _actions.First is null;

    /// <summary>
    /// Allows the command stream to be written to the append-only file up to the given offset. The offset must lie between two commands and outside a
    /// transaction.
    /// </summary>
    public void Release(long offset)
    {
        _boundaries.Add(offset);
        Volatile.Write(ref _released, offset);
    }

    /// <summary>Wakes the append-only file's worker after new commands were appended. The call is cheap if the worker is already awake.</summary>
    public void Wake()
    {
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _state) == Idle)
        {
            _worker.Wake();
        }
    }

    /// <summary>
    /// Writes the pending bytes on the calling thread, which may block, and fsyncs them with <c>appendfsync always</c>. The caller must report the progress.
    /// Returns false if the bytes are left to the worker.
    /// </summary>
    public bool TryWriteInline()
    {
        if (!_work.TryEnter())
        {
            return false;
        }

        bool wakesWorker;
        try
        {
            // As in Step, count the bytes before reading the queue of actions.
            var waiting = CountReleased();
            if (waiting is 0 or > InlineBytesMax || !IsFileFree || Error is not null)
            {
                return false;
            }

            var (begunMs, hadUnsynced) = (_clock.MonotonicMs, _output.HasUnsynced);
            (_pacing.Policy, _pacing.IsFsyncSuspended, _isInline) = (Policy, IsFsyncSuspended, true);
            Try(AofWriterStep.Write, _boundaries.Limit(Written, waiting, isWhole: true));
            if (FsyncsAtOnce && Volatile.Read(ref _error) is null)
            {
                Try(AofWriterStep.Fsync, 0);
            }

            if (_clock.MonotonicMs is var now && now - begunMs >= (FsyncsAtOnce ? SlowFsyncMs : SlowWriteMs))
            {
                Volatile.Write(ref _noInlineUntilMs, now + InlineBackOffMs);
            }

            // The worker has no timer while there is nothing to fsync or to retry.
            wakesWorker = (_output.HasUnsynced && !hadUnsynced) || Error is not null;
        }
        finally
        {
            _isInline = false;
            _work.Exit();
        }

        if (wakesWorker)
        {
            _worker.Wake();
        }

        return true;
    }

    /// <summary>
    /// Tells the append-only file's writer that someone is waiting for it. Until <see cref="EndAwait"/>, it does not delay writes for batching, and reports
    /// every completed write and fsync. The caller must check the written and fsynced offsets after this call.
    /// </summary>
    public void Await()
    {
        if (Interlocked.Exchange(ref _isAwaited, 1) == 0 && Volatile.Read(ref _state) == Gathering)
        {
            _worker.Wake();
        }
    }

    /// <summary>
    /// Cancels <see cref="Await"/>. Call it when no reply to a client and no confirmation to the master is waiting for the append-only file any more.
    /// </summary>
    public void EndAwait() => Volatile.Write(ref _isAwaited, 0);

    /// <summary>Writes nothing more until the operations that are now in the queue have ended.</summary>
    public void WaitFor(DiskQueue queue)
    {
        Interlocked.Increment(ref _holds);
        queue.Add(() =>
        {
            Interlocked.Decrement(ref _holds);
            _worker.Wake();
        });
    }

    /// <summary>Queues an action that the append-only file's writer performs once the command stream is on disk up to the action's offset.</summary>
    public void Add(AofWriterAction order)
    {
        _actions.Add(order);
        _worker.Wake();
    }

    /// <summary>Has the file fsynced up to an offset of the command stream without delay, whatever the <c>appendfsync</c> setting.</summary>
    public void FsyncSoon(long offset)
    {
        if (Interlocked.Exchange(ref _urgentUntil, offset) != offset)
        {
            _worker.Wake();
        }
    }

    /// <summary>
    /// Blocks until the append-only file is fsynced up to the given offset of the command stream, so use it only for rare events such as a shutdown. Returns an
    /// error message, or null on success.
    /// </summary>
    public string? Flush(long offset, TimeSpan timeMax)
    {
        var failures = Volatile.Read(ref _failures);
        Interlocked.Exchange(ref _urgentUntil, offset);
        _worker.Wake();
        if (!_workers.WaitUntil(() => Fsynced >= offset || Volatile.Read(ref _failures) != failures, timeMax))
        {
            return $"the disk takes longer than {timeMax.TotalSeconds:0} seconds";
        }

        return Fsynced >= offset ? null : Error ?? "the disk failed";
    }

    /// <inheritdoc cref="OpenAofFile.TakeMaxLatencies"/>
    public (long Write, long Fsync) TakeMaxLatencies() => _output.TakeMaxLatencies();

    private long CountReleased() => Math.Max(0, Volatile.Read(ref _released) - _output.Written);

    private WorkerNextStep Step()
    {
        lock (_work)
        {
            _workerHasFile = true;
            Volatile.Write(ref _state, Busy);
            EndBackgroundFsync();
            var now = _clock.MonotonicMs;

            // Count the writable bytes before reading the queue of actions. In the other order, a queued switch to a new file could be missed, and bytes that
            // belong in the new file would go to the old one.
            var released = CountReleased();
            var order = _actions.First;
            if (Volatile.Read(ref _holds) > 0)
            {
                return WorkerNextStep.WhenWoken;
            }

            (_pacing.Policy, _pacing.IsFsyncSuspended) = (Policy, IsFsyncSuspended);
            (_pacing.IsAwaited, _pacing.IsFsyncing) = (Volatile.Read(ref _isAwaited) == 1, _background.IsRunning);
            var waiting = order is null ? released : order.Offset - Written;
            var isUrgent = order is not null || _output.IsFsyncFailing || Interlocked.Read(ref _urgentUntil) > Fsynced;
            var step = _pacing.Next(now, waiting, _output.HasUnsynced, isUrgent, out var waitMs);

            // A queue that is never empty must not put off the fsync of everysec.
            if (step == AofWriterStep.Write && !isUrgent && _pacing.Next(now, 0, _output.HasUnsynced, isUrgent, out _) == AofWriterStep.Fsync)
            {
                step = AofWriterStep.Fsync;
            }

            switch (step)
            {
                case AofWriterStep.Fsync when !isUrgent && !FsyncsAtOnce:
                    _background.Begin(_output.File, Written, _clock.Nanoseconds);
                    return WorkerNextStep.Now;
                case AofWriterStep.Write or AofWriterStep.Fsync:
                    Try(step, _boundaries.Limit(Written, waiting, isWhole: FsyncsAtOnce));
                    return WorkerNextStep.Now;
                default:
                    return order is null || waiting > 0 || _output.HasUnsynced ? Sleep(waiting, awaitsBytes: order is null, waitMs) : Perform(order);
            }
        }
    }

    private WorkerNextStep Sleep(long waiting, bool awaitsBytes, long waitMs)
    {
        // While the append-only file's worker is collecting bytes for a batch, it is woken early only if a client starts to wait for them. While it is idle,
        // any new bytes wake it.
        Interlocked.Exchange(ref _state, waiting > 0 ? Gathering : Idle);
        var hasNews = waiting > 0 ? !_pacing.IsAwaited && Volatile.Read(ref _isAwaited) == 1 : awaitsBytes && CountReleased() > 0;
        if (hasNews)
        {
            return WorkerNextStep.Now;
        }

        _workerHasFile = false;
        return waitMs < 0 ? WorkerNextStep.WhenWoken : new WorkerNextStep((int)Math.Max(1, waitMs));
    }

    private WorkerNextStep Perform(AofWriterAction order)
    {
        _actions.RemoveFirst();
        if (order.Perform(_output.File) is not { } next)
        {
            _background.End();
            _output.Close();
            return WorkerNextStep.Never;
        }

        if (next != _output.File)
        {
            _output.SwitchTo(next);
        }

        return WorkerNextStep.Now;
    }

    private void EndBackgroundFsync()
    {
        if (!_background.TryTake(out var fsync))
        {
            return;
        }

        _output.Apply(fsync);
        if (fsync.Failure is { } failure)
        {
            Failed(failure);
            return;
        }

        _pacing.Fsynced(_clock.MonotonicMs);
        Notify(isNews: Interlocked.Exchange(ref _error, null) is not null, isProgress: true);
    }

    private void Try(AofWriterStep step, long waiting)
    {
        Volatile.Write(ref _busySinceMs, _clock.MonotonicMs);
        try
        {
            if (step == AofWriterStep.Write)
            {
                _output.Write(waiting, keepsUntilFsync: FsyncsAtOnce);
                _pacing.Wrote(_clock.MonotonicMs);
            }
            else
            {
                _output.Fsync();
                _pacing.Fsynced(_clock.MonotonicMs);
            }

            // A successful write does not clear an fsync error: the system accepts writes into its cache even while the disk fails.
            var hadError = !_output.IsFsyncFailing && Interlocked.Exchange(ref _error, null) is not null;
            Notify(isNews: hadError, isProgress: step == AofWriterStep.Fsync || !FsyncsAtOnce);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Failed(e);
        }
        finally
        {
            Volatile.Write(ref _busySinceMs, 0);
        }
    }

    private void Failed(Exception e)
    {
        _pacing.Failed(_clock.MonotonicMs);
        var isNew = Interlocked.Exchange(ref _error, DurableFiles.Reason(e)) is null;
        Interlocked.Increment(ref _failures);
        Notify(isNew, isProgress: false);
    }

    private void Notify(bool isNews, bool isProgress)
    {
        Interlocked.MemoryBarrier();
        if (!_isInline && (isNews || (isProgress && IsAwaited)))
        {
            _changed();
        }
    }
}
