using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Clusters;

/// <summary>
/// The course of a world of <c>akkakv start</c>. It begins with one machine, and in each round of faults an operator changes the machines.
/// </summary>
internal static class RosterWorld
{
    /// <summary>These worlds have seeds of their own, so that all others stay as they are.</summary>
    public const ulong FirstSeed = 1_000_000_000_000_000;

    private const int MachinesMax = 6;

    /// <summary>The faults that destroy no data, given <c>appendfsync always</c>. Lost machines are the operator's part.</summary>
    private static readonly string[] Faults =
    [
        "kill", "kill-group", "kill-all", "power-cut", "power-cut-group", "crash-at-disk", "crash-at-rename", "terminate", "terminate-all", "pause", "suspend",
        "slow-processor", "slow-disk", "isolate", "split", "cut-from-peers", "cut-some", "firewall", "reset-connections", "stall-connections", "bad-weather",
    ];

    /// <summary>Each action returns false if it does not apply now.</summary>
    private static readonly Func<ClusterSimulation, MachineOperator, bool>[] Actions = [Grow, Grow, Remove, Remove, LoseMachine, LoseDisk];

    /// <summary>The options of a scripted cluster with a roster.</summary>
    public static ClusterOptions Plain => new() { HasRoster = true, Layout = DataNodeLayout.FoundShards, SentinelsShareHosts = true };

    /// <summary>Makes drawn options those of a cluster with a roster.</summary>
    public static ClusterOptions Adapt(ClusterOptions drawn) => Plain with
    {
        AppendFsync = "always",
        DownAfterMs = drawn.DownAfterMs,
        DataTuning = drawn.DataTuning,
        SentinelTuning = drawn.SentinelTuning,
        ClockDriftMax = drawn.ClockDriftMax,
        DateErrorMaxMs = drawn.DateErrorMaxMs,
        BackgroundDelayMaxUs = drawn.BackgroundDelayMaxUs,
        Weather = drawn.Weather,
        JoiningNeedsConvergence = drawn.JoiningNeedsConvergence,
        HasPassword = drawn.HasPassword,
        Workload = drawn.Workload with
        {
            Kinds = [.. drawn.Workload.Kinds.Where(kind => kind != Workloads.WorkloadKind.Cache).DefaultIfEmpty()],
            HasSearch = false,
        },
    };

    /// <summary>Draws the kinds of fault of one world.</summary>
    public static string[] DrawFaults(SimulationRandom random) => [.. Faults.Where(name => name == "kill" || random.Chance(0.2))];

    /// <summary>Plays the rounds, while the clients work.</summary>
    public static void Play(ClusterSimulation world, FaultSchedule faults, CatalogChecker? catalog)
    {
        var machines = new MachineOperator(world);
        for (var rounds = world.Random.Between(3, 6); rounds > 0; rounds--)
        {
            while (!world.Random.Pick(Actions)(world, machines))
            {
            }

            faults.Begin();
            world.Run(world.Random.Between(5_000, 15_000));
            faults.Heal();
            if (machines.Await(RecoveryCheck.DurationMaxMs) is { } missing)
            {
                throw new InvariantViolation("convergence", missing);
            }

            catalog?.Check();
        }
    }

    private static bool Grow(ClusterSimulation world, MachineOperator machines)
    {
        var count = Math.Min(MachinesMax - machines.Machines.Count, world.Random.Pick(1, 2, 3));
        world.Hosts.Where(host => host is { IsWanted: false, Process: null }).Take(count).ToList().ForEach(machines.Join);
        return count > 0;
    }

    private static bool Remove(ClusterSimulation world, MachineOperator machines)
    {
        if (machines.Machines.Count <= 3)
        {
            return false;
        }

        machines.Remove(machines.Machines[(int)world.Random.Between(0, 2)]);
        return true;
    }

    private static bool LoseMachine(ClusterSimulation world, MachineOperator machines)
    {
        if (PickVictim(world, machines) is not { } victim)
        {
            return false;
        }

        machines.Destroy(victim);
        machines.Remove(victim);
        if (machines.Machines.Count % 3 == 2)
        {
            machines.Join(world.Hosts.First(host => host is { IsWanted: false, Process: null } && host != victim));
        }

        return true;
    }

    private static bool LoseDisk(ClusterSimulation world, MachineOperator machines)
    {
        if (PickVictim(world, machines) is not { } victim)
        {
            return false;
        }

        victim.Kill();
        machines.Join(victim);
        return true;
    }

    /// <summary>Picks a machine, if the cluster promises to survive the loss of any one.</summary>
    private static SimulatedHost? PickVictim(ClusterSimulation world, MachineOperator machines) =>
        machines.Machines.Count >= 3 && world.Monitoring.Masters.All(master => world.Monitoring.InfoOf(master)!["quorum_nodes_present"] == "3")
            ? world.Random.Pick([.. machines.Machines])
            : null;
}
