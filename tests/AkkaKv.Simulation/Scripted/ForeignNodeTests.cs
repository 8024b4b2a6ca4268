using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Operators;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A process of another cluster takes over the address of a member.</summary>
public sealed class ForeignNodeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_foreign_node_ignores_failover_notices_that_arrive_before_the_sentinels_cluster_id()
    {
        Start(new ClusterOptions());
        var node = Master;
        var (id, path) = (Info(node, "replication", "cluster_id"), PathOf(node, "cluster.json"));
        var rules = MoveBlockingMisconfigurations.Block(World, [node], World.Hosts, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped);
        Kill(node);
        WriteFile(node, path, ReadFile(node, path).Replace(id, new string('f', ClusterIds.Length), StringComparison.Ordinal));
        Restart(node);
        Await("a failover", () => Master != node);

        MoveBlockingMisconfigurations.Open(World, rules);
        AwaitLog(node, "so they ignore each other");
        World.Run(2_000);

        Assert.Equal("master", Info(node, "replication", "role"));
    }

    [Fact]
    public void A_foreign_node_does_not_take_the_shard_assignment_of_the_spare_at_its_address()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards });
        var (first, last, node) = (Node(4), Node(5), Node(6));
        var (id, path) = (Info(Node(1), "replication", "cluster_id"), PathOf(node, "cluster.json"));
        Add(first);
        Add(node);
        Await("the cluster id in the spare's file", () => ReadFile(node, path).Contains(id, StringComparison.Ordinal));
        World.Run(2_000);
        Kill(node);
        WriteFile(node, path, ReadFile(node, path).Replace(id, new string('f', ClusterIds.Length), StringComparison.Ordinal));
        Restart(node);

        Add(last);
        AwaitLog(last, "is a spare: it has no shard");
        AwaitLog(last, "belongs to shard2");
        World.Run(2_000);

        Assert.Equal("master", Info(node, "replication", "role"));
    }

    [Fact]
    public void A_foreign_node_gets_no_lease_at_startup_or_when_the_former_process_is_removed_from_the_membership()
    {
        Start(new() { NodesPerShard = 1, HasQuorum = false });
        var node = Master;
        var id = Info(node, "replication", "cluster_id");
        Kill(node);
        WrongClusterDirectoryFault.ChangeId(node, id, new string('f', ClusterIds.Length));
        World.Run(2_000);
        Restart(node);
        AwaitLog(Sentinel, "so they ignore each other");

        Assert.False(World.RunUntil(() => Info(node, "replication", "write_lease") == "held", 20_000));
    }

    private static void Add(SimulatedHost spare)
    {
        spare.IsWanted = true;
        spare.Start();
    }
}
