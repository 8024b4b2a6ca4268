using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// The actor system's scheduler: one thread that sleeps until the next entry is due. Akka's own wakes at every tick, which was most of what a node did at rest. The
/// entries stand in a heap, so there is no tick. What repeats at a multiple of the beat falls due on it, together: each connection of remoting has timers of its own, and a
/// machine at rest pays for every time that it is woken, hardly for what is done then.
/// </summary>
public sealed class SleepingScheduler : SchedulerBase, IDisposable
{
    private static readonly long Beat = TimeSpan.FromMilliseconds(50).Ticks;

    private readonly PriorityQueue<Entry, long> _entries = new();
    // The processes of one machine share its clock; they need not all wake in the same moment.
    private readonly long _offset = Random.Shared.NextInt64(TimeSpan.TicksPerSecond);
    private readonly object _lock = new();
    private readonly Thread _thread;
    private int _entriesAfterPurge = 64;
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
    protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Add(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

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
            Enqueue(entry, interval is { Ticks: > 0 } repeated && repeated.Ticks % Beat == 0 ? OnBeat(dueTicks, Beat) : dueTicks);
        }
    }

    private long OnBeat(long dueTicks, long beat) => (((dueTicks + _offset + beat - 1) / beat) * beat) - _offset;

    /// <summary>
    /// Counts from when it was due, so that the rate does not drift. What repeats once or several times a second gets into step with all else that does, by one interval that is up to
    /// half longer or shorter.
    /// </summary>
    private long NextDue(long dueTicks, long interval) => interval > 0 && interval % Beat == 0 && TimeSpan.TicksPerSecond % interval == 0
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
        if (ReferenceEquals(_entries.Peek(), entry)) Monitor.Pulse(_lock);
    }

    private void Run()
    {
        // Everybody waits for this thread: what it tells an actor is not executed on it.
        InlineDispatcher.SpareThisThread();
        while (true)
        {
            Entry? due = null;
            lock (_lock)
            {
                if (_stopped) return;
                if (!_entries.TryPeek(out var next, out var dueTicks))
                {
                    Monitor.Wait(_lock);
                }
                else if (dueTicks - Monotonic().Ticks is > 0 and var waitTicks)
                {
                    Monitor.Wait(_lock, (int)Math.Min(int.MaxValue, (waitTicks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond));
                }
                else
                {
                    due = next;
                    _entries.Dequeue();
                    if (due.Interval is { } interval && !due.IsCanceled) Enqueue(due, NextDue(dueTicks, interval.Ticks));
                }
            }
            if (due is null || due.IsCanceled) continue;
            try
            {
                due.Action();
            }
            catch (Exception e)
            {
                Log.Error(e, "A scheduled action failed.");
            }
        }
    }

    private static TimeSpan Monotonic() => Stopwatch.GetElapsedTime(0);

    private sealed record Entry(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCanceled => Cancelable is { IsCancellationRequested: true };
    }
}
