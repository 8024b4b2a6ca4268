using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Injects only faults that a master should survive, and checks that no failover happens. The master must also keep its write lease, unless the faults slow
/// down the master itself. These faults get their own round, because among other faults one could not tell whether a failover was needed.
/// </summary>
internal sealed class NeedlessFailoverCheck(IReadOnlyList<SimulatedFault> faults, bool isMasterSlowed)
{
    private const double Chance = 0.12;

    /// <summary>
    /// How many INFO polls in a row may find the master without its write lease. A few are tolerated, because a lease renewal can be late and a new slot map
    /// takes a moment to arrive.
    /// </summary>
    private const int PollsWithoutLeaseMax = 2;

    private static readonly string[] AtMaster = ["long-commands", "overload"];
    private static readonly string[] InBackground = ["stalled-fsyncs", "move-slots", "save", "rewrite"];

    /// <summary>
    /// The names of this check's harmless faults (faults that must not cause a failover), as the simulator's <c>--with</c> option accepts them to select runs.
    /// </summary>
    public IEnumerable<string> Features => faults.Select(fault => $"harmless-{fault.Name}");

    /// <summary>Randomly picks a set of faults that the master must survive without a failover; null if this simulation is to inject none.</summary>
    public static NeedlessFailoverCheck? Draw(ClusterOptions options, SimulationRandom random)
    {
        var names = random.Pick(AtMaster, InBackground);
        List<SimulatedFault> faults = [.. FaultSchedule.Known.Where(kind => names.Contains(kind.Name) && kind.Fits(options) && random.Chance(0.7))];
        return faults.Count > 0 && random.Chance(Chance) ? new NeedlessFailoverCheck(faults, isMasterSlowed: names == AtMaster) : null;
    }

    /// <summary>Injects faults that the master should survive into a healthy cluster, and checks that no failover happens.</summary>
    public void Check(FaultContext scene)
    {
        var world = scene.World;
        if (scene.Pick(world.Monitoring.Masters.Where(host => !host.HasSentinel)) is not { } master)
        {
            return;
        }

        world.Count("harmless rounds");
        var (shard, pollsWithoutLease) = (world.Monitoring.ShardOf(master), 0);
        var durationMs = isMasterSlowed ? 8_000 + (8 * Math.Min(world.Options.DownAfterMs, 1_000)) : 6_000;
        foreach (var fault in faults)
        {
            scene.Lasting(durationMs, durationMs, () => scene.Cause(fault, master));
        }

        world.Monitoring.Heard += OnHeard;
        world.Run(durationMs);
        world.Monitoring.Heard -= OnHeard;
        world.Trace.Note("world", "is healed");
        scene.RepairAll();

        void OnHeard(SimulatedHost node, DataNodeInfoReply info)
        {
            // Stop checking the shard if one of its nodes no longer reports a quorum. The shard has then been dissolved, which happens after a while to a shard
            // without slots.
            if (shard.Contains(node) && world.Options.HasQuorum && info.Quorum is null)
            {
                shard.Clear();
            }

            if (!shard.Contains(node) || !master.IsWanted)
            {
                return;
            }

            if (node != master && info.IsMaster)
            {
                world.Fail("need", $"{node.Name} has replaced {master.Name}, which lived and did its work");
            }

            if (node == master && !isMasterSlowed)
            {
                pollsWithoutLease = info["write_lease"] == "held" ? 0 : pollsWithoutLease + 1;
            }

            if (pollsWithoutLease > PollsWithoutLeaseMax)
            {
                world.Fail("lease", $"{master.Name} has had no lease for a second, though all processes run and reach each other");
            }
        }
    }
}
