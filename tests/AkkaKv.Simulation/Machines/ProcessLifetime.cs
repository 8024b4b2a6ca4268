using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Machines;

/// <summary>
/// One run of a simulated process, from start to exit. This class delivers all of the process's events, so the simulation can pause or kill the process at any
/// time.
/// </summary>
internal sealed class ProcessLifetime(EventQueue queue)
{
    private readonly Queue<Action> _waiting = new();
    private long _busyUntilNs;
    private bool _isWakeUpPlanned;
    private int _pauses;

    /// <summary>Whether the process was killed or has exited. Its code may still run to free memory, but nothing that it does has an effect.</summary>
    public bool IsOver { get; private set; }

    public bool IsPaused => _pauses > 0;

    /// <summary>Whether the current simulation event is one that a socket I/O thread would handle in a real process.</summary>
    public bool IsInSocketEvent { get; set; }

    /// <summary>
    /// The simulation time as the process sees it, in nanoseconds. It includes the processor time spent in the current event, which the event queue does not
    /// count.
    /// </summary>
    public long NowNs => Math.Max(queue.NowUs * 1000, _busyUntilNs);

    /// <summary>Simulates the use of CPU time: the process handles its next event only after this time has passed.</summary>
    public void Spend(long nanoseconds) => _busyUntilNs = NowNs + nanoseconds;

    public void After(long delayUs, Action action) => queue.After(delayUs, () => Deliver(action));

    /// <summary>Runs an event in the simulated process: at once if possible, later if the process is paused or busy, and never if it has ended.</summary>
    public void Deliver(Action action)
    {
        if (IsOver)
        {
            return;
        }

        if (_waiting.Count == 0 && CanRun)
        {
            action();
            return;
        }
        _waiting.Enqueue(action);
        PlanWakeUp();
    }

    /// <summary>Pauses the process. Pauses may overlap; it goes on after the last <see cref="Resume"/>.</summary>
    public void Pause() => _pauses++;

    /// <summary>Resumes the process. Threads wake in any order, so the waiting events run in random order.</summary>
    public void Resume(SimulationRandom random)
    {
        if (--_pauses > 0)
        {
            return;
        }

        var waiting = _waiting.OrderBy(_ => random.Next()).ToList();
        _waiting.Clear();
        waiting.ForEach(_waiting.Enqueue);
        PlanWakeUp();
    }

    public void End()
    {
        IsOver = true;
        _waiting.Clear();
    }

    private bool CanRun => !IsPaused && _busyUntilNs / 1000 <= queue.NowUs;

    private void PlanWakeUp()
    {
        if (_isWakeUpPlanned || IsPaused || _waiting.Count == 0)
        {
            return;
        }

        _isWakeUpPlanned = true;
        queue.After((_busyUntilNs / 1000) - queue.NowUs, () =>
        {
            _isWakeUpPlanned = false;
            while (CanRun && _waiting.TryDequeue(out var action))
            {
                action();
            }

            PlanWakeUp();
        });
    }
}
