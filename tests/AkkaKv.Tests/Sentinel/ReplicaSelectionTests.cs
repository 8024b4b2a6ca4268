using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

public class ReplicaSelectionTests
{
    [Fact]
    public void The_smaller_priority_wins_over_the_larger_offset() =>
        Assert.Equal(7003, Promoted((7002, 900, 100), (7003, 100, 10)));

    [Fact]
    public void With_equal_priorities_the_larger_offset_wins() =>
        Assert.Equal(7003, Promoted((7002, 100, 100), (7003, 101, 100)));

    [Fact]
    public void With_equal_offsets_the_smaller_run_id_wins() =>
        Assert.Equal(7002, Promoted((7003, 100, 100), (7002, 100, 100)));

    [Fact]
    public void Priority_zero_is_never_promoted() =>
        Assert.Equal(7003, Promoted((7002, 900, 0), (7003, 100, 100)));

    [Fact]
    public void An_offset_that_grew_after_the_last_poll_is_the_one_that_counts()
    {
        var world = World((7002, 100, 100), (7003, 100, 100));
        world.Run(3000);
        world.Instance(7003)!.Offset = 5000;
        Assert.Equal(7003, KillMaster(world));
    }

    [Fact]
    public void A_replica_that_has_never_synchronised_with_its_master_is_not_promoted()
    {
        var world = World((7002, 0, 1), (7003, 100, 100));
        (world.Instance(7002)!.FollowsSince, world.Instance(7002)!.LinkDownSeconds) = (world.Now + 100_000, -1);
        world.Run(3000);
        Assert.Equal(7003, KillMaster(world));
    }

    [Fact]
    public void A_replica_that_does_not_answer_is_not_promoted()
    {
        var world = World((7002, 900, 100), (7003, 100, 100));
        world.Run(3000);
        world.Instance(7002)!.IsFrozen = true;
        Assert.Equal(7003, KillMaster(world));
    }

    [Fact]
    public void A_replica_that_was_not_heard_since_the_election_began_is_not_even_tried()
    {
        var world = World((7002, 900, 100), (7003, 100, 100));
        world.Run(3000);
        world.Instance(7002)!.IsFrozen = true;
        KillMaster(world);
        Assert.DoesNotContain(world.Trace, line => line.Contains("+selected-slave slave 127.0.0.1:7002", StringComparison.Ordinal));
    }

    [Fact]
    public void A_replica_whose_data_may_differ_from_its_masters_is_passed_over_for_a_sound_one()
    {
        var world = World((7002, 900, 10), (7003, 100, 100));
        world.Instance(7002)!.MayDiffer = true;
        world.Run(15_000);
        Assert.Equal(7003, KillMaster(world));
    }

    [Fact]
    public void A_replica_whose_data_may_differ_is_promoted_where_there_is_no_other()
    {
        var world = World((7002, 900, 100), (7003, 100, 0));
        world.Instance(7002)!.MayDiffer = true;
        world.Run(15_000);
        Assert.Equal(7002, KillMaster(world));
    }

    [Fact]
    public void A_requested_failover_to_a_replica_whose_data_may_differ_is_a_handover_that_it_can_refuse()
    {
        var world = World((7002, 900, 100));
        world.Instance(7002)!.MayDiffer = true;
        world.Run(15_000);

        world.Sentinel("s1").Feed(new FailoverRequested());
        world.Run(1_000);

        Assert.Contains(world.Trace, line => line.Contains("+failover-state-send-failover", StringComparison.Ordinal));
    }

    [Fact]
    public void If_two_replicas_have_taken_over_the_one_that_the_old_master_follows_wins()
    {
        var world = World((7002, 100, 100), (7003, 900, 10));
        world.Run(3000);
        var (master, successor, earlier) = (world.Instance(7001)!, world.Instance(7002)!, world.Instance(7003)!);
        earlier.MasterPort = 0;
        world.Tell(earlier);
        world.Run(500);
        (successor.MasterPort, master.MasterPort) = (0, 7002);
        world.Tell(successor);
        world.Tell(master);
        world.RunUntil(() => world.Sentinels.All(sentinel => sentinel.Monitor!.ConfigEpoch > 0), 5000);
        Assert.All(world.Sentinels, sentinel => Assert.Equal(successor.Address, sentinel.Monitor!.CurrentAddress));
    }

    [Fact]
    public void A_replica_that_took_over_for_an_earlier_process_does_not_replace_a_master_that_lives()
    {
        var world = World((7002, 100, 100));
        world.Run(3000);
        world.Sentinel("s1").Feed(new FailoverRequested(IsCoordinated: true));
        world.RunUntil(() => world.Sentinel("s1").Monitor!.FailoverState == FailoverState.SendReplicaOfNoOne, 1000);
        world.Instance(7002)!.MasterPort = 0;
        world.Tell(world.Instance(7002)!);
        world.RunUntil(() => world.Instance(7002)!.MasterPort == 7001, 30_000);
        Assert.All(world.Sentinels, sentinel => Assert.Equal(7001, sentinel.Monitor!.CurrentAddress.Port));
    }

    [Fact]
    public void Replicas_that_follow_each_other_in_a_circle_get_a_master_however_long_their_links_are_down()
    {
        var world = World((7002, 900, 100), (7003, 100, 100));
        world.Run(3000);
        world.Instance(7001)!.MasterPort = 7002;
        foreach (var instance in world.Instances)
        {
            (instance.FollowsSince, instance.LinkDownSeconds) = (world.Now + 100_000, 3_600);
        }

        world.RunUntil(() => world.Instances.Any(instance => instance.MasterPort == 0), 60_000);
        Assert.Equal(7002, world.Instances.Single(instance => instance.MasterPort == 0).Port);
    }

    [Fact]
    public void Two_nodes_that_follow_each_other_from_the_start_get_a_master_by_a_failover()
    {
        var world = World((7002, 100, 100));
        world.Instance(7001)!.MasterPort = 7002;
        world.RunUntil(() => world.Instances.Any(instance => instance.MasterPort == 0), 60_000);
        Assert.InRange(world.Trace.Count(line => line.Contains("s1 +switch-master", StringComparison.Ordinal)), 1, 2);
    }

    [Fact]
    public void A_replica_that_a_superseded_failover_had_reconfigured_is_reconfigured_by_the_next_one()
    {
        var world = World((7002, 900, 100), (7003, 100, 100));
        int Orders() => world.Trace.Count(line => line.Contains("s1 +slave-reconf-sent slave 127.0.0.1:7003", StringComparison.Ordinal));
        world.Run(3000);
        world.Sentinel("s1").Feed(new FailoverRequested());
        world.RunUntil(() => Orders() == 1, 3000);
        world.Sentinel("s1").Feed(new PeerMessageArrived(
            new SentinelHello("mymaster", "s2", new HostPort("127.0.0.1", 26002), 9, new HostPort("127.0.0.1", 7001), 9, false, "", 0, FailoverPhase.None, 0)));
        world.Run(30_000);

        world.Sentinel("s1").Feed(new FailoverRequested());
        world.Run(3000);

        Assert.Equal(2, Orders());
    }

    [Fact]
    public void Every_failover_leaves_a_timeline_whose_steps_are_in_order()
    {
        var world = World((7002, 900, 100), (7003, 100, 100));
        world.Run(3000);
        KillMaster(world);
        world.RunUntil(() => world.Sentinels.Any(sentinel => sentinel.Timelines.Count > 0), 5000);
        var timeline = world.Sentinels.SelectMany(sentinel => sentinel.Timelines).Single();
        Assert.Equal("switched", timeline.Outcome);
        Assert.Equal(7002, timeline.To?.Port);
        var times = timeline.Phases().Select(phase => phase.At).ToList();
        Assert.DoesNotContain(null, times);
        Assert.Equal(times.Order(), times);
        Assert.StartsWith("detected ", timeline.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_sentinel_announces_the_new_master_to_routers_exactly_once()
    {
        var world = World((7002, 900, 100));
        world.Run(3000);
        KillMaster(world);
        world.Run(2000);
        foreach (var sentinel in world.Sentinels)
        {
            Assert.Equal([7001, 7002], sentinel.Announcements.Select(announcement => announcement.Address.Port));
        }
    }

    private static int Promoted(params (int Port, long Offset, int Priority)[] replicas)
    {
        var world = World(replicas);
        world.Run(3000);
        return KillMaster(world);
    }

    private static int KillMaster(SentinelGroupSimulation world)
    {
        world.Kill(7001);
        world.RunUntil(() => world.Instances.Any(instance => instance.Port != 7001 && instance.MasterPort == 0), 5000);
        return world.Instances.Single(instance => instance.Port != 7001 && instance.MasterPort == 0).Port;
    }

    private static SentinelGroupSimulation World(params (int Port, long Offset, int Priority)[] replicas)
    {
        var world = new SentinelGroupSimulation();
        world.AddInstance(7001, 0);
        foreach (var (port, offset, priority) in replicas)
        {
            var replica = world.AddInstance(port, 7001);
            replica.Offset = offset;
            replica.Priority = priority;
        }
        foreach (var id in new[] { "s1", "s2", "s3" })
        {
            world.AddSentinel(
                id,
                new MasterSettings { Name = "mymaster", Address = new HostPort("127.0.0.1", 7001), Quorum = 2, DownAfterMs = 1000 },
                DeclaredVoters.Of("s1", "s2", "s3"));
        }
        return world;
    }
}
