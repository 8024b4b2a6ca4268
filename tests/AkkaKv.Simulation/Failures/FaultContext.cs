using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Failures;

/// <summary>The context in which faults run, and the list of active faults.</summary>
internal sealed class FaultContext(ClusterSimulation world, SimulationRandom random, DataLossBudget budget, long durationMaxMs)
{
    private readonly List<Action> _repairs = [];
    private (long AddedMs, long MaxMs) _duration = (0, long.MaxValue);
    private int _healings;

    public ClusterSimulation World => world;

    public SimulationRandom Random => random;

    public DataLossBudget Budget => budget;

    /// <summary>The names of the faults that were chosen for this simulation.</summary>
    public IReadOnlyList<string> OwnFaults { get; init; } = [];

    /// <summary>Draws a fault's duration. Short durations are as likely as long ones, on a logarithmic scale.</summary>
    public long DrawDurationMs() => Math.Min(_duration.AddedMs + random.Between(1, durationMaxMs >> random.Pick(0, 0, 0, 2, 5)), _duration.MaxMs);

    /// <summary>
    /// Runs an action that injects faults, and keeps their durations between the given bounds. Returns an action that repairs those faults early.
    /// </summary>
    public Action Lasting(long minMs, long maxMs, Action cause)
    {
        var (before, outer) = (_repairs.ToList(), _duration);
        _duration = (minMs, maxMs);
        cause();
        _duration = outer;
        var added = _repairs.Except(before).ToList();
        return () => added.ForEach(Repair);
    }

    /// <summary>Runs an action after a delay, unless all faults have been repaired by then.</summary>
    public void Later(long delayMs, Action action)
    {
        var healings = _healings;
        world.Queue.AfterMs(delayMs, () =>
        {
            if (healings == _healings)
            {
                action();
            }
        });
    }

    /// <summary>Makes a fault happen, and notes that in the trace and the statistics. False if it does not apply.</summary>
    public bool Cause(SimulatedFault fault, SimulatedHost host)
    {
        if (!fault.Fits(world.Options))
        {
            return false;
        }

        world.Trace.Note("fault", $"{fault.Name} at {host.Name}");
        var hasHappened = fault.Happen(this, host);
        if (hasHappened)
        {
            world.Count(fault.Name);
        }
        else
        {
            world.Trace.Note("fault", "does not apply");
        }

        return hasHappened;
    }

    /// <summary>Injects the fault with the given name, as one part of a fault that combines several.</summary>
    public bool Cause(string name, SimulatedHost host) => Cause(FaultSchedule.Known.Single(fault => fault.Name == name), host);

    /// <summary>Repairs a fault after a while, or earlier if fault injection ends.</summary>
    public void RepairAfter(long durationMs, Action repair)
    {
        // Wrap the repair action in a new delegate, so that it has its own identity in the list of pending repairs. The delegates passed for two different
        // repairs may compare equal.
        Action once = () => repair();
        _repairs.Add(once);
        world.Queue.AfterMs(durationMs, () => Repair(once));
    }

    public void RepairWhenHealed(Action repair) => _repairs.Add(repair);

    /// <summary>Keeps a host's process from being started for a while.</summary>
    public void HoldDown(SimulatedHost host)
    {
        host.HoldDown();
        RepairAfter(DrawDurationMs(), host.Release);
    }

    public void RepairAll()
    {
        _healings++;
        var repairs = _repairs.ToList();
        _repairs.Clear();
        repairs.ForEach(repair => repair());
    }

    /// <summary>Picks a random item; null if there is none.</summary>
    public T? Pick<T>(IEnumerable<T> items)
        where T : class => items.ToList() is { Count: > 0 } list ? list[(int)random.Between(0, list.Count - 1)] : null;

    /// <summary>Picks one of the named faults at random, usually from those chosen for this simulation (<see cref="OwnFaults"/>).</summary>
    public string PickFault(string[] names) => (random.Chance(0.8) ? Pick(names.Intersect(OwnFaults)) : null) ?? random.Pick(names);

    /// <summary>The hosts that fail together with a given host: its shard, or all sentinels, or all routers.</summary>
    public List<SimulatedHost> GroupOf(SimulatedHost host) =>
        host.HasData ? world.Monitoring.ShardOf(host) : [.. world.Hosts.Where(other => other.Plan.Roles == host.Plan.Roles)];

    private void Repair(Action repair)
    {
        if (_repairs.Remove(repair))
        {
            repair();
        }
    }
}
