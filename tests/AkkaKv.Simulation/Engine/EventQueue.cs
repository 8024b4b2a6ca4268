namespace AkkaKv.Simulation.Engine;

/// <summary>
/// The simulation's virtual clock and its queue of future events. Events due in the same microsecond run in the order in which they were scheduled.
/// </summary>
internal sealed class EventQueue
{
    private const int EventsPerInstantMax = 200_000;

    /// <summary>The most events that a simulation may run for each of its clusters: about thirty times as many as in a usual one.</summary>
    private const int EventsPerClusterMax = 3_000_000;

    private readonly PriorityQueue<Action, (long At, long Order)> _events = new();
    private long _order;
    private int _atThisInstant;
    private long _eventsMax = EventsPerClusterMax;

    /// <summary>The simulation time in microseconds. The clocks of the simulated processes deviate from it.</summary>
    public long NowUs { get; private set; }

    public long NowMs => NowUs / 1000;

    /// <summary>The number of events executed so far.</summary>
    public long Count { get; private set; }

    /// <summary>Called when another cluster begins to use this queue. Its heartbeats alone are thousands of events a second.</summary>
    public EventQueue Share()
    {
        _eventsMax += EventsPerClusterMax;
        return this;
    }

    /// <summary>Allows for a cluster that is this many times as large as usual.</summary>
    public void ScaleEventLimit(int factor) => _eventsMax *= factor;

    public void After(long delayUs, Action action) => _events.Enqueue(action, (NowUs + Math.Max(0, delayUs), _order++));

    public void AfterMs(long delayMs, Action action) => After(delayMs * 1000, action);

    /// <summary>Runs the next simulation event. If none is due by <c>endUs</c>, advances the clock to that time instead and returns false.</summary>
    public bool RunNext(long endUs)
    {
        if (!_events.TryPeek(out _, out var next) || next.At > endUs)
        {
            NowUs = Math.Max(NowUs, endUs);
            return false;
        }
        _atThisInstant = next.At == NowUs ? _atThisInstant + 1 : 0;
        if (_atThisInstant > EventsPerInstantMax)
        {
            throw new InvariantViolation("progress", $"{EventsPerInstantMax} events at one instant: somebody asks to be called again and again");
        }

        if (Count == _eventsMax)
        {
            throw new InvariantViolation("progress", $"{_eventsMax} events: something is repeated without end");
        }

        NowUs = next.At;
        Count++;
        _events.Dequeue()();
        return true;
    }
}
