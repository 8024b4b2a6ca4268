using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Which node is promoted after the master has died, in a shard whose three data nodes form a quorum.</summary>
public class QuorumReplicaSelectionTests
{
    private static readonly string[] Members = ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"];

    [Fact]
    public void The_larger_offset_wins_over_the_smaller_priority() =>
        Assert.Equal(7002, Promoted(new(Epoch: 1, Offset: 900, Priority: 100), new(Epoch: 1, Offset: 100, Priority: 10)));

    [Fact]
    public void The_later_epoch_wins_over_the_larger_offset() =>
        Assert.Equal(7003, Promoted(new(Epoch: 1, Offset: 900, Priority: 10), new(Epoch: 2, Offset: 100, Priority: 100)));

    [Fact]
    public void Among_complete_replicas_the_smaller_priority_wins() =>
        Assert.Equal(7003, Promoted(new(Epoch: 1, Offset: 100, Priority: 100), new(Epoch: 1, Offset: 100, Priority: 10)));

    [Fact]
    public void The_smaller_run_id_breaks_a_tie() =>
        Assert.Equal(7002, Promoted(new(Epoch: 1, Offset: 100, Priority: 100), new(Epoch: 1, Offset: 100, Priority: 100)));

    [Fact]
    public void The_replica_that_the_master_handed_over_to_keeps_the_role()
    {
        var world = World(new(Epoch: 1, Offset: 100, Priority: 10), new(Epoch: 1, Offset: 100, Priority: 100));
        world.Run(2_000);
        world.Instance(7003)!.MasterPort = 0;
        world.Instance(7001)!.MasterPort = 7003;
        world.Run(60_000);
        Assert.Equal([7003, 7003, 0], world.Instances.Select(instance => instance.MasterPort));
    }

    [Fact]
    public void No_replica_is_promoted_while_one_of_two_may_have_lost_confirmed_writes()
    {
        var world = World(new(Epoch: 1, Offset: 900, Priority: 100), new(Epoch: 1, Offset: 100, Priority: 100, IsWhole: false));
        world.Kill(7001);
        world.Run(30_000);
        Assert.Equal([7001, 7001], world.Instances.Where(instance => instance.IsAlive).Select(instance => instance.MasterPort));

        world.Instance(7003)!.Quorum = Report(7003, epoch: 1, isWhole: true);
        world.RunUntil(() => world.Instance(7002)!.MasterPort == 0, 60_000);
    }

    [Fact]
    public void The_log_advises_no_loss_of_data_while_a_replica_is_still_loading()
    {
        var world = World(new(Epoch: 1, Offset: 900, Priority: 100), new(Epoch: 1, Offset: 100, Priority: 100));
        world.Instance(7003)!.Quorum = Report(7003, epoch: 0, isWhole: false) with { IsLoading = true };
        world.Kill(7001);
        world.Run(10_000);

        Assert.Contains(world.Trace, line => line.Contains("127.0.0.1:7003 is still loading its files", StringComparison.Ordinal));
        Assert.DoesNotContain(world.Trace, line => line.Contains("ACCEPT-DATA-LOSS", StringComparison.Ordinal));
    }

    [Fact]
    public void The_member_list_of_the_latest_mark_wins_over_the_masters_older_list_of_the_same_epoch()
    {
        var world = World(new(Epoch: 2, Offset: 900, Priority: 100), new(Epoch: 2, Offset: 900, Priority: 100));
        world.Instance(7001)!.Quorum = new("127.0.0.1:7001", 2, false, ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7004"]);
        world.Run(11_000);
        world.Kill(7001);
        world.Run(5_000);
        Assert.Equal(0, world.Instance(7002)!.MasterPort);
    }

    [Fact]
    public void After_an_accepted_loss_the_most_up_to_date_node_is_promoted_even_if_only_the_master_lists_it_as_a_member()
    {
        var world = World(new(Epoch: 2, Offset: 900, Priority: 100), new(Epoch: 2, Offset: 100, Priority: 100, IsWhole: false));
        world.Instance(7002)!.Quorum = new("127.0.0.1:7002", 2, true, ["127.0.0.1:7001", "127.0.0.1:7003", "127.0.0.1:7004"]);
        world.Run(11_000);

        world.Sentinel("s1").Feed(DataLossAccepted.Instance);
        world.Run(15_000);

        Assert.Equal(0, world.Instance(7002)!.MasterPort);
    }

    [Fact]
    public void Sentinels_without_state_find_the_members_and_promote_the_newest_though_the_declared_master_is_gone()
    {
        var world = new SentinelGroupSimulation();
        world.AddInstance(7001, 0);
        world.Kill(7001);
        var (stale, newest) = (world.AddInstance(7002, 7003), world.AddInstance(7003, 7002));
        (stale.Quorum, stale.Offset) = (Report(7002, epoch: 1, isWhole: true), 900);
        (newest.Quorum, newest.Offset) = (Report(7003, epoch: 2, isWhole: true), 100);
        AddSentinels(world);
        for (var second = 0; second < 20; second++)
        {
            world.Tell(stale);
            world.Tell(newest);
            world.Run(1_000);
        }

        Assert.Equal((7003, 0), (stale.MasterPort, newest.MasterPort));
    }

    [Fact]
    public void After_the_quorum_was_turned_off_a_replica_is_promoted_as_without_one()
    {
        var world = World(new(Epoch: 2, Offset: 900, Priority: 100), new(Epoch: 2, Offset: 100, Priority: 100));
        world.Sentinel("s1").Feed(DataLossAccepted.Instance);
        foreach (var instance in world.Instances)
        {
            instance.Quorum = null;
        }

        world.Run(11_000);
        world.Kill(7001);
        world.Run(5_000);
        Assert.Equal(0, world.Instance(7002)!.MasterPort);
    }

    private static void AddSentinels(SentinelGroupSimulation world)
    {
        foreach (var id in new[] { "s1", "s2", "s3" })
        {
            world.AddSentinel(
                id,
                new MasterSettings { Name = "mymaster", Address = world.Instance(7001)!.Address, Quorum = 2, DownAfterMs = 1000 },
                DeclaredVoters.Of("s1", "s2", "s3"));
        }
    }

    private static int Promoted(ReplicaCandidate second, ReplicaCandidate third)
    {
        var world = World(second, third);
        world.Kill(7001);
        world.RunUntil(() => world.Instances.Any(instance => instance.IsAlive && instance.MasterPort == 0), 5_000);
        return world.Instances.Single(instance => instance.IsAlive && instance.MasterPort == 0).Port;
    }

    private static SentinelGroupSimulation World(ReplicaCandidate second, ReplicaCandidate third)
    {
        var world = new SentinelGroupSimulation();
        world.AddInstance(7001, 0).Quorum = Report(7001, epoch: 2, isWhole: true);
        foreach (var (port, replica) in ((int, ReplicaCandidate)[])[(7002, second), (7003, third)])
        {
            var instance = world.AddInstance(port, 7001);
            (instance.Offset, instance.Priority, instance.Quorum) = (replica.Offset, replica.Priority, Report(port, replica.Epoch, replica.IsWhole));
        }

        AddSentinels(world);
        world.Run(3_000);
        foreach (var sentinel in world.Sentinels)
        {
            sentinel.Feed(new LeaseMessageArrived(
                new LeaseRequest("mymaster", world.Instance(7001)!.RunId, 1, world.Now, world.Instance(7001)!.Address,
                    IsDirect: true)
                { Epoch = 2, Establishes = true }));
        }

        world.Run(100);
        return world;
    }

    private static QuorumReport Report(int port, long epoch, bool isWhole) => new($"127.0.0.1:{port}", epoch, isWhole, Members);

    private sealed record ReplicaCandidate(long Epoch, long Offset, int Priority, bool IsWhole = true);
}
