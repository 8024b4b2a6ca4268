using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Failures;

/// <summary>Partitions, firewalls, broken connections and delays.</summary>
internal static class NetworkFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("isolate", (scene, host) => Cut(
            scene, [host.Address], [.. AddressesOf(scene.World.Hosts), .. scene.Random.Chance(0.3) ? [ClusterSimulation.ClientHost] : (string[])[]])),
        new("split", (scene, host) => Split(scene, host, scene.World.Hosts.Where(_ => scene.Random.Chance(0.35)))),
        new("cut-from-peers", (scene, host) => Cut(scene, [host.Address], AddressesOf(scene.GroupOf(host)))),
        new("cut-from-sentinels", (scene, host) => Cut(scene, [host.Address], AddressesOf(scene.World.SentinelHosts))),
        new("cut-some", (scene, host) => Cut(scene, [host.Address], AddressesOf(scene.World.Hosts.Where(_ => scene.Random.Chance(0.3))))),
        new("firewall", RaiseFirewall),
        new("reset-connections", (scene, host) => ForSomeConnections(scene, host, end => { end.Reset(); end.Peer.Reset(); })),
        new("stall-connections", (scene, host) => ForSomeConnections(scene, host, end => Stall(scene, scene.Random.Chance(0.5) ? end : end.Peer))),
        new("stall-replication", StallReplication) { Fits = options => options.HasCongestedReplication, ChanceMin = 1 },
        new("bad-weather", (scene, _) => Storm(scene)),
    ];

    private static List<string> AddressesOf(IEnumerable<SimulatedHost> hosts) => [.. hosts.Select(host => host.Address)];

    private static bool Split(FaultContext scene, SimulatedHost host, IEnumerable<SimulatedHost> others)
    {
        var side = AddressesOf(others.Append(host));
        return Cut(scene, side, [.. AddressesOf(scene.World.Hosts).Except(side)]);
    }

    /// <summary>Simulates a firewall that rejects the host's traffic with TCP resets. To other hosts, it looks as if the host's process had died.</summary>
    private static bool RaiseFirewall(FaultContext scene, SimulatedHost host)
    {
        var others = AddressesOf(scene.Random.Chance(0.5) ? scene.World.Hosts : scene.World.SentinelHosts);
        Block(scene, [host.Address], others, port: null, PacketDeliveryOutcome.Rejected, (true, true));
        foreach (var end in scene.World.Fabric.OpenEnds.Where(end => end.Host == host.Address && end.Peer.Host != host.Address
            && others.Contains(end.Peer.Host)).ToList())
        {
            end.Reset();
            end.Peer.Reset();
        }

        return true;
    }

    /// <summary>
    /// Cuts the network between two groups of hosts: mostly both directions and all ports; sometimes one direction, one port, or by a firewall that rejects.
    /// </summary>
    private static bool Cut(FaultContext scene, List<string> one, List<string> other)
    {
        var random = scene.Random;
        var port = random.Pick<int?>(
            null, null, null, null, SimulatedClusterTopology.DataPort, SimulatedClusterTopology.ClusterPort, SimulatedClusterTopology.ClusterPort);
        var effect = random.Chance(0.2) ? PacketDeliveryOutcome.Rejected : PacketDeliveryOutcome.Dropped;
        Block(scene, one, other, port, effect, random.Pick((true, true), (true, true), (true, true), (true, false), (false, true)));
        return true;
    }

    private static void Block(FaultContext scene, List<string> one, List<string> other, int? port, PacketDeliveryOutcome effect, (bool Out, bool In) directions)
    {
        var (blocksOut, blocksIn) = directions;
        var pairs = one.SelectMany(from => other.Where(to => to != from).Select(to => (From: from, To: to))).ToList();
        List<FirewallRule> rules =
        [
            .. pairs.Where(_ => blocksOut).Select(pair => new FirewallRule(pair.From, pair.To, port, effect)),
            .. pairs.Where(_ => blocksIn).Select(pair => new FirewallRule(pair.To, pair.From, port, effect)),
        ];
        var text =
            $"{string.Join(' ', one)} {(blocksIn ? "<" : "")}-{(blocksOut ? ">" : "")} {string.Join(' ', other)}{(port is null ? "" : $", port {port}")}";
        scene.World.Trace.Note("network", $"{effect}: {text}");
        scene.World.Fabric.Add(rules);
        scene.RepairAfter(scene.DrawDurationMs(), () =>
        {
            scene.World.Trace.Note("network", $"open again: {text}");
            scene.World.Fabric.Remove(rules);
        });
    }

    private static bool ForSomeConnections(FaultContext scene, SimulatedHost host, Action<SimulatedTcpEndpoint> fault)
    {
        var share = scene.Random.Pick(0.2, 1);
        foreach (var end in scene.World.Fabric.OpenEnds.Where(end => end.Host == host.Address && scene.Random.Chance(share)).ToList())
        {
            fault(end);
        }

        return true;
    }

    private static void Stall(FaultContext scene, SimulatedTcpEndpoint end) => end.Stall(1000 * Math.Min(scene.DrawDurationMs(), 5_000));

    /// <summary>
    /// Stalls the replication stream or its acknowledgements for some seconds at all replicas of a master. Clients that wait for the quorum time out, but the
    /// master usually keeps its role, so their writes survive.
    /// </summary>
    private static bool StallReplication(FaultContext scene, SimulatedHost host)
    {
        var shard = scene.GroupOf(host);
        if (!host.HasData || scene.World.Monitoring.Masters.Intersect(shard).FirstOrDefault() is not { } master)
        {
            return false;
        }

        var (addresses, durationUs, stallsStream) = (AddressesOf(shard), 1000 * scene.Random.Between(500, 4_500), scene.Random.Chance(0.5));
        foreach (var end in scene.World.Fabric.OpenEnds.Where(
            end => end.Host == master.Address && end.Port == SimulatedClusterTopology.DataPort && addresses.Contains(end.Peer.Host)))
        {
            (stallsStream ? end : end.Peer).Stall(durationUs);
        }

        return true;
    }

    private static bool Storm(FaultContext scene)
    {
        var usual = scene.World.Options.Weather;
        scene.World.Fabric.Weather = usual with
        {
            DelayMaxUs = scene.Random.Pick(20_000, 100_000),
            SpikeChance = scene.Random.Pick(0.02, 0.2),
            SpikeMaxUs = scene.Random.Pick(200_000, 1_000_000),
        };
        scene.RepairAfter(scene.DrawDurationMs(), () => scene.World.Fabric.Weather = usual);
        return true;
    }
}
