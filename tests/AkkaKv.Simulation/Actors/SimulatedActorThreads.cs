using Akka.Dispatch;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Actors;

/// <summary>Simulates the threads that run the mailboxes and timers of one process.</summary>
internal sealed class SimulatedActorThreads(ProcessLifetime life, SimulatedClock clock, SimulationRandom random)
{
    private const long HopMaxUs = 60;
    private const long StarvationMaxUs = 30_000;
    private const double StarvationChance = 0.001;
    private const double InlineChance = 0.9;

    private readonly LinkedList<IRunnable> _scheduled = [];
    private readonly List<(string Name, Action Run)> _unordered = [];
    private readonly List<LinkedListNode<IRunnable>> _held = [];
    private bool _isBorrowed;
    private int _keyspaceHolds;
    private int _runningMailboxes;

    public ProcessLifetime Life => life;

    public SimulatedClock Clock => clock;

    /// <summary>Whether an actor is processing messages right now, so that a blocking call would hold up its mailbox.</summary>
    public bool IsInMailbox => _runningMailboxes > 0;

    /// <summary>Runs a mailbox on another simulated thread, with an occasional scheduling delay.</summary>
    public void Schedule(IRunnable mailbox)
    {
        var entry = _scheduled.AddLast(mailbox);
        life.After(random.Between(0, random.Chance(StarvationChance) ? StarvationMaxUs : HopMaxUs), () => RunScheduled(entry));
    }

    /// <summary>
    /// Usually runs the mailbox on the calling thread, as the real inline dispatcher does; otherwise schedules it on another simulated thread.
    /// </summary>
    public void Borrow(IRunnable mailbox, bool isKeyspace)
    {
        if (isKeyspace && _keyspaceHolds > 0)
        {
            _held.Add(_scheduled.AddLast(mailbox));
            return;
        }
        if (_isBorrowed || life.IsOver || !random.Chance(InlineChance))
        {
            Schedule(mailbox);
            return;
        }
        _isBorrowed = true;
        try
        {
            Run(mailbox);
        }
        finally
        {
            _isBorrowed = false;
        }
    }

    /// <summary>Simulates a long command: the keyspace actor processes no message until <see cref="ReleaseKeyspace"/>.</summary>
    public void HoldKeyspace() => _keyspaceHolds++;

    public void ReleaseKeyspace()
    {
        if (--_keyspaceHolds > 0)
        {
            return;
        }

        _held.ForEach(entry => life.After(0, () => RunScheduled(entry)));
        _held.Clear();
    }

    /// <summary>
    /// Collects actions that Akka requests in a nondeterministic order, and runs them a moment later sorted by name, so that the simulation is reproducible.
    /// </summary>
    public void RunInOrderOfNames(string name, Action step)
    {
        _unordered.Add((name, step));
        if (_unordered.Count == 1)
        {
            Schedule(new ActionRunnable(RunUnordered));
        }
    }

    /// <summary>Runs the actor mailbox that was scheduled first, without waiting for its simulated delay. Returns false if no mailbox is scheduled.</summary>
    public bool RunNext()
    {
        if (_scheduled.First is not { } first)
        {
            return false;
        }

        _scheduled.Remove(first);
        first.Value.Run();
        return true;
    }

    private void RunScheduled(LinkedListNode<IRunnable> entry)
    {
        if (entry.List is null)
        {
            return;
        }

        _scheduled.Remove(entry);
        Run(entry.Value);
    }

    private void Run(IRunnable mailbox)
    {
        _runningMailboxes++;
        mailbox.Run();
        _runningMailboxes--;
    }

    private void RunUnordered()
    {
        var steps = _unordered.OrderBy(step => step.Name, StringComparer.Ordinal).ToList();
        _unordered.Clear();
        steps.ForEach(step => step.Run());
    }
}
