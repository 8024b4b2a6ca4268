using AkkaKv.Cluster;
using AkkaKv.DataNode;

namespace AkkaKv.Tests.Node;

/// <summary>Tests the rules for when a data node in a cluster may act as a master.</summary>
public sealed class RolePolicyTests
{
    private static readonly MasterChanged Elsewhere = new("mymaster", "10.0.0.2", 6379, ConfigEpoch: 3);

    [Fact]
    public void A_node_that_starts_as_master_serves_when_a_sentinel_confirms_it()
    {
        var role = Starting();
        Assert.True(role.IsPending);

        Assert.Equal(MasterNoticeReaction.ServeAsMaster, role.OnMasterNotice(Elsewhere, isSelf: true, isReplica: false));

        Assert.False(role.IsPending);
    }

    [Fact]
    public void A_master_that_comes_back_after_it_was_replaced_follows_before_it_serves()
    {
        var role = Starting();

        Assert.Equal(MasterNoticeReaction.Follow, role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: false));

        Assert.False(role.IsPending);
    }

    [Fact]
    public void A_node_that_hears_from_no_sentinel_serves_after_a_timeout()
    {
        var role = Starting();

        Assert.False(role.GiveUpWaiting(999));
        Assert.True(role.GiveUpWaiting(1_000));
        Assert.False(role.IsPending);
        Assert.False(role.GiveUpWaiting(2_000));
    }

    [Fact]
    public void A_master_that_learns_of_a_newer_master_steps_down_at_once()
    {
        var role = Starting();
        role.OnMasterNotice(Elsewhere with { ConfigEpoch = 2 }, isSelf: true, isReplica: false);

        Assert.Equal(MasterNoticeReaction.Follow, role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: false));
    }

    [Fact]
    public void Stale_and_repeated_master_notices_change_nothing()
    {
        var role = Starting();
        role.OnMasterNotice(Elsewhere, isSelf: true, isReplica: false);

        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere with { ConfigEpoch = 2 }, isSelf: false, isReplica: false));
        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere, isSelf: true, isReplica: false));
    }

    [Fact]
    public void A_replica_that_has_just_started_follows_the_first_master_notice_and_ignores_later_ones()
    {
        var role = new StaleMasterPolicy("mymaster", startsAsMaster: false, deadline: 1_000);
        Assert.False(role.IsPending);

        Assert.Equal(MasterNoticeReaction.Follow, role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: true));
        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere with { ConfigEpoch = 4 }, isSelf: false, isReplica: true));
    }

    [Fact]
    public void A_node_that_starts_as_a_replica_becomes_master_if_the_sentinels_name_it_as_master()
    {
        var role = new StaleMasterPolicy("mymaster", startsAsMaster: false, deadline: 1_000);

        Assert.Equal(MasterNoticeReaction.TakeRole, role.OnMasterNotice(Elsewhere, isSelf: true, isReplica: true));
        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere, isSelf: true, isReplica: false));
    }

    [Fact]
    public void A_replica_chosen_in_a_failover_waits_for_the_promotion_command()
    {
        var role = new StaleMasterPolicy("mymaster", startsAsMaster: false, deadline: 1_000);
        role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: true);

        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere with { ConfigEpoch = 4 }, isSelf: true, isReplica: true));
    }

    [Fact]
    public void A_node_promoted_before_it_heard_any_sentinel_does_not_follow_the_master_that_it_replaced()
    {
        var role = new StaleMasterPolicy("mymaster", startsAsMaster: false, deadline: 1_000);

        role.Promoted(Elsewhere.Host, Elsewhere.Port);

        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: false));
        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere with { ConfigEpoch = 4 }, isSelf: true, isReplica: false));
        Assert.Equal(MasterNoticeReaction.Follow, role.OnMasterNotice(Elsewhere with { ConfigEpoch = 5 }, isSelf: false, isReplica: false));
    }

    [Fact]
    public void A_promoted_node_follows_a_newer_master_that_is_not_the_one_that_it_replaced()
    {
        var role = new StaleMasterPolicy("mymaster", startsAsMaster: false, deadline: 1_000);

        role.Promoted("10.0.0.9", 6379);

        Assert.Equal(MasterNoticeReaction.Follow, role.OnMasterNotice(Elsewhere, isSelf: false, isReplica: false));
    }

    [Fact]
    public void A_notice_about_another_master_is_ignored()
    {
        var role = Starting();

        Assert.Equal(MasterNoticeReaction.Stay, role.OnMasterNotice(Elsewhere with { MasterName = "other" }, isSelf: false, isReplica: false));

        Assert.True(role.IsPending);
    }

    private static StaleMasterPolicy Starting() => new("mymaster", startsAsMaster: true, deadline: 1_000);
}
