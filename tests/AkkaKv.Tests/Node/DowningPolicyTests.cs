using AkkaKv.Cluster;

namespace AkkaKv.Tests.Node;

/// <summary>Tests that a cluster member is removed only if no node can reach it, and that the side of a partition with the most sentinels acts first.</summary>
public sealed class DowningPolicyTests
{
    private const long StableAfterMs = 5_000;

    [Fact]
    public void Neither_end_of_a_broken_link_is_removed()
    {
        GossipMemberState[] members = [Here("s1"), Here("s2"), Here("s3"), Here("master") with { IsUnreachable = true },
            Here("router") with { IsUnreachable = true }];

        Assert.Null(FirstRemoval(members));
    }

    [Fact]
    public void The_side_with_a_majority_of_sentinels_removes_the_other_side_regardless_of_its_size()
    {
        GossipMemberState[] members = [Away("s1"), Here("s2"), Here("s3"), Away("d1"), Away("d2"), Away("d3")];

        Assert.Equal((StableAfterMs, "d1 d2 d3 s1"), FirstRemoval(members));
    }

    [Fact]
    public void The_side_with_a_minority_of_sentinels_waits_longer_and_never_removes_itself()
    {
        GossipMemberState[] members = [Here("s1"), Away("s2"), Away("s3"), Here("d1"), Here("d2"), Here("d3")];

        Assert.Equal((4 * StableAfterMs, "s2 s3"), FirstRemoval(members));
    }

    [Fact]
    public void In_an_even_split_one_side_acts_before_the_other()
    {
        Assert.Equal((StableAfterMs, "s2"), FirstRemoval([Here("s1"), Away("s2")]));
        Assert.Equal((4 * StableAfterMs, "s1"), FirstRemoval([Away("s1"), Here("s2")]));
    }

    [Fact]
    public void The_timeout_restarts_for_a_member_that_was_briefly_reachable()
    {
        var policy = new DowningPolicy(StableAfterMs);
        policy.SelectMembersToDown([Here("s1"), Away("d1")], 0);
        policy.SelectMembersToDown([Here("s1"), Away("d1")], StableAfterMs - 1);
        policy.SelectMembersToDown([], 1);
        policy.SelectMembersToDown([Here("s1"), Away("d1")], 1);

        Assert.Empty(policy.SelectMembersToDown([Here("s1"), Away("d1")], StableAfterMs - 1));
        Assert.Equal(["d1"], policy.SelectMembersToDown([Here("s1"), Away("d1")], 1));
    }

    private static (long AfterMs, string Removed)? FirstRemoval(GossipMemberState[] members)
    {
        var policy = new DowningPolicy(StableAfterMs);
        for (long now = 0; now < 600_000; now += 500)
        {
            if (policy.SelectMembersToDown(members, 500) is { Count: > 0 } removed)
            {
                return (now, string.Join(' ', removed.Order(StringComparer.Ordinal)));
            }
        }

        return null;
    }

    private static GossipMemberState Here(string name) => new(name, IsSentinel: name[0] == 's', IsUnreachable: false, IsReached: true);

    private static GossipMemberState Away(string name) => Here(name) with { IsUnreachable = true, IsReached = false };
}
