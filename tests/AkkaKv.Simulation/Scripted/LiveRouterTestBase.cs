using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A test of how clients find a router among the machines of <c>akkakv start</c>.</summary>
public abstract class LiveRouterTestBase(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private protected SimulatedHost[] Machines { get; private set; } = [];

    private protected void Form(int machines)
    {
        Start(RosterWorld.Plain);
        var admin = new MachineOperator(World);
        foreach (var together in Enumerable.Range(2, machines - 1).GroupBy(number => number > 3))
        {
            together.Select(Node).ToList().ForEach(admin.Join);
            Assert.Null(admin.Await(PatienceMs));
        }

        AwaitFeatureLevel();
        World.Run(4_000);
        Machines = [.. Enumerable.Range(1, machines).Select(Node)];
    }

    private protected SimulatedRespClient ConnectSentinel(SimulatedHost host) => World.Cli.Connect(host, SimulatedClusterTopology.SentinelPort);

    private protected SimulatedRespClient ConnectRouter(SimulatedHost host) => World.Cli.Connect(host, SimulatedClusterTopology.RouterPort);

    /// <summary>A machine's router as sentinels write it.</summary>
    private protected static string RouterOf(SimulatedHost host) => $"{host.Address} {SimulatedClusterTopology.RouterPort}";

    private protected string NamedBy(SimulatedHost host) => Send(ConnectSentinel(host), "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");

    /// <summary>Collects the changes of the router that a machine's sentinel announces from now on.</summary>
    private protected List<string> ListenAt(SimulatedHost host)
    {
        var (link, heard) = (ConnectSentinel(host), new List<string>());
        Assert.Equal("subscribe +switch-master 1", Send(link, "SUBSCRIBE +switch-master"));
        link.Pushed += message => heard.AddRange(message[2].Text.Split(' ', 2) is ["mymaster", var change] ? [change] : []);
        return heard;
    }

    /// <summary>Drops the packets between one machine and the others, to one port or to all. Clients still reach it.</summary>
    private protected FirewallRule[] CutOff(SimulatedHost host, int? port = null)
    {
        FirewallRule[] rules =
        [
            .. Machines.Where(other => other != host).SelectMany(other => (FirewallRule[])
                [new(host.Address, other.Address, port, PacketDeliveryOutcome.Dropped), new(other.Address, host.Address, port, PacketDeliveryOutcome.Dropped)]),
        ];
        World.Fabric.Add(rules);
        return rules;
    }
}
