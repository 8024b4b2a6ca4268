namespace AkkaKv.Platform;

/// <summary>Runs work later as a message of the owning actor, so that the work needs no locks. Work is dropped when the actor stops or restarts.</summary>
public interface IActorWorkScheduler
{
    /// <summary>Runs the work after the messages already in the actor's mailbox. Safe from any thread, unlike the other members.</summary>
    void Post(Action work);

    /// <summary>Starts a timer that runs the work once after a delay, replacing any timer with the same name.</summary>
    void StartTimer(string name, TimeSpan delay, Action work);

    /// <summary>Starts a timer that runs the work after a delay and then at an interval, replacing any timer with the same name.</summary>
    void StartPeriodicTimer(string name, TimeSpan delay, TimeSpan interval, Action work);

    /// <summary>Cancels a timer. Its work does not run, even if it is already due.</summary>
    void CancelTimer(string name);
}

/// <summary>Timer helpers for state machines that report the time at which they must next be run.</summary>
public static class ActorWorkSchedulerExtensions
{
    /// <summary>
    /// Schedules the work for a deadline given in milliseconds, with a delay of at least one millisecond. A deadline of <see cref="long.MaxValue"/> cancels the
    /// timer.
    /// </summary>
    public static void SetDeadline(this IActorWorkScheduler turns, string name, long deadlineMs, long nowMs, Action work)
    {
        if (deadlineMs == long.MaxValue)
        {
            turns.CancelTimer(name);
        }
        else
        {
            turns.StartTimer(name, TimeSpan.FromMilliseconds(Math.Max(1, deadlineMs - nowMs)), work);
        }
    }
}
