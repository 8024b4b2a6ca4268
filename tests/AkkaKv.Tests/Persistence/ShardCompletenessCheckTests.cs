using AkkaKv.Cluster;
using AkkaKv.DataNode.Saving;

namespace AkkaKv.Tests.Persistence;

/// <summary>Tests when a node with damaged files may conclude that the rest of its shard has all the data.</summary>
public sealed class ShardCompletenessCheckTests
{
    private static readonly string[] Members = ["a:1", "b:1", "c:1"];

    [Fact]
    public void A_master_that_serves_has_a_complete_copy() =>
        Assert.True(ShardCompletenessCheck.IsComplete("a:1", 3, [Answer(isWhole: true) + "quorum_serving:1\r\n", ""]));

    [Fact]
    public void A_majority_that_has_lost_nothing_has_a_complete_copy() =>
        Assert.True(ShardCompletenessCheck.IsComplete("a:1", 3, [Answer(isWhole: true), Answer(isWhole: true)]));

    [Fact]
    public void One_intact_member_of_three_is_no_proof_while_the_third_is_unreachable_or_has_lost_writes()
    {
        Assert.False(ShardCompletenessCheck.IsComplete("a:1", 3, [Answer(isWhole: true) + "quorum_serving:0\r\n", ""]));
        Assert.False(ShardCompletenessCheck.IsComplete("a:1", 3, [Answer(isWhole: true), Answer(isWhole: false)]));
    }

    [Fact]
    public void Servers_of_another_shard_or_without_a_quorum_are_no_proof() =>
        Assert.False(ShardCompletenessCheck.IsComplete("a:11", 3, [Answer(isWhole: true) + "quorum_serving:1\r\n", "role:master\r\n"]));

    [Theory]
    [InlineData('a', "shard1", 1, true)]
    [InlineData('b', "shard1", 1, false)]
    [InlineData('a', "shard10", 1, false)]
    [InlineData('a', "shard1", 0, false)]
    public void A_master_that_no_longer_counts_this_node_is_proof_if_it_serves_the_same_shard(char cluster, string shard, int serving, bool expected) =>
        Assert.Equal(
            expected,
            ShardCompletenessCheck.IsServedBy(new StartingNodeShardIdentity(new string('a', 32), "shard1", "d:1"),
                $"cluster_id:{new string(cluster, 32)}\r\nquorum_shard:{shard}\r\nquorum_serving:{serving}\r\n"));

    private static string Answer(bool isWhole) => $"# Replication\r\nquorum_standing:{new QuorumReport("b:1", 4, isWhole, Members)}\r\n";
}
