using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests which waits and queries a failover skips in a shard with a quorum. Sentinel s1 leads the failover and promotes the node on port 7002.
/// </summary>
public class QuorumFailoverSkippedWaitsTests
{
    private static readonly string[] Members = ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"];

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Replica_selection_waits_for_a_frozen_master_only_if_the_shard_is_not_yet_established(bool isEstablished, bool waits)
    {
        var world = World(isEstablished);
        world.Instance(7001)!.IsFrozen = true;

        world.RunUntil(() => world.Sentinel("s1").Timelines.Count > 0, 5_000);

        var timeline = world.Sentinel("s1").Timelines[0];
        Assert.Equal("switched", timeline.Outcome);
        Assert.Equal(waits, timeline.SelectedAt - timeline.ElectedAt >= new SentinelTimings().SelectionWaitMs);
    }

    [Theory]
    [InlineData(7002, FailoverState.ReconfigureReplicas)]
    [InlineData(7003, FailoverState.WaitPromotion)]
    public void A_request_for_the_lease_confirms_the_promotion_if_the_chosen_replica_sends_it(int sender, FailoverState expected)
    {
        var world = World(isEstablished: true);
        var leader = world.Sentinel("s1");
        world.Kill(7001);
        world.RunUntil(() => leader.Monitor!.FailoverState == FailoverState.WaitPromotion, 5_000);

        leader.Feed(LeaseRequestOf(world, sender, epoch: 3, establishes: false));

        Assert.Equal(expected, leader.Monitor!.FailoverState);
    }

    [Fact]
    public void Only_the_leader_asks_a_replica_that_reports_by_itself_for_info()
    {
        var world = World(isEstablished: true);
        var chosen = world.Instance(7002)!;
        world.Tell(chosen);
        chosen.InfoAskers.Clear();
        world.Kill(7001);

        world.RunUntil(() => chosen.MasterPort == 0, 2_500);

        Assert.Equal(["s1"], chosen.InfoAskers.Distinct());
    }

    [Fact]
    public void A_new_master_that_reports_by_itself_is_asked_for_info_a_moment_after_the_switch()
    {
        var world = World(isEstablished: true);
        var chosen = world.Instance(7002)!;
        world.Tell(chosen);
        world.Kill(7001);
        world.RunUntil(() => world.Sentinel("s1").Timelines.Count > 0, 2_500);
        chosen.InfoAskers.Clear();

        world.Run(new SentinelTimings().UrgentInfoPeriodMs / 2);
        Assert.DoesNotContain("s1", chosen.InfoAskers);
        world.Run(new SentinelTimings().UrgentInfoPeriodMs);
        Assert.Contains("s1", chosen.InfoAskers);
    }

    [Fact]
    public void A_non_leader_sentinel_persists_its_vote_and_the_new_master_once_each()
    {
        var world = World(isEstablished: true);
        var before = world.Sentinel("s2").WriteCount;
        world.Kill(7001);

        world.Run(3_000);

        Assert.Equal((7002, 2), (world.Sentinel("s2").Disk!.Address.Port, world.Sentinel("s2").WriteCount - before));
    }

    private static SentinelGroupSimulation World(bool isEstablished)
    {
        var world = new SentinelGroupSimulation();
        foreach (var port in (int[])[7001, 7002, 7003])
        {
            var instance = world.AddInstance(port, port == 7001 ? 0 : 7001);
            (instance.Offset, instance.Quorum) = (100, new QuorumReport($"127.0.0.1:{port}", 2, true, Members));
        }

        var settings = new MasterSettings { Name = "mymaster", Address = world.Instance(7001)!.Address, Quorum = 2, DownAfterMs = 1000 };
        foreach (var id in (string[])["s1", "s2", "s3"])
        {
            world.AddSentinel(id, settings, DeclaredVoters.Of("s1", "s2", "s3"));
        }

        world.Run(3_000);
        foreach (var sentinel in world.Sentinels)
        {
            sentinel.Feed(LeaseRequestOf(world, 7001, epoch: 2, isEstablished));
        }

        world.Run(100);
        return world;
    }

    private static LeaseMessageArrived LeaseRequestOf(SentinelGroupSimulation world, int port, long epoch, bool establishes) =>
        new(new LeaseRequest("mymaster", world.Instance(port)!.RunId, 1, world.Now, world.Instance(port)!.Address,
            IsDirect: true)
        { Epoch = epoch, Establishes = establishes });
}
