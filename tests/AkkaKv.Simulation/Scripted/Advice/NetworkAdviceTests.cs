using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>Follows the status's advice for machines that run, but do not reach each other.</summary>
public sealed class NetworkAdviceTests(ITestOutputHelper output) : MachineAdviceTestBase(output)
{
    private static ClusterOptions Patient => RosterWorld.Plain with { DownAfterMs = 20_000 };

    [Fact]
    public void A_replica_with_a_closed_data_port()
    {
        Form(3);
        Block(DataPort, [Node(3)]);
        Assert.Contains(Node(3).Address, Expect("node_down", CheckPorts).Text, StringComparison.Ordinal);
        Expect("no_failover", CheckPorts);
        Expect("sentinel_cut_off", "the machines reach each other");
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void A_master_whose_data_port_drops_packets()
    {
        Form(3, Patient);
        Block(DataPort, [Node(1)], PacketDeliveryOutcome.Dropped);
        Expect("node_silent", CheckPorts, at: Node(2));
        Expect("master_down", CheckPorts, at: Node(2));
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void All_data_ports_closed()
    {
        Form(3);
        Block(DataPort, All);
        Expect("no_majority", CheckPorts);
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_machine_that_does_not_reach_the_master()
    {
        Form(3);
        Block(Reject(Node(3), Node(1)));
        Expect("link_down", CheckPorts);
        Block(Reject(Node(3), Node(2)), Reject(Node(3), Node(3)));
        Expect("router_cut_off", "Let clients use another machine", at: Node(3));
        Assert.Equal("kept", Route("GET", "key 0"));
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void One_cluster_port_closed()
    {
        Form(3);
        Block(ClusterPort, [Node(3)]);
        Expect("sentinel_down", CheckPorts);
        Expect("no_spare_sentinel", CheckPorts);
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void All_cluster_ports_closed()
    {
        Form(3);
        Block(ClusterPort, All);
        Expect("no_sentinel_majority", CheckPorts);
        Expect("no_lease", "the machines reach each other");
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void A_machine_that_is_cut_off_altogether()
    {
        Form(3);
        Block(ClusterPort, [Node(3)]);
        Block(DataPort, [Node(3)]);
        World.Run(10_000);
        Expect("machine_down", "check its network");
        Assert.Single(Status.Problems);
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void Voters_that_do_not_reach_a_master_that_serves()
    {
        Form(4, Patient);
        Block(Reject(Node(1), Node(1)), Reject(Node(3), Node(1)));
        Expect("sentinels_behind", CheckPorts, at: Node(4));
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void A_new_shard_whose_machines_do_not_reach_each_other()
    {
        Form(3);
        SimulatedHost[] added = [Node(4), Node(5), Node(6)];
        Block([.. added.SelectMany(one => added.Except([one]).Select(other => Reject(one, other)))]);
        Array.ForEach(added, Operator.Join);
        Expect("empty_shard", CheckPorts);
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void A_new_machine_with_a_closed_cluster_port()
    {
        Form(3);
        Operator.Join(Node(4));
        Block(ClusterPort, [Node(4)]);
        Assert.Contains("not been admitted", Expect("no_sentinel", CheckPorts, at: Node(4)).Text, StringComparison.Ordinal);
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void A_founder_that_does_not_reach_itself()
    {
        Launch(RosterWorld.Plain);
        Block(new FirewallRule(Node(1).Address, Node(1).Address, Port: null, PacketDeliveryOutcome.Rejected));
        Expect("no_slot_map", CheckPorts);
        OpenPorts();
        AwaitOrder();
        WriteKeys();
        Join(Node(2), Node(3));
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Keys_that_wait_for_another_shard()
    {
        Form(6);
        var coordinator = HostAt(Status.Shards[0].Nodes[0].Address.Split(':')[0]);
        SimulatedHost[] own = [.. World.Monitoring.ShardOf(coordinator)];
        SimulatedHost[] replicas = [.. own.Except([coordinator])];
        var client = World.Cli.Connect(coordinator, SimulatedClusterTopology.RouterPort);
        Assert.Equal("OK", Ask(client, "MSET", "{b}n", "0", "{a}n", "0"));

        // The other shard has locked its key when the link is cut, and the decision waits for the coordinator's replicas.
        Pause(replicas);
        client.Call(["MSET", "{b}n", "1", "{a}n", "1"], PatienceMs, _ => { });
        World.Run(100);
        Block([.. All.Except(own).SelectMany(other => (FirewallRule[])[Reject(coordinator, other), Reject(other, coordinator)])]);
        Resume(replicas);
        var problem = Expect("stuck_keys", CheckPorts, at: replicas[0]);
        Assert.Contains("cross_shard_stuck_names:{", RunCli(problem.Command), StringComparison.Ordinal);
        OpenPorts();
        AwaitHealthy();
    }

    private static FirewallRule Reject(SimulatedHost from, SimulatedHost to) => new(from.Address, to.Address, DataPort, PacketDeliveryOutcome.Rejected);
}
