using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Failures;

/// <summary>What faults work with, and the list of those that are in force.</summary>
internal sealed class FaultScene(ClusterWorld world, SimulationRandom random, LossBudget budget, long durationMaxMs)
{
    private readonly List<Action> _repairs = [];

    public ClusterWorld World => world;

    public SimulationRandom Random => random;

    public LossBudget Budget => budget;

    /// <summary>Short durations are as likely as long ones, on a logarithmic scale.</summary>
    public long DrawDurationMs() => random.Between(1, durationMaxMs >> random.Pick(0, 0, 0, 2, 5));

    /// <summary>Repairs a fault after a while, or when the world is healed.</summary>
    public void RepairAfter(long durationMs, Action repair)
    {
        // A delegate of its own, because two repairs may be equal.
        Action once = () => repair();
        _repairs.Add(once);
        world.Queue.AfterMs(durationMs, () =>
        {
            if (_repairs.Remove(once))
                repair();
        });
    }

    /// <summary>Keeps a host's process from being started for a while.</summary>
    public void HoldDown(Host host)
    {
        host.HoldDown();
        RepairAfter(DrawDurationMs(), host.Release);
    }

    public void RepairAll()
    {
        var repairs = _repairs.ToList();
        _repairs.Clear();
        repairs.ForEach(repair => repair());
    }

    /// <summary>One of the items; null if there is none.</summary>
    public T? Pick<T>(IEnumerable<T> items)
        where T : class => items.ToList() is { Count: > 0 } list ? list[(int)random.Between(0, list.Count - 1)] : null;

    /// <summary>The hosts that fail together with one: its shard, or all sentinels, or all routers.</summary>
    public List<Host> GroupOf(Host host) =>
        host.HasData ? world.Monitoring.ShardOf(host) : [.. world.Hosts.Where(other => other.Plan.Roles == host.Plan.Roles)];
}
