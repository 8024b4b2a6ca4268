using Akka.Dispatch;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Actors;

/// <summary>Stands for the threads that run the mailboxes and timers of one process.</summary>
internal sealed class ActorThreads(Life life, SimulatedClock clock, SimulationRandom random)
{
    private const long HopMaxUs = 60;
    private const long StarvationMaxUs = 30_000;
    private const double StarvationChance = 0.001;
    private const double InlineChance = 0.9;

    private readonly LinkedList<IRunnable> _scheduled = [];
    private readonly List<(string Name, Action Run)> _unordered = [];
    private bool _isBorrowed;

    public Life Life => life;

    public SimulatedClock Clock => clock;

    /// <summary>Runs a mailbox on another thread, which is now and then kept from a processor.</summary>
    public void Schedule(IRunnable mailbox)
    {
        var entry = _scheduled.AddLast(mailbox);
        life.After(random.Between(0, random.Chance(StarvationChance) ? StarvationMaxUs : HopMaxUs), () =>
        {
            if (entry.List is null)
                return;
            _scheduled.Remove(entry);
            mailbox.Run();
        });
    }

    /// <summary>As the product's inline dispatcher does, mostly runs a mailbox on the caller's thread.</summary>
    public void Borrow(IRunnable mailbox)
    {
        if (_isBorrowed || life.IsOver || !random.Chance(InlineChance))
        {
            Schedule(mailbox);
            return;
        }
        _isBorrowed = true;
        try
        {
            mailbox.Run();
        }
        finally
        {
            _isBorrowed = false;
        }
    }

    /// <summary>Collects steps that are asked for in an arbitrary order, and runs them a moment later, sorted.</summary>
    public void RunInOrderOfNames(string name, Action step)
    {
        _unordered.Add((name, step));
        if (_unordered.Count == 1)
            Schedule(new ActionRunnable(RunUnordered));
    }

    /// <summary>Runs the oldest scheduled mailbox ahead of its time. False if there is none.</summary>
    public bool RunNext()
    {
        if (_scheduled.First is not { } first)
            return false;
        _scheduled.Remove(first);
        first.Value.Run();
        return true;
    }

    private void RunUnordered()
    {
        var steps = _unordered.OrderBy(step => step.Name, StringComparer.Ordinal).ToList();
        _unordered.Clear();
        steps.ForEach(step => step.Run());
    }
}
