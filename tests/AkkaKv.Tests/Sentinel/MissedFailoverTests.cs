using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>How a sentinel or a replica catches up with a failover that it has missed.</summary>
public sealed class MissedFailoverTests
{
    private static readonly HostPort Known = new("127.0.0.1", 7002), Unknown = new("127.0.0.1", 7003), Stranger = new("127.0.0.1", 7009);

    private readonly MonitorTestDriver _probe = new MonitorTestDriver()
        .Connect("run_id:aaaa\r\nrole:master\r\nslave0:ip=127.0.0.1,port=7002,state=online,offset=1,lag=0\r\n");

    [Fact]
    public void A_recalled_epoch_is_never_saved_with_the_former_master()
    {
        _probe.Feed(new NewerConfigurationReported(Known, ConfigEpoch: 3));

        var saved = _probe.Effects.OfType<PersistMasterState>().Select(persist => persist.State).Where(state => state.ConfigEpoch == 3);
        Assert.Equal([Known], saved.Select(state => state.Address).Distinct());
    }

    [Fact]
    public void A_recalled_epoch_of_the_same_master_is_saved()
    {
        _probe.Feed(new NewerConfigurationReported(MonitorTestDriver.Master, ConfigEpoch: 3));

        Assert.Equal(3, _probe.Effects.OfType<PersistMasterState>().Last().State.ConfigEpoch);
    }

    [Fact]
    public void A_replica_that_cannot_reach_a_former_master_is_watched() => Assert.True(IsMet(Follower(Known, isLinkUp: false)));

    [Fact]
    public void A_member_of_the_quorum_without_a_link_is_watched_whichever_node_it_follows() =>
        Assert.True(
            IsMet(
                Follower(Stranger, isLinkUp: false) with { Quorum = new QuorumReport($"{Unknown}", 0, false, [$"{MonitorTestDriver.Master}", $"{Unknown}"]) }));

    [Fact]
    public void A_working_replica_of_a_replica_is_left_alone() => Assert.False(IsMet(Follower(Known, isLinkUp: true)));

    [Fact]
    public void A_replica_of_an_unrelated_master_is_left_alone() => Assert.False(IsMet(Follower(Stranger, isLinkUp: false)));

    private static DataNodeReplicationStatus Follower(HostPort master, bool isLinkUp) =>
        new(Unknown, "cccc", InstanceRole.Replica, master, isLinkUp, 0, 0, 100);

    private bool IsMet(DataNodeReplicationStatus status) =>
        _probe.Feed(new NodeStatusArrived(status)).Effects.OfType<OpenLink>().Any(open => open.Address == status.Address);
}
