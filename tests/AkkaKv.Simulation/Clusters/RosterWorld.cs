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
    /// <summary>
    /// From this seed on, all worlds are of machines, apart from <see cref="LiveRuleWorlds"/> and <see cref="ProtectedQueueWorlds"/>.
    /// Below it, every third is.
    /// </summary>
    public const ulong FirstSeed = 1_000_000_000_000_000;

    private const int MachinesMax = 6;

    /// <summary>The faults that apply to machines. Lost machines and disks are the operator's part.</summary>
    private static readonly string[] Faults =
    [
        "kill", "kill-group", "kill-all", "power-cut", "power-cut-group", "crash-at-disk", "crash-at-rename", "terminate", "terminate-all", "pause", "suspend",
        "slow-processor", "slow-disk", "isolate", "split", "cut-from-peers", "cut-some", "firewall", "reset-connections", "stall-connections", "bad-weather",
        "remount", "crash-in-write", "full-disk", "failing-writes", "failing-fsyncs", "failing-renames", "date-jump", "rewrite",
    ];

    /// <summary>Each action returns false if it does not apply now.</summary>
    private static readonly Func<ClusterSimulation, MachineOperator, bool>[] Actions = [Grow, Grow, Remove, Remove, LoseMachine, LoseDisk, ChangeAddresses];

    /// <summary>Whether a seed's world is one of machines.</summary>
    public static bool Has(ulong seed) =>
        (seed >= FirstSeed && !LiveRuleWorlds.Has(seed) && !ProtectedQueueWorlds.Has(seed)) || (seed % 3 == 0 && !PinnedSeeds.WithoutMachines.Contains(seed));

    /// <summary>Whether the operator of a seed's world rotates the secrets. Lower seeds keep their worlds, because some have found bugs.</summary>
    public static bool Rotates(ulong seed) => seed >= FirstSeed + 1_000 && seed % 2 == 0;

    /// <summary>Whether a seed's world splits on need. The others have a shard for every three machines, as clusters of the last release do.</summary>
    public static bool SplitsOnNeed(ulong seed) => LiveRuleWorlds.Has(seed) || (seed >= FirstSeed + 20_000_000 && seed % 3 != 0);

    /// <summary>The options of a scripted cluster with a roster.</summary>
    public static ClusterOptions Plain => new() { HasRoster = true, Layout = DataNodeLayout.FoundShards, SentinelsShareHosts = true };

    /// <summary>
    /// Makes drawn options those of a cluster with a roster. Half of the worlds keep the settings of <c>akkakv start</c>, apart from the memory of a cache.
    /// </summary>
    public static ClusterOptions Adapt(ClusterOptions drawn, SimulationRandom random)
    {
        var shipped = Plain with
        {
            HasPassword = true,
            MaxMemoryBytes = drawn.HasBulkWriter ? 0 : drawn.MaxMemoryBytes,
            Eviction = drawn.Eviction,
            EvictsByModification = drawn.EvictsByModification,
            ClockDriftMax = drawn.ClockDriftMax,
            DateErrorMaxMs = drawn.DateErrorMaxMs,
            BackgroundDelayMaxUs = drawn.BackgroundDelayMaxUs,
            Weather = drawn.Weather,
            JoiningNeedsConvergence = drawn.JoiningNeedsConvergence,
            Workload = drawn.Workload with { RedisVersion = Definitions.RedisVersion.Redis88, HasSearch = false },
        };
        return random.Chance(0.5) ? shipped : shipped with
        {
            AppendFsync = random.Pick("everysec", "always"),
            DownAfterMs = drawn.DownAfterMs,
            DataTuning = drawn.DataTuning,
            SentinelTuning = drawn.SentinelTuning,
        };
    }

    /// <summary>Draws the kinds of fault of one world.</summary>
    public static string[] DrawFaults(SimulationRandom random) => [.. Faults.Where(name => name == "kill" || random.Chance(0.2))];

    /// <summary>Plays the rounds, while the clients work.</summary>
    public static void Play(ClusterSimulation world, FaultSchedule faults, CatalogChecker? catalog)
    {
        var machines = new MachineOperator(world);
        var power = new PowerLossChecker(world);
        var recovery = new MachineRecoveryCheck(world, machines, faults.Budget, power);
        var password = world.Options.RotatesSecrets ? new PasswordRotator(world, machines) : null;
        var token = world.Options.RotatesSecrets ? new TokenRotator(world, machines) : null;
        for (var rounds = world.Random.Between(3, 5); rounds > 0; rounds--)
        {
            while (!world.Random.Pick(Actions)(world, machines))
            {
            }

            // Only a cache has enough data to need a second shard.
            if (world.Options.SplitsOnNeed && world.Random.Chance(0.5))
            {
                machines.SetMinShards(world.Random.Pick(1, 2, 3, 4));
            }

            password?.TakeStep();
            token?.TakeStep();
            faults.Begin();
            world.Run(world.Random.Between(5_000, 15_000));
            faults.Heal();
            if (machines.Machines.Count >= 3 && world.Random.Chance(0.5))
            {
                new StatusPromiseCheck(world, machines).Check();
            }

            if (world.Random.Chance(0.25))
            {
                CutAllPower(world, faults.Budget);
            }

            recovery.Await();
            RuleChangeCheck.AwaitEnd(world);
            token?.Check();
            password?.Check();
            power.Check();
            catalog?.Check();
        }

        power.Finish();
    }

    /// <summary>Ends some worlds with one more round, after which the cluster is founded anew from the directories. Eviction would blur the result.</summary>
    public static void EndWithRecovery(ClusterSimulation world, FaultSchedule faults)
    {
        if (world.Options.MaxMemoryBytes > 0 || !world.Random.Chance(0.5))
        {
            return;
        }

        var (machines, check) = (new MachineOperator(world), new SurvivorCheck(world));
        check.Prepare(machines.Machines[0]);
        while (!world.Random.Pick<Func<ClusterSimulation, MachineOperator, bool>>(Grow, Remove)(world, machines))
        {
        }

        faults.Begin();
        world.Run(world.Random.Between(500, 15_000));
        faults.Heal();
        check.Check();
    }

    /// <summary>All machines lose power, at once or as their batteries run out, and return one by one.</summary>
    private static void CutAllPower(ClusterSimulation world, DataLossBudget budget)
    {
        world.Run(world.Random.Between(0, 5_000));
        world.Count("power-cut-all");
        var hosts = world.Hosts.Where(host => host.IsWanted).OrderBy(_ => world.Random.Next()).ToList();
        var gapMaxMs = world.Random.Pick(0, 20, 2_000);
        foreach (var host in hosts)
        {
            budget.NotePowerCut(host);
            host.HoldDown();
            host.CutPower();
            world.Run(world.Random.Between(0, gapMaxMs));
        }

        hosts.ForEach(host => world.Queue.AfterMs(world.Random.Between(500, 4_000), host.Release));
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

        world.Count("lost disks");
        victim.Kill();
        machines.Join(victim);
        return true;
    }

    /// <summary>One machine moves, or all do. They may take each other's addresses.</summary>
    private static bool ChangeAddresses(ClusterSimulation world, MachineOperator machines)
    {
        var moving = world.Random.Chance(0.5) ? machines.Machines : [world.Random.Pick([.. machines.Machines])];
        machines.Move(moving, rotates: moving.Count > 1 && world.Random.Chance(0.5));
        return true;
    }

    /// <summary>Picks a machine, if the cluster promises to survive the loss of any one.</summary>
    private static SimulatedHost? PickVictim(ClusterSimulation world, MachineOperator machines) =>
        machines.Machines.Count >= 3 && new StatusPromiseCheck(world, machines).IsPromised()
            ? world.Random.Pick([.. machines.Machines])
            : null;
}
