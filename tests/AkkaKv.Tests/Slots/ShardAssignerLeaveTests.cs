using AkkaKv.Cluster;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests how a sentinel answers a shard's nodes when they have been told to stop and ask whether they may leave.</summary>
public sealed class ShardAssignerLeaveTests : IShardAssignerHost
{
    private const long StopAt = 60_000;

    private static readonly Shard Leaving = ShardAt("shard2", 7000);
    private static readonly ClusterView View = new(SlotMap.Even(["shard1", "shard2"]), [ShardAt("shard1", 6000), Leaving]);

    private readonly List<string> _log = [];

    [Fact]
    public void The_first_replica_that_asks_stays_when_the_others_of_its_shard_follow()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);

        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt));
        assignments.MayLeave(Leaving.Replicas[1], Leaving.Name, 0, View, StopAt + 300);
        assignments.MayLeave(Leaving.Master, Leaving.Name, 0, View, StopAt + 600);

        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_200, View, StopAt + 1_200));
        Assert.True(assignments.IsEmptied(Leaving.Name, StopAt + 1_200));
    }

    [Fact]
    public void A_replica_that_stops_alone_may_go_after_a_second()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt);
        HearOthers(assignments, StopAt + 500);

        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_000, View, StopAt + 1_000));
    }

    [Fact]
    public void A_node_stays_until_the_others_have_reported_again_because_one_may_have_restarted()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        HearOthers(assignments, StopAt);
        assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt + 100);
        assignments.RecordReport(Leaving.Master, Leaving.Name, StopAt + 1_000);
        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_000, View, StopAt + 1_100));

        HearOthers(assignments, StopAt + 4_000);

        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 4_000, View, StopAt + 4_100));
    }

    [Fact]
    public void The_third_sentinel_refuses_a_stop_until_it_is_its_turn_to_decide()
    {
        var assignments = Sentinel(turn: 2, startedAt: 0);

        for (long waited = 0; waited < 7_000; waited += 500)
        {
            Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, waited, View, StopAt + waited));
        }

        HearOthers(assignments, StopAt + 7_000);
        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 7_000, View, StopAt + 7_000));
    }

    [Fact]
    public void A_sentinel_that_was_unreachable_does_not_release_long_waiting_nodes_on_their_first_request()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);

        Assert.All(Leaving.Nodes, node => Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(node, Leaving.Name, 30_000, View, StopAt)));
    }

    [Fact]
    public void A_sentinel_that_has_just_started_and_knows_no_shard_lets_no_node_go()
    {
        var assignments = Sentinel(turn: 0, startedAt: StopAt);

        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Master, Leaving.Name, 30_000, ClusterView.Unknown, StopAt + 500));
    }

    [Fact]
    public void A_sentinel_that_cannot_learn_the_slot_map_gives_no_answer()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);

        Assert.Null(assignments.MayLeave(Leaving.Master, Leaving.Name, 30_000, ClusterView.Unknown, StopAt));
    }

    [Fact]
    public void A_sentinel_that_does_not_know_the_nodes_of_a_shard_with_slots_gives_no_answer()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);

        Assert.Null(assignments.MayLeave(Leaving.Master, Leaving.Name, 30_000, new ClusterView(View.Map, [View.Shards[0]]), StopAt));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_sentinel_that_has_just_begun_to_watch_a_shard_does_not_let_its_majority_go(bool hasHeardMembers)
    {
        var assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn: 0);
        var unwatched = new ClusterView(View.Map, [View.Shards[0]]);
        for (long now = 0; now <= 4_000; now += 500)
        {
            if (hasHeardMembers)
            {
                assignments.RecordReport(Leaving.Master, Leaving.Name, now);
                assignments.RecordMemberState(Leaving.Master, isWhole: true, [.. Leaving.Nodes.Select(node => node.ToString())]);
            }

            foreach (var node in Leaving.Replicas)
            {
                assignments.MayLeave(node, Leaving.Name, now, unwatched, now);
            }
        }

        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 4_300, View, 4_300));
    }

    [Fact]
    public void A_node_may_go_before_there_has_ever_been_a_slot_map()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        assignments.Tick(ClusterView.Unknown, isNew: true, StopAt);

        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Master, Leaving.Name, 0, ClusterView.Unknown, StopAt));
    }

    [Fact]
    public void A_node_stays_until_a_majority_of_the_others_has_every_write()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        assignments.RecordReport(Leaving.Replicas[1], Leaving.Name, StopAt);
        assignments.RecordMemberState(Leaving.Replicas[1], isWhole: false, []);
        assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt);
        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_000, View, StopAt + 1_000));

        HearOthers(assignments, StopAt + 1_200);
        assignments.RecordMemberState(Leaving.Replicas[1], isWhole: true, []);

        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_300, View, StopAt + 1_300));
    }

    [Fact]
    public void A_node_stays_until_a_wiped_member_has_its_shard_assignment_back_and_has_every_write()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        var wiped = Leaving.Replicas[1];
        NodeStopDecision? AskAfter(long waitedMs) => assignments.MayLeave(Leaving.Replicas[0], Leaving.Name, waitedMs, View, StopAt + waitedMs);
        assignments.RecordReport(wiped, "", StopAt);
        AskAfter(0);
        Assert.Equal(NodeStopDecision.Stay, AskAfter(1_000));

        HearOthers(assignments, StopAt + 1_500);
        Assert.Equal(NodeStopDecision.Stay, AskAfter(1_600));

        HearOthers(assignments, StopAt + 3_000);
        assignments.RecordMemberState(wiped, isWhole: true, []);
        Assert.Equal(NodeStopDecision.Go, AskAfter(3_500));
    }

    [Theory]
    [InlineData(true, "shard1", NodeStopDecision.Stay)]
    [InlineData(false, "shard2", NodeStopDecision.Stay)]
    [InlineData(true, "shard2", NodeStopDecision.Go)]
    [InlineData(false, null, NodeStopDecision.Go)]
    public void A_shard_waits_for_another_whose_nodes_are_down_unless_the_cluster_is_stopping(
        bool wereToldToStop, string? shardOfRunningNode, NodeStopDecision expected)
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        var other = View.Shards[0];
        assignments.RecordReport(other.Master, other.Name, StopAt);
        assignments.RecordReport(other.Master, [.. other.Nodes.Select(node => node.ToString())], View, StopAt);
        foreach (var node in other.Replicas.Where(_ => wereToldToStop))
        {
            assignments.MayLeave(node, other.Name, 0, View, StopAt);
        }

        var view = new ClusterView(View.Map, [other with { Replicas = [.. other.Replicas.Select(node => node with { IsDown = true })] }, Leaving]);
        foreach (var node in Leaving.Nodes)
        {
            assignments.MayLeave(node, Leaving.Name, 0, view, StopAt + 10_000);
        }

        if (shardOfRunningNode is not null)
        {
            assignments.RecordReport(new ShardNode("127.0.0.1", 8000), shardOfRunningNode, StopAt + 10_000);
        }

        Assert.Equal(expected, assignments.MayLeave(Leaving.Master, Leaving.Name, 1_000, view, StopAt + 11_000));
    }

    [Fact]
    public void A_shard_waits_while_a_spare_runs_that_is_kept_for_another_shard()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        var other = View.Shards[0];
        assignments.RecordReport(other.Master, other.Name, StopAt);
        assignments.RecordReport(other.Master, [.. other.Nodes.Select(node => node.ToString())], View, StopAt);
        var view = new ClusterView(View.Map, [other with { Replicas = [] }, Leaving]);
        foreach (var node in Leaving.Nodes)
        {
            assignments.MayLeave(node, Leaving.Name, 0, view, StopAt + 10_000);
        }

        assignments.RecordReport(other.Master, "", StopAt + 10_000);

        Assert.Equal(NodeStopDecision.Stay, assignments.MayLeave(Leaving.Master, Leaving.Name, 1_000, view, StopAt + 11_000));
    }

    [Fact]
    public void A_sentinel_that_has_just_started_does_not_forget_a_shard_whose_nodes_have_not_reported_yet()
    {
        var assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn: 0);
        var emptied = View.Map!.With(View.Map.RangesOf(Leaving.Name), "shard1");

        assignments.Tick(new ClusterView(emptied, View.Shards), isNew: false, StopAt);

        Assert.Empty(_log);
    }

    [Fact]
    public void The_log_names_a_node_that_stops_although_its_slots_have_not_moved()
    {
        var assignments = Sentinel(turn: 0, startedAt: 0);
        var view = new ClusterView(View.Map, [Leaving]);
        foreach (var node in Leaving.Nodes)
        {
            assignments.MayLeave(node, Leaving.Name, 0, view, StopAt);
        }

        Assert.Equal(NodeStopDecision.Go, assignments.MayLeave(Leaving.Master, Leaving.Name, 1_000, view, StopAt + 1_000));

        Assert.StartsWith("127.0.0.1:7000 may stop, but shard2 keeps its slots", Assert.Single(_log));
    }

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => Assert.Fail("No node may change its shard.");

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    IEnumerable<string> IShardAssignerHost.RememberedNames => [];

    bool IShardAssignerHost.IsWatched(string shardName) => true;

    bool IShardAssignerHost.IsRemoved(string shardName) => false;

    void IShardAssignerHost.End(string shardName) => Assert.Fail("Both shards have nodes.");

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node is gone.");

    void IShardAssignerHost.Log(string text)
    {
        Assert.Contains(Leaving.Name, text);
        _log.Add(text);
    }

    private ShardAssigner Sentinel(int turn, long startedAt)
    {
        var assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn);
        assignments.Tick(View, isNew: false, startedAt);
        assignments.RecordReport(Leaving.Master, Leaving.Name, StopAt);
        assignments.RecordReport(Leaving.Master, [.. Leaving.Nodes.Select(node => node.ToString())], View, StopAt);
        return assignments;
    }

    /// <summary>
    /// Simulates announcements from the shard's master and second replica, so that the sentinel sees both as running while the first replica is leaving.
    /// </summary>
    private static void HearOthers(ShardAssigner assignments, long now)
    {
        assignments.RecordReport(Leaving.Master, Leaving.Name, now);
        assignments.RecordReport(Leaving.Replicas[1], Leaving.Name, now);
    }

    private static Shard ShardAt(string name, int port) =>
        new(name, 1, new ShardNode("127.0.0.1", port), [new ShardNode("127.0.0.1", port + 1), new ShardNode("127.0.0.1", port + 2)]);
}
