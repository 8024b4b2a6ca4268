using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using AkkaKv.Actors.Remoting;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// The actor system's scheduler: one thread that sleeps until the next timer is due. Akka's own scheduler wakes at every tick, which dominates the CPU use of
/// an idle node. Timers whose interval is a multiple of 50 ms are aligned to fire together: each remoting connection has its own timers, and a wake-up costs
/// far more than the work done in it.
/// </summary>
public sealed class SleepingScheduler : SchedulerBase, IDisposable
{
    private static readonly long Beat = TimeSpan.FromMilliseconds(50).Ticks;

    /// <summary>
    /// How long after each multiple of 50 ms the scheduler wakes up. Timers are set in whole milliseconds and can fall due slightly after the multiple, so this
    /// delay lets them all fire in one wake-up.
    /// </summary>
    private static readonly long Lag = TimeSpan.FromMilliseconds(1.25).Ticks;

    /// <summary>The interval at which a periodic timer still fires while <see cref="IsIdle"/> says that it has no work.</summary>
    private static readonly long IdleInterval = TimeSpan.FromSeconds(4).Ticks;

    /// <summary>The maximum number of due timers that the scheduler runs before it sends the heartbeats batched so far.</summary>
    private const int BatchLengthMax = 128;

    private readonly PriorityQueue<ScheduledTimer, long> _entries = new();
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

    /// <summary>A callback that decides, from a periodic message's receiver and interval, whether the scheduler may skip sending that message now.</summary>
    internal Func<ICanTell, TimeSpan, bool>? IsIdle { get; set; }

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    /// <summary>Stops the thread and discards the pending entries.</summary>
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
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable)
    {
        var toldIn = -1L;
        Add(initialDelay, interval, Tell, cancelable);

        void Tell()
        {
            var period = Monotonic().Ticks / IdleInterval;
            if (period == toldIn && IsIdle?.Invoke(receiver, interval) == true)
            {
                return;
            }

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
        var entry = new ScheduledTimer(action, interval, cancelable);
        lock (_lock)
        {
            if (_stopped)
            {
                throw new SchedulerException("The scheduler has been shut down.");
            }

            long dueTicks = Monotonic().Ticks + delay.Ticks;
            bool joinsBeat = interval is { Ticks: > 0 } repeated
                ? repeated.Ticks % Beat == 0
                : delay.Ticks >= Beat / 2 && OnBeat(dueTicks, Beat) - dueTicks <= 2 * Lag;
            Enqueue(entry, joinsBeat ? OnBeat(dueTicks, Beat) : dueTicks);
        }
    }

    /// <summary>
    /// Rounds a timer's due time up to the next aligned wake-up time. Processes on one machine share a clock and so use the same wake-up times. A node's timers
    /// therefore fire when the sentinels' PINGs would wake it anyway.
    /// </summary>
    private static long OnBeat(long dueTicks, long beat) => (((dueTicks - Lag + beat - 1) / beat) * beat) + Lag;

    /// <summary>
    /// Computes a periodic timer's next due time from the previous one, so the rate does not drift. A timer that fires once or several times a second is
    /// aligned with similar timers, by making one interval up to 50 % longer or shorter.
    /// </summary>
    private static long NextDue(long dueTicks, long interval) => interval > 0 && interval % Beat == 0 && TimeSpan.TicksPerSecond % interval == 0
        ? OnBeat(Math.Max(dueTicks + (interval / 2), Monotonic().Ticks), interval)
        : Math.Max(dueTicks + interval, Monotonic().Ticks);

    private void Enqueue(ScheduledTimer entry, long dueTicks)
    {
        // Cancelled timers stay in the heap until they are due, so purge them whenever the heap has doubled in size since the last purge.
        if (_entries.Count >= 2 * _entriesAfterPurge)
        {
            var kept = _entries.UnorderedItems.Where(item => !item.Element.IsCanceled).ToList();
            _entries.Clear();
            _entries.EnqueueRange(kept);
            _entriesAfterPurge = Math.Max(64, kept.Count);
        }
        _entries.Enqueue(entry, dueTicks);
        if (dueTicks < _sleepsUntil)
        {
            Monitor.Pulse(_lock);
        }
    }

    private void Run()
    {
        // Every timer depends on the scheduler's thread, so actors that may block must not be run inline on it.
        InlineDispatcher.ExcludeThisThread();
        while (TakeDue(waits: true) is { } first)
        {
            using var batch = DirectFrameBatch.Open();
            Perform(first);
            for (var count = 1; count < BatchLengthMax && TakeDue(waits: false) is { } next; count++)
            {
                Perform(next);
            }
        }
    }

    /// <summary>Takes the next due timer entry. Returns null if the scheduler has stopped, or if nothing is due and the caller does not wait.</summary>
    private ScheduledTimer? TakeDue(bool waits)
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
                        if (next.IsCanceled)
                        {
                            continue;
                        }

                        if (next.Interval is { } interval)
                        {
                            Enqueue(next, NextDue(dueTicks, interval.Ticks));
                        }

                        return next;
                    }
                    waitMs = (int)Math.Min(int.MaxValue, (waitTicks + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond);
                }
                if (!waits)
                {
                    break;
                }

                _sleepsUntil = next is null ? long.MaxValue : dueTicks;
                Monitor.Wait(_lock, waitMs);
                _sleepsUntil = long.MinValue;
            }
            return null;
        }
    }

    private void Perform(ScheduledTimer entry)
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

    private sealed record ScheduledTimer(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCanceled => Cancelable is { IsCancellationRequested: true };
    }
}
