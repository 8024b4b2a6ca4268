using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// A simulated fault that disconnects a replica and overflows its master's replication backlog, so that the replica needs a full resynchronisation. The normal
/// workloads seldom write enough to cause that.
/// </summary>
internal static class BacklogOverflowFault
{
    public static readonly SimulatedFault[] All = [new("fall-behind", FallBehind)];

    /// <summary>
    /// The size of the value that pushes a replica's offset out of the replication backlog. It must be this large because the backlog is trimmed only in blocks
    /// of 64 KB.
    /// </summary>
    private const int BulkLength = 150_000;

    private const int KeyTriesMax = 16;
    private const long AbsenceMs = 600;

    private static bool FallBehind(FaultContext scene, SimulatedHost replica)
    {
        var world = scene.World;
        if (world.Monitoring.InfoOf(replica) is not { IsMaster: false } info
            || world.Monitoring.Masters.FirstOrDefault(host => host.Address == info.MasterHost) is not { } master)
        {
            return false;
        }

        List<FirewallRule> rules = [new FirewallRule(replica.Address, master.Address, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Rejected)];
        world.Fabric.Add(rules);
        scene.RepairAfter(AbsenceMs, () => world.Fabric.Remove(rules));
        foreach (var end in world.Fabric.OpenEnds.Where(end => end.Host == replica.Address && end.Peer.Host == master.Address
            && end.Peer.Port == SimulatedClusterTopology.DataPort).ToList())
        {
            end.Reset();
            end.Peer.Reset();
        }

        world.Cli.Order(master, ["CONFIG", "SET", "repl-backlog-size", "16kb"]);

        // Write only to the first cluster. Any other cluster is the target of a copy or restore, to which only the backup tool may write.
        if (world == world.Sites[0])
        {
            WriteBulk(world, master, attempt: 0);
        }

        return true;
    }

    /// <summary>Finds a key name that hashes to one of the master's slots, and sets that key to a large value that expires almost at once.</summary>
    private static void WriteBulk(ClusterSimulation world, SimulatedHost master, int attempt) =>
        world.Cli.Ask(master, SimulatedClusterTopology.DataPort, ["EXISTS", $"bulk:{attempt}"], reply =>
    {
        if (reply is { IsError: false })
        {
            world.Cli.Ask(master, SimulatedClusterTopology.DataPort, ["SET", $"bulk:{attempt}", new string('x', BulkLength), "PX", "50"], _ => { });
        }
        else if (reply is not null && attempt < KeyTriesMax)
        {
            WriteBulk(world, master, attempt + 1);
        }
    });
}
