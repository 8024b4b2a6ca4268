using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using AkkaKv.Actors.Remoting;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// The actor system's scheduler: one thread that sleeps until the next entry is due. Akka's own wakes at every tick, which was most of what a node did at rest. The
/// entries stand in a heap, so there is no tick. What repeats at a multiple of the beat falls due on it, together: each connection of remoting has timers of its own, and a
/// machine at rest pays for every time that it is woken, hardly for what is done then.
/// </summary>
public sealed class SleepingScheduler : SchedulerBase, IDisposable
{
    private static readonly long Beat = TimeSpan.FromMilliseconds(50).Ticks;

    /// <summary>The cores count whole milliseconds, so their timers for a beat fall due up to this much after it. The beat here is late by as much, and takes them along.</summary>
    private static readonly long Lag = TimeSpan.FromMilliseconds(1.25).Ticks;

    /// <summary>A timer that <see cref="IsIdle"/> still fires once in this time.</summary>
    private static readonly long IdleInterval = TimeSpan.FromSeconds(4).Ticks;

    /// <summary>After so many entries the heartbeats leave, although more entries are due.</summary>
    private const int BatchLengthMax = 128;

    private readonly PriorityQueue<Entry, long> _entries = new();
    private readonly object _lock = new();
    private readonly Thread _thread;
    private int _entriesAfterPurge = 64;
    private long _sleepsUntil = long.MinValue;
    private bool _stopped;

    /// <summary>Creates the scheduler and starts its thread.</summary>
    public SleepingScheduler(Config scheduler, ILoggingAdapter log) : base(scheduler, log)
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "akka-scheduler" };
        _thread.Start();
    }

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => Monotonic();

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => Monotonic();

    /// <summary>Tells by its receiver and interval whether a periodic message can be left out now.</summary>
    internal Func<ICanTell, TimeSpan, bool>? IsIdle { get; set; }

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    /// <summary>Stops the thread; what is not due yet never happens.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _stopped = true;
            _entries.Clear();
            Monitor.Pulse(_lock);
        }
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Add(delay, null, () => receiver.Tell(message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable)
    {
        var toldIn = -1L;
        Add(initialDelay, interval, Tell, cancelable);

        void Tell()
        {
            var period = Monotonic().Ticks / IdleInterval;
            if (period == toldIn && IsIdle?.Invoke(receiver, interval) == true) return;
            toldIn = period;
            receiver.Tell(message, sender);
        }
    }

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) => Add(delay, null, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) => Add(delay, null, action.Run, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        var entry = new Entry(action, interval, cancelable);
        lock (_lock)
        {
            if (_stopped) throw new SchedulerException("The scheduler has been shut down.");
            long dueTicks = Monotonic().Ticks + delay.Ticks;
            bool joinsBeat = interval is { Ticks: > 0 } repeated ? repeated.Ticks % Beat == 0 : delay.Ticks >= Beat / 2 && OnBeat(dueTicks, Beat) - dueTicks <= 2 * Lag;
            Enqueue(entry, joinsBeat ? OnBeat(dueTicks, Beat) : dueTicks);
        }
    }

    /// <summary>The processes of one machine share its clock, and so the beat: a node's timers fire when the sentinels' PINGs wake it anyway.</summary>
    private static long OnBeat(long dueTicks, long beat) => (((dueTicks - Lag + beat - 1) / beat) * beat) + Lag;

    /// <summary>
    /// Counts from when it was due, so that the rate does not drift. What repeats once or several times a second gets into step with all else that does, by one interval that is up to
    /// half longer or shorter.
    /// </summary>
    private static long NextDue(long dueTicks, long interval) => interval > 0 && interval % Beat == 0 && TimeSpan.TicksPerSecond % interval == 0
        ? OnBeat(Math.Max(dueTicks + (interval / 2), Monotonic().Ticks), interval)
        : Math.Max(dueTicks + interval, Monotonic().Ticks);

    private void Enqueue(Entry entry, long dueTicks)
    {
        // Entries that were called off stay in the heap until they are due; when they may be the majority, they are thrown out.
        if (_entries.Count >= 2 * _entriesAfterPurge)
        {
            var kept = _entries.UnorderedItems.Where(item => !item.Element.IsCanceled).ToList();
            _entries.Clear();
            _entries.EnqueueRange(kept);
            _entriesAfterPurge = Math.Max(64, kept.Count);
        }
        _entries.Enqueue(entry, dueTicks);
        if (dueTicks < _sleepsUntil) Monitor.Pulse(_lock);
    }

    private void Run()
    {
        // Everybody waits for this thread: only actors that never wait are executed on it.
        InlineDispatcher.SpareThisThread();
        while (TakeDue(waits: true) is { } first)
        {
            using var batch = HeartbeatBatch.Open();
            Perform(first);
            for (var count = 1; count < BatchLengthMax && TakeDue(waits: false) is { } next; count++)
                Perform(next);
        }
    }

    /// <summary>Null if the scheduler has stopped, or nothing is due and the caller does not wait.</summary>
    private Entry? TakeDue(bool waits)
    {
        lock (_lock)
        {
            while (!_stopped)
            {
                var waitMs = Timeout.Infinite;
                if (_entries.TryPeek(out var next, out var dueTicks))
                {
                    var waitTicks = dueTicks - Monotonic().Ticks;
                    if (waitTicks <= 0 || next.IsCanceled)
                    {
                        _entries.Dequeue();
                        if (next.IsCanceled) continue;
                        if (next.Interval is { } interval) Enqueue(next, NextDue(dueTicks, interval.Ticks));
                        return next;
                    }
                    waitMs = (int)Math.Min(int.MaxValue, (waitTicks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond);
                }
                if (!waits) break;
                _sleepsUntil = next is null ? long.MaxValue : dueTicks;
                Monitor.Wait(_lock, waitMs);
                _sleepsUntil = long.MinValue;
            }
            return null;
        }
    }

    private void Perform(Entry entry)
    {
        try
        {
            entry.Action();
        }
        catch (Exception e)
        {
            Log.Error(e, "A scheduled action failed.");
        }
    }

    private static TimeSpan Monotonic() => Stopwatch.GetElapsedTime(0);

    private sealed record Entry(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCanceled => Cancelable is { IsCancellationRequested: true };
    }
}
