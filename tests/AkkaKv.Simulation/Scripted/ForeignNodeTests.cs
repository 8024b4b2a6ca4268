using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A process of another cluster takes over the address of a member.</summary>
public sealed class ForeignNodeTests(ITestOutputHelper output) : ScriptedTest(output)
{
    [Fact]
    public void It_ignores_news_of_a_failover_that_arrive_before_it_has_heard_the_sentinels_cluster_id()
    {
        Start(new ClusterOptions());
        var node = Master;
        var (id, path) = (Info(node, "replication", "cluster_id"), PathOf(node, "cluster.json"));
        var rules = MoveObstacles.Block(World, [node], World.Hosts, Topology.ClusterPort, Passage.Dropped);
        Kill(node);
        WriteFile(node, path, ReadFile(node, path).Replace(id, new string('f', ClusterIds.Length), StringComparison.Ordinal));
        Restart(node);
        Await("a failover", () => Master != node);

        MoveObstacles.Open(World, rules);
        AwaitLog(node, "so they ignore each other");
        World.Run(2_000);

        Assert.Equal("master", Info(node, "replication", "role"));
    }
}
