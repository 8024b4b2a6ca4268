using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Data nodes without a shard assignment first fill incomplete shards, then form new ones.</summary>
public sealed class NodePlacementTests
{
    private static readonly ShardNode[] Nodes = [.. Enumerable.Range(1, 9).Select(number => new ShardNode($"10.0.0.{number}", 6379))];

    [Fact]
    public void No_shard_is_formed_from_too_few_spares()
    {
        Assert.Null(NodePlacement.Plan([], Nodes[..2], nodesPerShard: 3, [], node => node.Host));
        Assert.Null(NodePlacement.Plan([], [], nodesPerShard: 1, [], node => node.Host));
    }

    [Fact]
    public void Enough_spares_form_a_new_shard_with_an_unused_name()
    {
        SpareNodePlacement placement = NodePlacement.Plan(
            [], [Nodes[3], Nodes[0], Nodes[2], Nodes[1]], nodesPerShard: 3, ["shard1", "shard12", "shardx"], node => node.Host)!;
        Assert.Equal("shard13", placement.ShardName);
        Assert.Equal(Nodes[..3], placement.Nodes);
        Assert.Equal(Nodes[..3], placement.Newcomers);
    }

    [Fact]
    public void Spares_go_to_the_shard_that_is_missing_the_most_nodes_before_they_form_a_new_one()
    {
        var one = new Shard("shard1", 0, Nodes[0], [Nodes[1]]);
        var other = new Shard("shard2", 0, Nodes[2], []);
        SpareNodePlacement placement = NodePlacement.Plan([one, other], Nodes[5..], nodesPerShard: 3, ["shard1", "shard2"], node => node.Host)!;
        Assert.Equal("shard2", placement.ShardName);
        Assert.Equal([Nodes[2], Nodes[5]], placement.Nodes);
        Assert.Equal([Nodes[5]], placement.Newcomers);
    }

    [Fact]
    public void Quorum_members_change_by_one_node_and_only_for_a_newcomer()
    {
        var nobody = new HashSet<string>();
        Assert.Null(NodePlacement.NextMembers(["a", "b", "c"], ["a", "b"], new HashSet<string> { "c" }, 3));
        Assert.Null(NodePlacement.NextMembers(["a", "b", "c"], ["a", "b", "c", "d"], nobody, 3));
        Assert.Equal(["a", "b", "d"], NodePlacement.NextMembers(["a", "b", "c"], ["a", "b", "d"], new HashSet<string> { "c" }, 3));
        Assert.Equal(["a", "b", "c"], NodePlacement.NextMembers(["a", "b"], ["a", "b", "c"], nobody, 3));
        Assert.Equal(["a", "b", "c"], NodePlacement.NextMembers(["a", "b"], ["a", "c"], new HashSet<string> { "b" }, 3));
    }

    /// <summary>
    /// Tests that after any sequence of nodes joining and leaving, spare nodes remain only if every shard is complete and there are too few of them to form a
    /// new shard.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Every_node_gets_a_shard_assignment_if_one_is_possible(int nodesPerShard)
    {
        for (int seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var shards = new Dictionary<string, List<ShardNode>>();
            var names = new HashSet<string>();
            var spares = new List<ShardNode>();
            int born = 0;
            for (int step = 0; step < 60; step++)
            {
                if (random.Next(3) > 0)
                {
                    spares.Add(new ShardNode("10.0.0.1", ++born));
                }
                else if (shards.Values.Where(nodes => nodes.Count > 1).ToList() is { Count: > 0 } some)
                {
                    some[random.Next(some.Count)].RemoveAt(0);
                }

                while (Next() is { } placement)
                {
                    Assert.True(placement.Newcomers.Count == 1 || names.Add(placement.ShardName));
                    names.Add(placement.ShardName);
                    shards[placement.ShardName] = [.. placement.Nodes];
                    Assert.Equal(placement.Newcomers.Count, spares.RemoveAll(placement.Newcomers.Contains));
                }

                Assert.True(spares.Count < nodesPerShard);
                Assert.True(spares.Count == 0 || shards.Values.All(nodes => nodes.Count == nodesPerShard));
            }

            SpareNodePlacement? Next() => NodePlacement.Plan(
                [.. shards.Where(shard => shard.Value.Count < nodesPerShard).Select(shard => new Shard(shard.Key, 0, shard.Value[0], shard.Value[1..]))],
                spares, nodesPerShard, names, node => node.Host);
        }
    }
}
