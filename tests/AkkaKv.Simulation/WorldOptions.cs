using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Simulation.Clients;
using AkkaKv.Simulation.DataNodes;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Faults;
using AkkaKv.Simulation.Networking;
using AkkaKv.Simulation.Sentinels;

namespace AkkaKv.Simulation;

/// <summary>
/// What a world is like. Drawn from the seed, and drawn boldly: a world in which one kind of fault happens all the time finds what a
/// world with a little of everything does not (swarm testing).
/// </summary>
internal sealed record WorldOptions(
    NetworkOptions Network, DataNodeOptions Nodes, SentinelGroupOptions Sentinels, ClientOptions Client, FaultOptions Faults)
{
    private const int WindowBytesMax = 64 * 1024;

    /// <summary>Those behind it are for themes: what a seed draws must not change when there is one more.</summary>
    private const FaultKind LastDrawn = FaultKind.HandOver;

    /// <summary>With less a replica whose connection takes less than clients write is thrown out again and again, as with Redis: such a world never becomes one.</summary>
    private const long RoomyLag = 1024 * 1024;

    /// <summary>Whether masters write by a lease from a majority of the sentinels.</summary>
    public bool Fencing { get; init; }

    /// <summary>Whether clients are answered when a majority of the data nodes has what they wrote. Only with <see cref="Fencing"/>.</summary>
    public bool HasQuorum { get; init; }

    /// <summary>By how much the processes' clocks may run fast or slow.</summary>
    public double ClockDriftMax { get; init; }

    /// <summary>How long a healed cluster may take to be one again.</summary>
    public long ConvergenceMaxMs { get; init; } = 120_000;

    public static HostPort AddressOfNode(int number) => new($"10.0.0.{number}", 7_000 + number);

    /// <summary>
    /// Whether a process that stood still sees first that time has passed, and then what has arrived meanwhile. In a real one that is chance; otherwise here things come in their order.
    /// </summary>
    public bool TimersComeFirst { get; init; }

    /// <summary>The name of its theme, if it has one.</summary>
    public string? Theme { get; init; }

    /// <summary>Whether there is a router, with a client of its own.</summary>
    public bool HasRouter { get; private init; }

    /// <summary>Whether the master dies once more when all is well again (<see cref="LastDeath"/>).</summary>
    public bool HasLastDeath { get; init; } = true;

    /// <summary>Whether a user resets all sentinels but one right after that (SENTINEL RESET), so that they know neither replicas nor each other.</summary>
    public bool ResetsAtLastDeath { get; init; }

    public static WorldOptions Draw(SimulationRandom random)
    {
        var sentinelCount = random.Pick(1, 3, 3, 3, 4, 5);
        var (network, nodes, sentinels) = (DrawNetwork(random), DrawNodes(random), DrawSentinels(random, sentinelCount));
        var client = new ClientOptions(random.Pick(5L, 20L, 100L), random.Pick(10, 100, 2_000), random.Pick(1, 4, 16), random.Pick(0, 0.2));
        if (nodes.Replicas.LagHardMax < RoomyLag && client.BytesPerMs > nodes.WindowBytes * 1_000.0 / network.DelayMaxUs)
            nodes = nodes with { WindowBytes = WindowBytesMax };
        var faults = DrawFaults(random);
        if (random.Chance(0.05))
        {
            // Users change things while nothing fails.
            network = NetworkOptions.Calm;
            sentinels = sentinels with { CrashPerEffect = 0, SlowDiskChance = 0, Settings = sentinels.Settings with { DownAfterMs = 1_000 } };
            faults = faults with { Kinds = UserActions.Kinds };
        }
        else if (faults.Kinds.Count <= 3 && faults.Kinds.Contains(FaultKind.KillMaster))
        {
            // Where nothing but masters dies, it can be judged whom the sentinels choose.
            network = NetworkOptions.Calm;
            sentinels = sentinels with { CrashPerEffect = 0, SlowDiskChance = 0 };
            faults = faults with { Kinds = [FaultKind.KillMaster] };
        }
        // Votes are safe as long as a majority remembers.
        if (sentinelCount < 3)
            faults = faults with { Kinds = [.. faults.Kinds.Where(kind => kind != FaultKind.LoseSentinelDisk)] };
        // A user who forces a failover where no majority can be asked takes over the sentinels' responsibility for there being one leader.
        if (sentinels.CrashPerEffect > 0 || sentinels.SlowDiskChance > 0 || network.LossChance > 0 || network.SpikeChance > 0 || faults.Kinds.Any(CutsSentinels))
            faults = faults with { Kinds = [.. faults.Kinds.Where(kind => kind != FaultKind.ManualFailover)] };
        // Leases rest on monotonic clocks: those may run wrong by a little, and do not jump.
        var fencing = random.Chance(0.7);
        if (fencing)
            faults = faults with { Kinds = [.. faults.Kinds.Where(kind => kind != FaultKind.JumpClock)] };
        return new WorldOptions(network, nodes, sentinels, client, faults) { Fencing = fencing, ClockDriftMax = random.Pick(0, 0.01, 0.05) };
    }

    /// <summary>
    /// The same world with a router. Two clients write more than one does at times, so they write half as often each, and connections take enough for replicas to keep up.
    /// </summary>
    public WorldOptions WithRouter() => HasRouter ? this : this with
    {
        HasRouter = true,
        Client = Client with { WritePeriodMs = 2 * Client.WritePeriodMs },
        Nodes = Nodes with { WindowBytes = WindowBytesMax },
    };

    /// <summary>The same world with a quorum. Leases rest on clocks that do not jump, and with two nodes neither may fail.</summary>
    public static WorldOptions WithQuorum(WorldOptions options) => options with
    {
        HasQuorum = true,
        Fencing = true,
        Nodes = options.Nodes with { Count = Math.Max(3, options.Nodes.Count) },
        Faults = options.Faults with { Kinds = [.. options.Faults.Kinds.Where(kind => kind != FaultKind.JumpClock)] },
    };

    /// <summary>Whether sentinels stand still now and then and nothing else ever goes wrong.</summary>
    public bool OnlySentinelsFreeze => Faults.Kinds is [FaultKind.PauseSentinel] && Network is { SpikeChance: 0, LossChance: 0 } && Sentinels.CrashPerEffect == 0 && !HasLastDeath;

    /// <summary>How long a process waits for a processor at times; 0 where there are enough of them.</summary>
    public long ProcessorWaitMaxMs { get; init; }

    /// <summary>Whether nodes have much to do, machines too, and nothing ever goes wrong.</summary>
    public bool OnlyWorkIsDone => Faults.Kinds is [FaultKind.BusyNode] && Network is { SpikeChance: 0, LossChance: 0 } && Sentinels.CrashPerEffect == 0 && !HasLastDeath;

    /// <summary>Whether masters die one at a time and nothing else ever goes wrong.</summary>
    public bool OnlyMastersDie => Faults.Kinds is [FaultKind.KillMaster] && Network == NetworkOptions.Calm && Sentinels.CrashPerEffect == 0;

    private static NetworkOptions DrawNetwork(SimulationRandom random)
    {
        var delayMinUs = random.Pick(50L, 200L, 5_000L);
        return new NetworkOptions(
            delayMinUs,
            delayMinUs + random.Pick(0L, 500L, 5_000L, 30_000L),
            random.Pick(0, 0.001, 0.02),
            random.Pick(20_000L, 500_000L),
            random.Pick(0, 0.01, 0.1, 0.3),
            random.Pick(0.01, 0.3))
        {
            DuplicateChance = random.Pick(0, 0, 0.05),
        };
    }

    private static DataNodeOptions DrawNodes(SimulationRandom random)
    {
        // A timeout shorter than the period of the PINGs would break every idle link, and rightly so.
        var pingPeriodMs = random.Pick(1_000L, 1_000L, 5_000L);
        var timeoutMs = 3 * pingPeriodMs;
        return DrawNodes(random, pingPeriodMs, timeoutMs);
    }

    private static DataNodeOptions DrawNodes(SimulationRandom random, long pingPeriodMs, long timeoutMs) => new(
        BacklogBytes: random.Pick(16L * 1024, 128L * 1024, 1024L * 1024),
        BacklogTtlMs: random.Pick(0L, 3_000L, 3_600_000L),
        PingPeriodMs: pingPeriodMs,
        ReplicationTimeoutMs: timeoutMs,
        Replicas: new ReplicaSettings(TimeoutMs: timeoutMs, LagHardMax: random.Pick(64L * 1024, 256L * 1024 * 1024)),
        WindowBytes: random.Pick(1_000, WindowBytesMax),
        SavePeriodMs: random.Pick(0L, 2_000L, 10_000L),
        RemembersRole: random.Chance(0.5),
        PushesStatus: random.Chance(0.5),
        LoadMaxMs: random.Pick(1L, 500L))
    {
        Count = random.Pick(2, 3, 3, 3, 3, 4, 5),
        Priorities = random.Chance(0.8) ? [100] : [random.Pick(1, 100), random.Pick(0, 50, 100), random.Pick(100, 200)],
    };

    private static SentinelGroupOptions DrawSentinels(SimulationRandom random, int count) => new(
        new MasterSettings
        {
            Name = "mymaster",
            Address = AddressOfNode(1),
            Quorum = Math.Min(random.Pick(1, 2, 2, 2, 3), count),
            DownAfterMs = random.Pick(200L, 500L, 1_000L, 3_000L),
            FailoverTimeoutMs = random.Pick(3_000L, 10_000L, 30_000L),
            ParallelSyncs = random.Pick(1, 2),
            TrustHardEvidence = random.Chance(0.8),
        },
        GossipFindsPeers: random.Chance(0.5),
        SlowDiskChance: random.Pick(0, 0, 0.05, 0.5),
        SlowDiskMaxMs: random.Pick(10L, 200L, 3_000L),
        CrashPerEffect: random.Pick(0, 0, 0.0005, 0.005))
    {
        Count = count,
    };

    private static FaultOptions DrawFaults(SimulationRandom random)
    {
        var chance = random.Pick(0.15, 0.4, 0.8);
        var kinds = Enum.GetValues<FaultKind>().Where(kind => kind <= LastDrawn).Where(_ => random.Chance(chance)).Where(kind => !UserActions.NeedsHealth(kind)).ToList();
        return new FaultOptions(
            kinds,
            PeriodMaxMs: random.Pick(300L, 2_000L, 8_000L),
            DurationMaxMs: random.Pick(300L, 3_000L, 15_000L),
            BeginMs: random.Pick(0L, 2_000L, 5_000L),
            SafetyMs: random.Pick(10_000L, 20_000L, 40_000L));
    }

    private static bool CutsSentinels(FaultKind kind) => kind
        is FaultKind.KillSentinel or FaultKind.PowerOffSentinel or FaultKind.LoseSentinelDisk or FaultKind.PauseSentinel or FaultKind.JumpClock
        or FaultKind.Isolate or FaultKind.Split or FaultKind.CutSome or FaultKind.CutOneWay or FaultKind.BadWeather or FaultKind.SlowProcess
        or FaultKind.SimulateFailure;
}
