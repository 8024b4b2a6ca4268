using System.Text.Json;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests that nodes joined manually, as redis-cli joins them, agree on the cluster's layout in whatever order they talk to each other.</summary>
public sealed class ClusterBootstrapTests
{
    private const long Start = 1_000_000;

    private long _now = Start;

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 0)]
    [InlineData(3, 1)]
    [InlineData(6, 2)]
    [InlineData(50, 1)]
    [Trait("Suite", "Slow")]
    public void All_nodes_start_in_the_cluster_that_one_of_them_bootstraps(int masters, int replicasPerMaster)
    {
        for (var seed = 1; seed <= (masters < 10 ? 50 : 2); seed++)
        {
            var nodes = Create(masters, replicasPerMaster, new Random(seed));
            var founders = nodes.Where(node => node.TryCreateCluster("secret", _now) is not null).ToList();
            var founder = Assert.Single(founders);
            Assert.Contains("0-", founder.Own.Slots[0].ToString());

            var founded = BootstrappedCluster.Parse(JsonElement.Parse(founder.TryCreateCluster("secret", _now)!.ToJson().ToJsonString()));
            foreach (var node in nodes)
            {
                node.Join(founded, _now);
            }

            Assert.All(nodes, node => Assert.True(node.MayBegin(_now)));
            Assert.Equal(masters, nodes.Select(node => node.ShardInJoined().Name).Distinct().Count());
            Assert.All(nodes, node => Assert.Equal(1 + replicasPerMaster, node.ShardInJoined().Nodes.Count));
            Assert.All(nodes, node => Assert.Equal(node.Own.MasterId.Length == 0 ? node.Own.Node.Id : node.Own.MasterId, node.ShardInJoined().Nodes[0].Id));
            Assert.Equal(1 + replicasPerMaster, founded.NodesPerShard);
            Assert.Equal(KeySlot.Count, founded.Shards.Sum(shard => shard.Slots.Sum(range => range.Count)));
            Assert.Equal(nodes.Count switch { 1 => 1, 3 => 3, _ => 5 }, founded.Voters.Count);
        }
    }

    [Fact]
    public void The_bootstrap_waits_while_a_slot_has_no_master_or_setup_is_still_in_progress()
    {
        var node = NodeAt(1);
        Assert.True(node.TryClaim([.. Enumerable.Range(0, KeySlot.Count - 1)], _now, out _));
        _now += 10_000;
        Assert.Null(node.TryCreateCluster("secret", _now));

        Assert.True(node.TryClaim([KeySlot.Count - 1], _now, out _));
        Assert.Null(node.TryCreateCluster("secret", _now + 1_000));
        node.Meet(new ShardNode("10.0.0.2", 6379), _now + 1_000);
        Assert.Null(node.TryCreateCluster("secret", _now + 10_000));

        node.MergeGossip("", new ShardNode("10.0.0.2", 6379), _now + 10_000);
        Assert.NotNull(node.TryCreateCluster("secret", _now + 20_000));
    }

    [Fact]
    public void The_bootstrap_waits_while_two_masters_have_the_same_slots()
    {
        var (one, other) = (NodeAt(1), NodeAt(2));
        int[] lowerHalf = [.. Enumerable.Range(0, KeySlot.Count / 2)];
        Assert.True(one.TryClaim(lowerHalf, _now, out _));
        Assert.True(other.TryClaim(lowerHalf, _now, out _));
        one.MergeGossip(other.ToGossip(), null, _now);
        Assert.Null(one.TryCreateCluster("secret", _now + 10_000));

        Assert.True(other.TryRelease(lowerHalf, _now, out _));
        Assert.True(other.TryClaim([.. Enumerable.Range(KeySlot.Count / 2, KeySlot.Count / 2)], _now, out _));
        one.MergeGossip(other.ToGossip(), null, _now);
        Assert.NotNull(one.TryCreateCluster("secret", _now + 10_000));
    }

    [Fact]
    public void A_slot_has_one_master_and_the_first_conflict_is_named()
    {
        var (one, other) = (NodeAt(1), NodeAt(2));
        Assert.True(one.TryClaim([1, 2, 3], _now, out _));
        other.MergeGossip(one.ToGossip(), null, _now);
        Assert.False(other.TryClaim([0, 2, 3], _now, out var taken));
        Assert.Equal(2, taken);
        Assert.False(one.TryRelease([3, 4], _now, out var free));
        Assert.Equal(4, free);
        Assert.True(one.TryRelease([2], _now, out _));
        Assert.Equal("1,3", string.Join(',', one.Own.Slots));
        Assert.Equal(2, one.View().Map!.AssignedCount);
    }

    [Fact]
    public void A_node_that_meets_a_cluster_joins_it_as_a_new_shard_or_on_request_as_a_replica()
    {
        var founded = new BootstrappedCluster("secret", 2, [new BootstrappedSentinelNode(new ShardNode("10.0.0.1", 6379), 16379)],
            [new BootstrappedShard("shard1", [new SlotRange(0, 16383)], [new ShardNode("10.0.0.1", 6379)])]);
        var master = new NodeBootstrapState(new ShardNode("10.0.0.1", 6379), 16379, 7, [new SlotRange(0, 16383)], "", "shard1");
        var node = NodeAt(2);
        node.Join(founded, _now);
        node.MergeGossip(master.ToString(), null, _now);
        Assert.False(node.MayBegin(_now));
        Assert.True(node.MayBegin(_now + 3_000));
        Assert.Null(node.TryCreateCluster("secret", _now + 3_000));
        Assert.Equal([node.Own.Node], node.ShardInJoined().Nodes);
        Assert.NotEqual("shard1", node.ShardInJoined().Name);

        node.Replicate(master.Node.Id, _now + 2_000);
        Assert.False(node.MayBegin(_now + 3_000));
        Assert.Equal("shard1", node.ShardInJoined().Name);
        Assert.Equal([master.Node, node.Own.Node], node.ShardInJoined().Nodes);
    }

    [Fact]
    public void A_node_takes_the_address_at_which_it_is_reached_until_another_node_knows_it()
    {
        var node = new ClusterBootstrap(new ShardNode("127.0.0.1", 6379), 16379, _now);
        Assert.True(node.TryClaim([5], _now, out _));
        Assert.True(node.TrySetHost("10.0.0.1", _now));
        Assert.Equal("10.0.0.1:6379", Assert.Single(node.Nodes).Node.ToString());
        Assert.Equal("5", string.Join(',', node.Own.Slots));

        node.Meet(new ShardNode("10.0.0.2", 6379), _now);
        Assert.False(node.TrySetHost("10.0.0.3", _now));
        Assert.Equal("10.0.0.1", node.Own.Node.Host);

        node.Reset(_now);
        Assert.True(node.IsAlone);
        Assert.Empty(node.Own.Slots);
    }

    [Fact]
    public void Invalid_node_descriptions_cause_only_an_error()
    {
        var random = new Random(5);
        var line = new NodeBootstrapState(new ShardNode("10.0.0.1", 6379), 16379, 7, [new SlotRange(0, 5), new SlotRange(8, 8)], "abc", "shard1").ToString();
        Assert.Equal(line, NodeBootstrapState.Parse(line).ToString());
        for (var count = 0; count < 20_000; count++)
        {
            var text = line.ToCharArray();
            for (var change = random.Next(1, 4); change > 0; change--)
            {
                text[random.Next(text.Length)] = (char)random.Next(' ', 127);
            }

            try
            {
                var read = NodeBootstrapState.Parse(new string(text)).ToString();
                Assert.Equal(read, NodeBootstrapState.Parse(read).ToString());
            }
            catch (FormatException)
            {
                // The invalid input was refused, as expected.
            }
        }

        foreach (var json in (string[])["{}", "[]", "1", """{"secret":1}""", """{"secret":"a","nodes-per-shard":2,"voters":[{}],"shards":[]}""",
            """{"secret":"a","nodes-per-shard":2,"voters":[],"shards":[{"name":"a","slots":"x","nodes":[]}]}"""])
        {
            Assert.Throws<FormatException>(() => BootstrappedCluster.Parse(JsonElement.Parse(json)));
        }
    }

    private ClusterBootstrap NodeAt(int number) => new(new ShardNode($"10.0.0.{number}", 6379), 16379, _now);

    /// <summary>Does the steps of redis-cli --cluster create, while the nodes talk to each other at random.</summary>
    private List<ClusterBootstrap> Create(int masters, int replicasPerMaster, Random random)
    {
        List<ClusterBootstrap> nodes = [.. Enumerable.Range(1, masters * (1 + replicasPerMaster)).Select(NodeAt)];
        var map = SlotMap.Even([.. Enumerable.Range(0, masters).Select(number => $"{number}")]);
        for (var number = 0; number < masters; number++)
        {
            Assert.True(nodes[number].TryClaim([.. map.RangesOf($"{number}").SelectMany(range => Enumerable.Range(range.First, range.Count))], _now, out _));
        }

        foreach (var node in nodes.Skip(1))
        {
            node.Meet(nodes[0].Own.Node, _now);
        }

        Talk(nodes, random);
        Assert.All(nodes, node => Assert.Equal(nodes[0].ToGossip(), node.ToGossip()));
        for (var number = masters; number < nodes.Count; number++)
        {
            nodes[number].Replicate(nodes[number % masters].Own.Node.Id, _now);
        }

        Talk(nodes, random);
        _now += 10_000;
        return nodes;
    }

    private void Talk(List<ClusterBootstrap> nodes, Random random)
    {
        for (var round = 0; round < 12; round++)
        {
            foreach (var node in nodes.OrderBy(_ => random.Next()).ToList())
            {
                foreach (var other in node.NextPeers(_now))
                {
                    var asked = nodes.Single(one => one.Own.Node.Id == other.Id);
                    asked.MergeGossip(node.ToGossip(), null, _now);
                    node.MergeGossip(asked.ToGossip(), other, _now);
                }
            }

            _now += 200;
        }
    }
}
