using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Soak.Faults;

/// <summary>Injects one fault after another until the time is over. After each, the topology must recover by itself.</summary>
internal sealed class FaultRunner(SoakTestCluster topology, RandomFaultPicker menu, NodeRoleMonitor watch, SoakEventLog timeline, RunClock clock, Random random)
{
    /// <summary>
    /// How long the cluster may take after a fault is healed to have one master with all replicas caught up. The limit is generous, because the machine may be
    /// busy.
    /// </summary>
    public static readonly TimeSpan RestMax = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(50);

    private readonly List<ConsistencyViolation> _violations = [];

    /// <summary>The violations found: a topology that did not recover, or a process that exited by itself.</summary>
    public IReadOnlyList<ConsistencyViolation> Violations => _violations;

    /// <summary>The number of faults injected so far.</summary>
    public int Count { get; private set; }

    /// <summary>Injects faults for the given duration. On return the last fault is healed and the topology is stable.</summary>
    public async Task RunAsync(TimeSpan duration, CancellationToken stop)
    {
        await RestAsync("after its start");
        while (clock.NowUs < duration.TotalMicroseconds && !stop.IsCancellationRequested)
        {
            int replaced = watch.Disturbances().Count;
            await Delay(0.5 + (random.NextDouble() * 2.5), stop);
            TemporaryInjectedFault fault = menu.Draw(watch.Master);
            Count++;
            timeline.Note($"**fault {Count}**: {fault.Description}");
            await fault.Begin();
            await Delay(fault.Hold.TotalSeconds, stop);
            await fault.Heal();
            timeline.Note($"fault {Count} is over");
            await RestAsync($"after fault {Count} ({fault.Description})");
            if (fault.SparesMaster && watch.Disturbances().Count > replaced)
            {
                _violations.Add(new ConsistencyViolation("a healthy master stays", "", $"it was replaced around fault {Count} ({fault.Description})"));
            }
        }
    }

    private async Task RestAsync(string when)
    {
        long from = clock.NowUs;
        while (watch.CalmAtUs <= from)
        {
            LookForDead();
            if (clock.NowUs - from > RestMax.TotalMicroseconds)
            {
                timeline.Note($"no rest within {RestMax.TotalSeconds:0} s {when}");
                _violations.Add(new ConsistencyViolation("comes to rest", "", $"not within {RestMax.TotalSeconds:0} s {when}, at {RunClock.Show(from)}"));
                return;
            }
            await Task.Delay(LookAgain);
        }
    }

    private void LookForDead()
    {
        foreach (NodeProcess node in topology.Nodes.Where(node => node.HasDied))
        {
            timeline.Note($"{node.Name} has ended by itself");
            _violations.Add(new ConsistencyViolation("stays alive", node.Name, $"ended by itself at {RunClock.Show(clock.NowUs)}; its log says why"));
            topology.Start(node);
        }
    }

    private static Task Delay(double seconds, CancellationToken stop) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), stop).ContinueWith(_ => { }, TaskScheduler.Default);
}
