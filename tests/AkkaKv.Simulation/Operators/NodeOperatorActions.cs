using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>Simulated operator actions: failovers, SENTINEL RESET, BGSAVE, BGREWRITEAOF, and replacing a quorum member.</summary>
internal static class NodeOperatorActions
{
    public static readonly SimulatedFault[] All =
    [
        new("failover", (scene, host) => AtNode(scene, host, "FAILOVER", "TIMEOUT", "2000")),
        new("sentinel-failover", (scene, _) => AtSentinel(scene, "FAILOVER", "COORDINATED")),
        new("forced-failover", (scene, _) => AtSentinel(scene, "FAILOVER")),
        new("sentinel-reset", (scene, _) => AtSentinel(scene, "RESET")),
        new("save", (scene, host) => AtNode(scene, host, "BGSAVE")),
        new("rewrite", (scene, host) => AtNode(scene, host, "BGREWRITEAOF")) { Fits = options => options.AppendFsync is not null },
        new("replace-member", ReplaceMember) { Fits = options => options is { Layout: DataNodeLayout.OneMaster, HasQuorum: true } },
    ];

    /// <summary>Asks a sentinel for the names of its masters.</summary>
    public static void AskMasterNames(ClusterSimulation world, SimulatedHost sentinel, Action<List<string>> done) =>
        world.Cli.Ask(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "MASTERS"],
            reply => done([.. (reply?.Items ?? []).Select(master => master[1].Text)]));

    private static bool AtNode(FaultContext scene, SimulatedHost host, params string[] command)
    {
        if (host.HasData)
        {
            scene.World.Cli.Order(host, command);
        }

        return host.HasData;
    }

    private static bool AtSentinel(FaultContext scene, string subcommand, params string[] options)
    {
        var sentinel = scene.Pick(scene.World.SentinelHosts)!;
        AskMasterNames(scene.World, sentinel, names =>
        {
            if (scene.Pick(names) is { } name)
            {
                scene.World.Cli.Order(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", subcommand, name, .. options]);
            }
        });
        return true;
    }

    /// <summary>
    /// Replaces a quorum member as the manual describes: start the new node with the new member list, give that list to the master, and write it into the other
    /// members' configuration files.
    /// </summary>
    private static bool ReplaceMember(FaultContext scene, SimulatedHost host)
    {
        var world = scene.World;
        var members = world.Topology.QuorumNodes;
        if (!members.Contains(host.Plan) || host.HasSentinel || world.Monitoring.Masters.FirstOrDefault() is not { } master || master == host
            || world.Hosts.FirstOrDefault(other => other is { HasData: true, IsWanted: false }) is not { } added || !scene.Budget.TrySpend(added))
        {
            return false;
        }

        world.Topology.ChangeQuorum([.. members.Where(member => member != host.Plan), added.Plan]);
        added.IsWanted = true;
        added.Start();
        FinishReplacement(world, host);
        return true;
    }

    /// <summary>Repeats the command to change the quorum until a master serves with the new members, and then stops the replaced node.</summary>
    private static void FinishReplacement(ClusterSimulation world, SimulatedHost former)
    {
        const long RetryMs = 2_000;
        var wanted = world.Topology.QuorumNodes.Select(member => member.DataAddress).ToHashSet();
        if (world.Monitoring.Masters.Any(master => master != former && wanted.SetEquals(world.Monitoring.InfoOf(master)!.Quorum?.Members ?? [])))
        {
            former.IsWanted = false;
            former.Terminate();
            return;
        }

        var router = world.Hosts.First(host => host.HasRouter);
        world.Cli.Order(router, SimulatedClusterTopology.RouterPort, ["CONFIG", "SET", "quorum-nodes", string.Join(' ', wanted)],
            _ => world.Queue.AfterMs(RetryMs, () => FinishReplacement(world, former)));
    }
}
