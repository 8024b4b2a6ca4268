using AkkaKv.Platform;

namespace AkkaKv.Router.Host;

/// <summary>Periodic work that runs only while it is needed, so that an idle router has no timer.</summary>
/// <param name="router">The router's mailbox, which receives <see cref="StartOnDemandTimer"/> and then calls <see cref="Tick"/> periodically.</param>
/// <param name="interval">The interval between two runs of the periodic work.</param>
/// <param name="work">The periodic work; returns whether it must run again.</param>
internal sealed class OnDemandTimer(IMailbox router, TimeSpan interval, Func<bool> work)
{
    private int _isRunning;

    /// <summary>The interval between two runs of the periodic work.</summary>
    public TimeSpan Interval => interval;

    /// <summary>Starts the periodic work's timer unless it is running. Safe from any thread.</summary>
    public void Request()
    {
        if (Volatile.Read(ref _isRunning) == 0 && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            router.Post(new StartOnDemandTimer(this));
        }
    }

    /// <summary>Runs the periodic work once. Returns false if the timer is to be cancelled.</summary>
    public bool Tick()
    {
        if (work())
        {
            return true;
        }

        Interlocked.Exchange(ref _isRunning, 0);

        // Run the periodic work once more. Another thread may have requested it just before the timer was marked as stopped, and that request would otherwise
        // be lost.
        if (work())
        {
            Request();
        }

        return false;
    }
}

/// <summary>Asks the router to start the timer of the given periodic work.</summary>
internal sealed record StartOnDemandTimer(OnDemandTimer Ticker);
