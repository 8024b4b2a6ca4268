using Akka.Actor;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// Schedules work to run inside an actor by sending the actor messages. The actor must pass each <see cref="ScheduledActorWork"/> to <see cref="Run"/>.
/// </summary>
internal sealed class ActorWorkScheduler(IActorRef self, ITimerScheduler timers) : IActorWorkScheduler
{
    /// <inheritdoc/>
    public void Post(Action work) => self.Tell(new ScheduledActorWork(this, work), ActorRefs.NoSender);

    /// <inheritdoc/>
    public void StartTimer(string name, TimeSpan delay, Action work) => timers.StartSingleTimer(name, new ScheduledActorWork(this, work), delay);

    /// <inheritdoc/>
    public void StartPeriodicTimer(string name, TimeSpan delay, TimeSpan interval, Action work) =>
        timers.StartPeriodicTimer(name, new ScheduledActorWork(this, work), delay, interval);

    /// <inheritdoc/>
    public void CancelTimer(string name) => timers.Cancel(name);

    /// <summary>
    /// Runs scheduled work, unless it was scheduled before the actor restarted: the mailbox survives a restart, but the objects of the old actor instance must
    /// not act any more.
    /// </summary>
    public void Run(ScheduledActorWork work)
    {
        if (work.Owner == this)
        {
            work.Action();
        }
    }

    /// <summary>The message by which an actor is asked to run a scheduled action.</summary>
    internal sealed record ScheduledActorWork(ActorWorkScheduler Owner, Action Action);
}
