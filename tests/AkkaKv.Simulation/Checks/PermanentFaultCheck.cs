using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Injects a permanent fault into one master of a healthy cluster, and checks that its shard commits writes again while the fault lasts. The shard must
/// recover, because its other nodes form a majority and can reach the sentinels. Checking only after all faults are repaired would not test this recovery.
/// </summary>
internal sealed class PermanentFaultCheck(SimulatedFault fault)
{
    private const double Chance = 0.3;

    /// <summary>
    /// A network link that goes silent is closed after up to 16 s. The master then waits 3 s for its replicas, and the sentinels wait another 3 s, before the
    /// failover begins.
    /// </summary>
    private const long OutageMaxMs = 24_000;

    /// <summary>
    /// How long the permanent fault may stay in place after the shard has recovered: long enough for the cluster membership to remove a node.
    /// </summary>
    private const long LingerMs = 8_000;

    private static readonly string[] Names = ["isolate", "cut-from-peers", "cut-from-sentinels", "firewall", "pause", "suspend", "foreign-directory"];

    /// <summary>The names that the <c>--with</c> option accepts to select simulations that include this permanent fault.</summary>
    public IEnumerable<string> Features => ["lasting", $"lasting-{fault.Name}"];

    /// <summary>Picks a random permanent fault; null if the simulation has none.</summary>
    public static PermanentFaultCheck? Draw(ClusterOptions options, SimulationRandom random) => options.HasQuorum && random.Chance(Chance)
        ? new PermanentFaultCheck(random.Pick([.. FaultSchedule.Known.Where(kind => Names.Contains(kind.Name) && kind.Fits(options))]))
        : null;

    /// <summary>Runs until the shard serves again, and then repairs the fault.</summary>
    public void Check(FaultContext scene)
    {
        var world = scene.World;
        if (scene.Pick(world.Monitoring.Masters.Where(host => HasAllMembers(world, host))) is not { } master)
        {
            return;
        }

        var (shard, hasHappened) = (world.Monitoring.ShardOf(master), false);
        var limitMs = (2 * world.Options.DownAfterMs) + OutageMaxMs;
        scene.Lasting(limitMs + (2 * LingerMs), long.MaxValue, () => hasHappened = scene.Cause(fault, master));
        if (!hasHappened)
        {
            return;
        }

        world.Count("lasting faults");

        // Wait for the master's lease to expire, because until then it may keep committing writes despite the fault.
        world.Run(world.Options.DownAfterMs);
        var (sinceMs, committed) = (world.Queue.NowMs, new Dictionary<SimulatedHost, long>());
        bool Commits(SimulatedHost node) => world.Monitoring.InfoOf(node) is { IsMaster: true, IsAtWork: true } info && info.AskedAtMs >= sinceMs
            && long.TryParse(info["quorum_committed_offset"], out var offset) && !committed.TryAdd(node, offset) && offset > committed[node];

        // Stop waiting for commits if a node has left the shard. That can happen because a shard without slots is dissolved after a while, or because an
        // operator is still replacing a member.
        bool HasLeft(SimulatedHost node) => !node.IsWanted || world.Monitoring.InfoOf(node) is { Quorum: null };
        if (!world.RunUntil(() => shard.Exists(Commits) || shard.Exists(HasLeft), limitMs))
        {
            throw new InvariantViolation(
                "availability", $"the shard of {master.Name} has committed nothing for {limitMs} ms after {fault.Name}, though its other nodes are well");
        }

        world.Run(scene.Random.Pick(0, 0, 0, LingerMs));
        world.Trace.Note("world", "is healed");
        scene.RepairAll();
    }

    private static bool HasAllMembers(ClusterSimulation world, SimulatedHost master) =>
        world.Monitoring.InfoOf(master) is { Quorum.Members: { Count: >= 3 } members }
        && members.All(name =>
            world.DataHosts.Any(node => node.Plan.DataAddress == name && (node == master || world.Monitoring.InfoOf(node)?.MasterHost == master.Address)));
}
