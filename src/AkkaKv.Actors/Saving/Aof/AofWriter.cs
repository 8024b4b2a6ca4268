using System.Diagnostics;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Files;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Actors.Saving.Aof;

/// <summary>
/// Writes the stream of commands to its file, and makes the disk take it. What fails is tried again until it succeeds;
/// meanwhile <see cref="Error"/> says what is wrong, and what was to be written waits in memory.
/// </summary>
/// <remarks>
/// It has a thread of its own, so the keyspace never waits for the disk. Giving the system a few bytes takes no longer than waking that thread, so the keyspace's thread does it where
/// the file is free (<see cref="TryWriteHere"/>). <see cref="_work"/> is held by whoever is at the file and its cursors: by the own thread whenever it is awake.
///
/// Offsets count the bytes of the stream; the file also has a checksum line before each write. With <c>always</c> what was written is kept until it was forced: after a failure to force nobody knows what of it the disk has, so it is cut off and
/// written again.
/// </remarks>
internal sealed class AofWriter
{
    /// <summary>More than that is not written on the keyspace's thread, for which everybody waits.</summary>
    private const int HereBytesMax = 64 * 1024;

    /// <summary>The system has let a writer wait for so long: it is busy with the disk, and the keyspace's thread is spared for <see cref="SpareMs"/>.</summary>
    private const long SlowWriteMs = 10;

    private const long SpareMs = 1000;

    /// <summary>The same for making the disk take it.</summary>
    private const long SlowForceMs = 25;

    private const int Busy = 0;
    private const int Idle = 1;
    private const int Gathering = 2;

    private readonly Lock _work = new();
    private readonly BackgroundForce _background;
    private readonly ReplicationCursor _next;
    private readonly ReplicationCursor _unforced;
    private readonly AofBlockWriter _blocks;
    private readonly AofPacing _pacing = new();
    private readonly Queue<AofOrder> _orders = [];
    private readonly Lock _gate = new();
    private readonly AutoResetEvent _arrived = new(initialState: false);
    private readonly Action _changed;
    private IAofFile _file;
    private long _forcedLength;
    private long _released;
    private long _written;
    private long _forced;
    private long _urgentUntil;
    private long _busySinceMs;
    private long _spareUntilMs;
    private int _state;
    private int _isAwaited;
    private int _failures;
    private int _doubts;
    private bool _isForceFailing;
    private long _writeNanosecondsMax;
    private long _forceNanosecondsMax;
    private string? _error;
    private bool _isEnded;
    private int _policy;
    private bool _isForcingSuspended;

    /// <param name="stream">The stream, which begins to be kept with what is appended from now on.</param>
    /// <param name="file">Where it goes.</param>
    /// <param name="policy"><c>appendfsync</c>.</param>
    /// <param name="changed">Called on the writer's thread when somebody waits (<see cref="Await"/>) and something was written, and when errors come or go.</param>
    public AofWriter(ReplicationBuffer stream, IAofFile file, FsyncPolicy policy, Action changed)
    {
        _next = stream.OpenCursor(stream.EndOffset, lagMax: 0);
        _unforced = stream.OpenCursor(stream.EndOffset, lagMax: 0);
        _blocks = new AofBlockWriter(stream.OpenCursor(stream.EndOffset, lagMax: 0));
        (_written, _forced) = (stream.EndOffset, stream.EndOffset);
        (_file, _forcedLength, _policy, _changed) = (file, file.Length, (int)policy, changed);
        _background = new BackgroundForce(() => _arrived.Set());
    }

    /// <summary>The file may get the stream up to this offset, which is between two commands and outside a transaction.</summary>
    public void Release(long offset) => Volatile.Write(ref _released, offset);

    /// <summary>Up to where the operating system has the stream.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>Up to where the disk has it.</summary>
    public long Forced => Volatile.Read(ref _forced);

    /// <summary>What is wrong with the disk at present; null: nothing.</summary>
    public string? Error => Volatile.Read(ref _error);

    /// <summary>The length of the file.</summary>
    public long FileLength => Volatile.Read(ref _file).Length;

    /// <summary>Since when one write, or one fsync for which writes wait, has been under way, <see cref="Environment.TickCount64"/>; 0: none is.</summary>
    public long BusySinceMs => Volatile.Read(ref _busySinceMs);

    /// <summary>Whether the disk is at something.</summary>
    public bool IsAtDisk => BusySinceMs != 0 || _background.IsRunning;

    /// <summary>
    /// How often forcing has failed where nothing could be written again: what the disk has of the file is not known, and only a rewrite makes sure.
    /// </summary>
    public int Doubts => Volatile.Read(ref _doubts);

    /// <summary><c>appendfsync</c>.</summary>
    public FsyncPolicy Policy
    {
        get => (FsyncPolicy)Volatile.Read(ref _policy);
        set => Volatile.Write(ref _policy, (int)value);
    }

    /// <summary>Nothing is forced at present (<c>no-appendfsync-on-rewrite</c>).</summary>
    public bool IsForcingSuspended
    {
        get => Volatile.Read(ref _isForcingSuspended);
        set
        {
            if (value == _isForcingSuspended)
                return;
            Volatile.Write(ref _isForcingSuspended, value);

            // What was written meanwhile may be waited for.
            _arrived.Set();
        }
    }

    /// <summary>Starts writing.</summary>
    public void Start() => DedicatedThread.Start("aof-writer", Run);

    /// <summary>Something was appended to the stream. Cheap where the thread is at work anyway.</summary>
    public void Wake()
    {
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _state) == Idle)
            _arrived.Set();
    }

    /// <summary>
    /// On the thread that appends: writes what waits, unless that would have to be forced at once, or could take long. Who waits for it then has to wait for the writer's thread.
    /// </summary>
    public void TryWriteHere()
    {
        if (Policy == FsyncPolicy.Always && !IsForcingSuspended)
            return;
        var now = Environment.TickCount64;
        if (now < _spareUntilMs || _background.IsRunning || Error is not null || !_work.TryEnter())
            return;
        var isFirst = false;
        try
        {
            var waiting = CountReleased();
            if (waiting is 0 or > HereBytesMax || _isEnded || _background.IsRunning || FirstOrder() is not null)
                return;
            isFirst = _written == _forced;
            Try(AofStep.Write, waiting);
            if (Environment.TickCount64 - now >= SlowWriteMs)
                _spareUntilMs = now + SpareMs;
        }
        finally
        {
            _work.Exit();
        }

        // Its thread sleeps until something is there to be forced.
        if (isFirst)
            _arrived.Set();
    }

    /// <summary>
    /// On the thread that appends: writes what waits and has the disk take it, where that must be done at once (<c>always</c>) and the disk is quick. False: it is left to the writer's thread.
    /// </summary>
    /// <remarks>Nobody is answered before the disk has it, so nobody waits longer for this; and it saves the way to the other thread and back.</remarks>
    public bool TryForceHere()
    {
        var now = Environment.TickCount64;
        if (Policy != FsyncPolicy.Always || IsForcingSuspended || now < _spareUntilMs || Error is not null || !_work.TryEnter())
            return false;
        try
        {
            var waiting = CountReleased();
            if (waiting > HereBytesMax || _isEnded || _background.IsRunning || FirstOrder() is not null)
                return false;
            (_pacing.Policy, _pacing.IsForcingSuspended) = (FsyncPolicy.Always, false);

            // The caller looks itself; only if this fails has it to be told of what comes.
            var isAwaited = Interlocked.Exchange(ref _isAwaited, 0);
            if (waiting > 0)
                Try(AofStep.Write, waiting);
            if (Error is null && _written > _forced)
                Try(AofStep.Force, 0);
            if (Environment.TickCount64 - now >= SlowForceMs)
                _spareUntilMs = now + SpareMs;
            if (Error is null)
                return true;
            Volatile.Write(ref _isAwaited, isAwaited);
            return false;
        }
        finally
        {
            _work.Exit();
        }
    }

    /// <summary>From now on nothing is gathered, and it is told whenever something was written, until <see cref="AwaitNothing"/>. To be followed by a look at where it is.</summary>
    public void Await()
    {
        if (Interlocked.Exchange(ref _isAwaited, 1) == 0 && Volatile.Read(ref _state) == Gathering)
            _arrived.Set();
    }

    /// <summary>Nobody waits any more.</summary>
    public void AwaitNothing() => Volatile.Write(ref _isAwaited, 0);

    /// <summary>Does something when the stream is written up to the order's offset.</summary>
    public void Add(AofOrder order)
    {
        lock (_gate)
            _orders.Enqueue(order);
        _arrived.Set();
    }

    /// <summary>
    /// Waits until the disk has the stream up to an offset; for the end of the process, when nobody is to be served any more. Returns what is wrong, or null.
    /// </summary>
    public string? Flush(long offset, TimeSpan timeMax)
    {
        var failures = Volatile.Read(ref _failures);
        Interlocked.Exchange(ref _urgentUntil, offset);
        _arrived.Set();
        var start = Stopwatch.GetTimestamp();
        while (Forced < offset)
        {
            if (Volatile.Read(ref _failures) != failures)
                return Error ?? "the disk failed";
            if (Stopwatch.GetElapsedTime(start) > timeMax)
                return $"the disk takes longer than {timeMax.TotalSeconds:0} seconds";
            Thread.Sleep(1);
        }

        return null;
    }

    /// <summary>The longest write and the longest fsync since the last call, in nanoseconds.</summary>
    public (long Write, long Force) TakeLongest() =>
        (Interlocked.Exchange(ref _writeNanosecondsMax, 0), Interlocked.Exchange(ref _forceNanosecondsMax, 0));

    private long CountReleased() => Math.Max(0, Volatile.Read(ref _released) - _next.Offset);

    private bool ForcesAtOnce => _pacing is { Policy: FsyncPolicy.Always, IsForcingSuspended: false };

    private void Run()
    {
        // What it tells is executed elsewhere: the disk's thread must not be borrowed for the keyspace.
        InlineDispatcher.SpareThisThread();
        _work.Enter();
        while (!_isEnded)
        {
            EndBackgroundForce();
            var now = Environment.TickCount64;

            // Counted before the orders are looked at: what was released after an order belongs in the next file.
            var released = CountReleased();
            var order = FirstOrder();
            (_pacing.Policy, _pacing.IsForcingSuspended) = (Policy, IsForcingSuspended);
            (_pacing.IsAwaited, _pacing.IsForcing) = (Volatile.Read(ref _isAwaited) == 1, _background.IsRunning);
            var waiting = order is null ? released : order.Offset - _written;
            var isUrgent = order is not null || _isForceFailing || Interlocked.Read(ref _urgentUntil) > _forced;
            var step = _pacing.Next(now, waiting, _written > _forced, isUrgent, out var waitMs);
            switch (step)
            {
                case AofStep.Force when !isUrgent && !ForcesAtOnce:
                    _background.Begin(_file, _written);
                    break;
                case AofStep.Write or AofStep.Force:
                    Try(step, waiting);
                    break;
                default:
                    if (order is null || waiting > 0 || _written > _forced)
                        Sleep(waiting, awaitsBytes: order is null, waitMs);
                    else
                        Perform(order);
                    break;
            }
        }

        _work.Exit();
        _background.End();
        _file.Dispose();
    }

    private void Sleep(long waiting, bool awaitsBytes, long waitMs)
    {
        // With something to write it is awake soon anyway, unless somebody begins to wait for that; else the next bytes shall wake it.
        Interlocked.Exchange(ref _state, waiting > 0 ? Gathering : Idle);
        var hasNews = waiting > 0 ? !_pacing.IsAwaited && Volatile.Read(ref _isAwaited) == 1 : awaitsBytes && CountReleased() > 0;
        if (!hasNews)
        {
            _work.Exit();
            _arrived.WaitOne(waitMs < 0 ? Timeout.Infinite : (int)Math.Max(1, waitMs));
            _work.Enter();
        }

        Volatile.Write(ref _state, Busy);
    }

    private void EndBackgroundForce()
    {
        if (!_background.TryTake(out var forced))
            return;
        Remember(ref _forceNanosecondsMax, forced.BegunAt);
        if (forced.Failure is { } failure)
        {
            // What was to be forced is not in memory any more.
            Interlocked.Increment(ref _doubts);
            _isForceFailing = true;
            Failed(failure);
            return;
        }

        _forcedLength = forced.Length;
        Volatile.Write(ref _forced, forced.Offset);
        _pacing.Forced(Environment.TickCount64);
        Tell(isNews: Interlocked.Exchange(ref _error, null) is not null, isProgress: true);
    }

    private void Try(AofStep step, long waiting)
    {
        Volatile.Write(ref _busySinceMs, Environment.TickCount64);
        try
        {
            if (step == AofStep.Write)
                WriteSome(waiting);
            else
                Force();

            // The system takes writes into its cache even while the disk fails.
            var hadError = !_isForceFailing && Interlocked.Exchange(ref _error, null) is not null;
            Tell(isNews: hadError, isProgress: step == AofStep.Force || !ForcesAtOnce);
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
        _pacing.Failed(Environment.TickCount64);
        var isNew = Interlocked.Exchange(ref _error, DurableFiles.Reason(e)) is null;
        Interlocked.Increment(ref _failures);
        Tell(isNew, isProgress: false);
    }

    private void Tell(bool isNews, bool isProgress)
    {
        Interlocked.MemoryBarrier();
        if (isNews || (isProgress && Volatile.Read(ref _isAwaited) == 1))
            _changed();
    }

    private void WriteSome(long waiting)
    {
        var start = Stopwatch.GetTimestamp();
        _blocks.Write(_file, _next, waiting);
        Volatile.Write(ref _written, _next.Offset);
        if (!ForcesAtOnce)
            _unforced.GoTo(_next);
        Remember(ref _writeNanosecondsMax, start);
        _pacing.Wrote(Environment.TickCount64);
    }

    private void Force()
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            _file.Force();
        }
        catch (IOException)
        {
            _isForceFailing = true;
            WriteAgain();
            throw;
        }

        _isForceFailing = false;
        _unforced.GoTo(_next);
        _forcedLength = _file.Length;
        Volatile.Write(ref _forced, _written);
        Remember(ref _forceNanosecondsMax, start);
        _pacing.Forced(Environment.TickCount64);
    }

    /// <summary>The disk may have lost what it was to be forced to take, and says so only once: what is still here is written once more.</summary>
    private void WriteAgain()
    {
        if (_unforced.Offset != _forced)
        {
            Interlocked.Increment(ref _doubts);
            return;
        }

        _blocks.TakeBack(_file, _forcedLength);
        _next.GoTo(_unforced);
        Volatile.Write(ref _written, _forced);
    }

    private void Perform(AofOrder order)
    {
        lock (_gate)
            _orders.Dequeue();
        var next = order.Perform(_file);
        if (next is null)
        {
            _isEnded = true;
            return;
        }

        if (next == _file)
            return;
        _file.Dispose();
        Volatile.Write(ref _file, next);
        _forcedLength = next.Length;
    }

    private AofOrder? FirstOrder()
    {
        lock (_gate)
            return _orders.TryPeek(out var order) ? order : null;
    }

    private static void Remember(ref long max, long start)
    {
        var nanoseconds = (long)Stopwatch.GetElapsedTime(start).TotalNanoseconds;
        if (nanoseconds > Volatile.Read(ref max))
            Interlocked.Exchange(ref max, nanoseconds);
    }
}
