namespace AkkaKv.Node.Router;

/// <summary>Periodic work that runs only while it is needed, so that an idle router has no timer.</summary>
/// <param name="router">Receives <see cref="StartTicker"/>, and then calls <see cref="Tick"/> periodically.</param>
/// <param name="interval">The period.</param>
/// <param name="work">The work; returns whether it must run again.</param>
internal sealed class Ticker(IMailbox router, TimeSpan interval, Func<bool> work)
{
    private int _isRunning;

    /// <summary>The period.</summary>
    public TimeSpan Interval => interval;

    /// <summary>Starts the ticks unless they are running. Safe from any thread.</summary>
    public void Request()
    {
        if (Volatile.Read(ref _isRunning) == 0 && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            router.Post(new StartTicker(this));
        }
    }

    /// <summary>Runs the work. Returns false if the timer is to be cancelled.</summary>
    public bool Tick()
    {
        if (work())
        {
            return true;
        }

        Interlocked.Exchange(ref _isRunning, 0);

        // Run the work once more: a request made during the first run saw the timer as still running.
        if (work())
        {
            Request();
        }

        return false;
    }
}

/// <summary>To the router: start the timer of this ticker.</summary>
internal sealed record StartTicker(Ticker Ticker);
