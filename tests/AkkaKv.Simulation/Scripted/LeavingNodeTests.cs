using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Moves;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests stopping data nodes in a cluster where the sentinels assign nodes to shards.</summary>
[Trait("Suite", "Core")]
public sealed class LeavingNodeTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_leaving_node_waits_for_sentinels_that_restart_and_then_gives_its_slots_away()
    {
        StartTwoShards();
        var leaving = Node(2);

        Kill(Sentinel);
        Terminate(leaving);
        AwaitLog(leaving, "No sentinel answers");
        Restart(Sentinel);

        AwaitLog(leaving, $"{leaving.Name} has stopped");
        Await("all slots at the node that stays", () => OwnLine(Node(1)).EndsWith(" 0-16383", StringComparison.Ordinal));
    }

    [Fact]
    public void A_former_node_does_not_bring_back_its_removed_shard_at_a_restarted_sentinel()
    {
        StartTwoShards(sentinels: 3);
        var former = Node(2);
        Assert.Equal("OK", Ask(former, "CLUSTER", "LEAVE", "ON"));
        Await("all slots at the node that stays", () => OwnLine(Node(1)).EndsWith(" 0-16383", StringComparison.Ordinal));
        Kill(former);
        Assert.All(World.SentinelHosts, sentinel => AwaitLog(sentinel, "is forgotten"));
        World.Run(1_000);

        // One sentinel alone cannot agree on a slot map.
        Kill([.. World.SentinelHosts]);
        Restart(Sentinel, former);
        World.Run(30_000);

        Assert.Single(Call(Sentinel, "SENTINEL", "MASTERS").Items);
    }

    [Fact]
    public void A_delayed_move_does_not_bring_back_its_removed_target()
    {
        StartTwoShards();
        var (source, former, hasBegun) = (Node(1), Node(2), false);
        var id = Ask(former, "CLUSTER", "MYID");
        Assert.Equal("OK", Ask(former, "CLUSTER", "LEAVE", "ON"));
        Await("all slots at the node that stays", () => OwnLine(source).EndsWith(" 0-16383", StringComparison.Ordinal));
        World.Logged += (_, line) => hasBegun |= line.Contains("; moving ", StringComparison.Ordinal);
        Kill(former);
        var rules = MoveBlockingMisconfigurations.Block(World, [source], [Sentinel], SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped);
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "1", "2", "NODE", id));
        AwaitLog(Sentinel, "is forgotten");

        World.Fabric.Remove(rules);
        AwaitLog(source, "no longer exists");
        Assert.False(hasBegun);
    }

    [Fact]
    public void Nodes_that_all_stop_do_not_wait_for_the_sentinels()
    {
        StartTwoShards();

        Kill(Sentinel);
        Terminate(Node(1), Node(2));

        Await("the end of both", () => World.DataHosts.All(node => node.Process is null), timeoutMs: 15_000);
        Assert.All(World.DataHosts, node => AwaitLog(node, $"{node.Name} has stopped"));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(2, false)]
    public void Shards_that_each_keep_one_node_become_one_shard(int shards, bool mastersStay)
    {
        Start(new() { Layout = DataNodeLayout.FoundShards, Shards = shards, NodesPerShard = 3, HasQuorum = true });
        Await("slots at all masters", () => World.DataHosts.Count(node => OwnLine(node).Split(' ').Length > 8) == shards);
        string[] keys = [.. Enumerable.Range(0, 20).Select(number => $"key{number}")];
        Assert.All(keys, key => Assert.Equal("OK", Ask(Router, "SET", key, key)));
        var masters = World.DataHosts.Where(node => Info(node, "replication", "role") == "master").ToList();
        var staying = mastersStay ? masters : World.DataHosts.Except(masters).DistinctBy(node => Info(node, "replication", "master_host"));
        SimulatedHost[] leaving = [.. World.DataHosts.Except(staying)];

        Terminate(leaving);

        Await("the end of the leaving nodes", () => leaving.All(node => node.Process is null), timeoutMs: 120_000);
        Assert.All(keys, key => AwaitReply(key, Router, "GET", key));
        Assert.All(keys, key => AwaitReply("OK", Router, "SET", key, "new"));
    }

    private void StartTwoShards(int sentinels = 1)
    {
        string[] settings = ["nodes-per-shard=1"];
        Launch(new()
        {
            Layout = DataNodeLayout.FoundShards,
            Shards = 2,
            NodesPerShard = 1,
            Sentinels = sentinels,
            HasQuorum = false,
            DownAfterMs = 30_000,
            DataTuning = settings,
            SentinelTuning = settings,
        });
        Await("slots at both nodes", () => World.DataHosts.All(node => OwnLine(node).Split(' ').Length > 8));
    }

    /// <summary>The node's own line in CLUSTER NODES; its slots begin with the ninth word.</summary>
    private string OwnLine(SimulatedHost node) =>
        Ask(node, "CLUSTER", "NODES").Split('\n').FirstOrDefault(line => line.Contains("myself", StringComparison.Ordinal), "").TrimEnd();
}
