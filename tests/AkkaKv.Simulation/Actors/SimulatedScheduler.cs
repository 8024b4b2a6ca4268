using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace AkkaKv.Simulation.Actors;

/// <summary>Akka's timers, in virtual time.</summary>
public sealed class SimulatedScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    /// <summary>
    /// Passes the simulated threads to the scheduler's constructor. A thread-static field is the only way, because Akka creates the scheduler by reflection, on
    /// the thread that creates the actor system.
    /// </summary>
    [ThreadStatic]
    private static SimulatedActorThreads? _ofNewSystem;

    private bool _isStopped;

    public override TimeSpan MonotonicClock => TimeSpan.FromMilliseconds(Threads.Clock.MonotonicMs);

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    internal SimulatedActorThreads Threads { get; } = _ofNewSystem ?? throw new InvalidOperationException("The actor system was not created by CreateSystem.");

    protected override DateTimeOffset TimeNow => Threads.Clock.UtcNow;

    /// <summary>Stops the timers. The scheduler is not <see cref="IDisposable"/>, because Akka would dispose it on a thread of the pool.</summary>
    internal void Stop() => _isStopped = true;

    internal static ExtendedActorSystem CreateSystem(string name, Config config, SimulatedActorThreads threads)
    {
        _ofNewSystem = threads;
        try
        {
            return (ExtendedActorSystem)ActorSystem.Create(name, config);
        }
        finally
        {
            _ofNewSystem = null;
        }
    }

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Add(delay, null, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef? sender, ICancelable? cancelable) =>
        Add(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) => Add(delay, null, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) => Add(delay, null, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        Threads.Life.After(Threads.Clock.TrueUs(delay), Elapse);

        void Elapse()
        {
            if (_isStopped || cancelable is { IsCancellationRequested: true })
            {
                return;
            }

            if (interval is { } period)
            {
                Threads.Life.After(Threads.Clock.TrueUs(period), Elapse);
            }

            action();
        }
    }
}
