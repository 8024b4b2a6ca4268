using AkkaKv.Cluster;

namespace AkkaKv.Tests.Node;

/// <summary>Tests that when two separate clusters discover each other, exactly one of them joins the other.</summary>
public sealed class RejoinPolicyTests
{
    private const int ManyAnswers = 100;

    [Theory]
    [InlineData(1, 50, "a", 2, 2, "b")]
    [InlineData(1, 2, "a", 1, 3, "b")]
    [InlineData(1, 2, "b", 1, 2, "a")]
    public void Clusters_are_ranked_by_sentinel_count_then_member_count_then_first_address(
        int sentinels, int members, string first, int otherSentinels, int otherMembers, string otherFirst)
    {
        var (lower, higher) = (new ClusterMergePriority(sentinels, members, first), new ClusterMergePriority(otherSentinels, otherMembers, otherFirst));

        Assert.True(RejoinPolicy.JoinsOtherCluster(ManyAnswers, lower, higher));
        Assert.False(RejoinPolicy.JoinsOtherCluster(ManyAnswers, higher, lower));
        Assert.False(RejoinPolicy.JoinsOtherCluster(answers: 1, lower, higher));
    }

    [Fact]
    public void A_joining_node_waits_longer_before_it_assumes_that_it_was_removed()
    {
        Assert.True(RejoinPolicy.WasRemoved(answers: 3, isUp: true));
        Assert.False(RejoinPolicy.WasRemoved(answers: 10, isUp: false));
        Assert.True(RejoinPolicy.WasRemoved(ManyAnswers, isUp: false));
    }

    [Fact]
    public void A_removal_by_a_side_without_most_sentinels_does_not_count()
    {
        var whole = new ClusterMergePriority(3, 7, "a");

        Assert.True(RejoinPolicy.AcceptsRemoval(whole, new ClusterMergePriority(2, 2, "b")));
        Assert.False(RejoinPolicy.AcceptsRemoval(whole, new ClusterMergePriority(1, 5, "b")));
    }
}
