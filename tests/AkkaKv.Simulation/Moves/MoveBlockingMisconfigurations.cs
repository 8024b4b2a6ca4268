using System.Globalization;
using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Moves;

/// <summary>Simulated operator mistakes that keep a slot move from succeeding: too little memory, or a firewall.</summary>
internal static class MoveBlockingMisconfigurations
{
    private const long RetryMs = 200;

    /// <summary>
    /// The timeout of the simulated operator's commands. It is longer than any process pause, so that a configuration change and the command that undoes it use
    /// the same connection and arrive in order.
    /// </summary>
    private const long TimeoutMs = 60_000;

    public static readonly SimulatedFault[] All =
    [
        new("little-memory", (scene, _) => LimitMemory(scene)) { ChanceMin = 0.2, LastsAllRound = true },

        // A move uses the members' identity, so this one must not stop it.
        new("no-import-rights", (scene, _) => ForAWhile(scene, RevokeRights)) { Fits = options => options.Shards > 1, LastsAllRound = true },

        // Use this fault only if the shards are declared in the configuration. If the sentinels assign the shards, the cluster cannot become stable while the
        // firewall blocks slot moves.
        new("firewall-between-shards", (scene, _) => SeparateShards(scene))
        {
            Fits = options => options is { Layout: DataNodeLayout.DeclaredShards, Shards: > 1, SentinelsShareHosts: false },
            LastsAllRound = true,
        },
    ];

    /// <summary>Blocks a port between two groups of hosts, in both directions.</summary>
    public static List<FirewallRule> Block(
        ClusterSimulation world, IReadOnlyList<SimulatedHost> one, IReadOnlyList<SimulatedHost> other, int port, PacketDeliveryOutcome effect)
    {
        world.Trace.Note("network", $"{effect}: {string.Join(' ', one)} <-> {string.Join(' ', other.Except(one))}, port {port}");
        List<FirewallRule> rules = [.. one.SelectMany(near => other.Except(one)
            .SelectMany(far => new FirewallRule[] { new(near.Address, far.Address, port, effect), new(far.Address, near.Address, port, effect) }))];
        world.Fabric.Add(rules);
        return rules;
    }

    public static void Open(ClusterSimulation world, List<FirewallRule> rules)
    {
        world.Trace.Note("network", $"open again: {string.Join(' ', rules.Select(rule => rule.From).Distinct())}");
        world.Fabric.Remove(rules);
    }

    private static bool ForAWhile(FaultContext scene, Action<FaultContext, SimulatedHost> mistake)
    {
        scene.Later(scene.Random.Between(0, 5_000), () =>
        {
            foreach (var master in scene.World.Monitoring.Masters.Where(_ => scene.Random.Chance(0.7)).ToList())
            {
                mistake(scene, master);
            }
        });
        return true;
    }

    /// <summary>Lowers maxmemory on masters at random times, and on a slot move's target just before the target receives the keys.</summary>
    private static bool LimitMemory(FaultContext scene) =>
        ForAWhile(scene, LimitMemory)
            && MoveFaults.DuringMoves(scene, state => state == ObservedSlotMove.Connecting ? 0.4 : 0, (_, _, target) => LimitMemory(scene, target));

    private static void LimitMemory(FaultContext scene, SimulatedHost master)
    {
        long? usedBytes = null;
        scene.World.Cli.Ask(master, SimulatedClusterTopology.DataPort, ["INFO", "memory"], reply =>
            usedBytes = reply is { IsError: false } ? long.Parse(new DataNodeInfoReply(reply.Text, 0)["used_memory"], CultureInfo.InvariantCulture) : null);
        scene.Later(RetryMs, () =>
        {
            if (usedBytes + scene.Random.Pick(-60_000, -20_000, 0, 20_000, 200_000) is > 0 and var limit)
            {
                Change(scene, master, ["CONFIG", "SET", "maxmemory", $"{limit}"], ["CONFIG", "SET", "maxmemory", $"{scene.World.Options.MaxMemoryBytes}"]);
            }
        });
    }

    private static void RevokeRights(FaultContext scene, SimulatedHost master) =>
        Change(scene, master, ["ACL", "SETUSER", "default", "-cluster|importslots"], ["ACL", "SETUSER", "default", "+@all"]);

    private static void Change(FaultContext scene, SimulatedHost node, string[] change, string[] reversal)
    {
        var world = scene.World;
        var link = world.Cli.Connect(node, SimulatedClusterTopology.DataPort);
        world.Trace.Note("operator", $"sends {node}: {string.Join(' ', change)}");
        link.Send([change], TimeoutMs, (_, _) => { });
        scene.RepairAfter(scene.Random.Between(1_000, 8_000), Reverse);

        void Reverse() => link.Call(reversal, TimeoutMs, reply =>
        {
            world.Trace.Note("operator", $"gets from {node} for {string.Join(' ', reversal)}: {reply?.ToString() ?? "no answer"}");

            // Another operator's CONFIG REWRITE may have saved the mistake, and every restart would then bring it back.
            // A node that is removed keeps its maxmemory, and may join another shard with it.
            if ((node.IsWanted || change[0] == "CONFIG") && HasSaved(node, change[^1]))
            {
                link.Call(["CONFIG", "REWRITE"], TimeoutMs, _ => world.Queue.AfterMs(RetryMs, Reverse));
            }
            else if (reply is { IsError: false } || node.Process is null)
            {
                link.Close();
            }
            else
            {
                world.Queue.AfterMs(RetryMs, Reverse);
            }
        });
    }

    private static bool HasSaved(SimulatedHost node, string text) =>
        node.Disk.Snapshot().Files.Any(
            file => file.Path == $"{node.Directory}/settings.json" && Encoding.Latin1.GetString(file.Bytes).Contains(text, StringComparison.Ordinal));

    /// <summary>Puts a firewall between the shards. The fault is skipped half of the time, because it makes the simulation wait half a minute.</summary>
    private static bool SeparateShards(FaultContext scene)
    {
        var world = scene.World;
        if (scene.Random.Chance(0.5))
        {
            return false;
        }

        scene.Later(scene.Random.Between(0, 8_000), () =>
        {
            var nodes = world.Hosts.Where(host => host.HasData).ToList();
            var rules = Block(
                world, nodes.FindAll(node => node.Plan.Shard == 0), nodes, SimulatedClusterTopology.DataPort,
                scene.Random.Pick(PacketDeliveryOutcome.Rejected, PacketDeliveryOutcome.Dropped));
            world.MoveChecker.RepairAfterMoves(() => Open(world, rules));
        });
        return true;
    }
}
