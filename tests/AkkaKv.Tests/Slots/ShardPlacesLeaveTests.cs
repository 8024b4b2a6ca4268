using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>What a sentinel answers to the nodes of a shard that are told to stop.</summary>
public sealed class ShardPlacesLeaveTests : IPlaceEffects
{
    private const long StopAt = 60_000;

    private static readonly Shard Leaving = ShardAt("shard2", 7000);
    private static readonly ClusterView View = new(SlotMap.Even(["shard1", "shard2"]), [ShardAt("shard1", 6000), Leaving]);

    [Fact]
    public void The_first_replica_that_asks_stays_when_the_others_of_its_shard_follow()
    {
        var places = Sentinel(turn: 0, startedAt: 0);

        Assert.Equal(LeaveVerdict.Stay, places.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt));
        places.MayLeave(Leaving.Replicas[1], Leaving.Name, 0, View, StopAt + 300);
        places.MayLeave(Leaving.Master, Leaving.Name, 0, View, StopAt + 600);

        Assert.Equal(LeaveVerdict.Stay, places.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_200, View, StopAt + 1_200));
        Assert.True(places.IsEmptied(Leaving.Name, StopAt + 1_200));
    }

    [Fact]
    public void A_replica_that_stops_alone_may_go_after_a_second()
    {
        var places = Sentinel(turn: 0, startedAt: 0);
        places.MayLeave(Leaving.Replicas[0], Leaving.Name, 0, View, StopAt);

        Assert.Equal(LeaveVerdict.Go, places.MayLeave(Leaving.Replicas[0], Leaving.Name, 1_000, View, StopAt + 1_000));
    }

    [Fact]
    public void The_third_sentinel_says_stay_until_it_is_its_turn()
    {
        var places = Sentinel(turn: 2, startedAt: 0);

        for (long waited = 0; waited < 7_000; waited += 500)
            Assert.Equal(LeaveVerdict.Stay, places.MayLeave(Leaving.Replicas[0], Leaving.Name, waited, View, StopAt + waited));
        Assert.Equal(LeaveVerdict.Go, places.MayLeave(Leaving.Replicas[0], Leaving.Name, 7_000, View, StopAt + 7_000));
    }

    [Fact]
    public void A_sentinel_that_was_out_of_reach_gathers_the_nodes_that_have_waited_for_long()
    {
        var places = Sentinel(turn: 0, startedAt: 0);

        Assert.All(Leaving.Nodes, node => Assert.Equal(LeaveVerdict.Stay, places.MayLeave(node, Leaving.Name, 30_000, View, StopAt)));
    }

    [Fact]
    public void A_sentinel_that_has_just_started_and_knows_no_shard_lets_no_node_go()
    {
        var places = Sentinel(turn: 0, startedAt: StopAt);

        Assert.Equal(LeaveVerdict.Stay, places.MayLeave(Leaving.Master, Leaving.Name, 30_000, ClusterView.Unknown, StopAt + 500));
    }

    void IPlaceEffects.Place(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => Assert.Fail("No node changes its place.");

    void IPlaceEffects.Count(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    void IPlaceEffects.Found(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    bool IPlaceEffects.IsWatched(string shardName) => true;

    void IPlaceEffects.End(string shardName) => Assert.Fail("Both shards have slots.");

    void IPlaceEffects.Forget(ShardNode node) => Assert.Fail("No node is gone.");

    void IPlaceEffects.Say(string text) => Assert.Contains(Leaving.Name, text);

    private ShardPlaces Sentinel(int turn, long startedAt)
    {
        var places = new ShardPlaces(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn);
        places.Look(View, isNew: false, startedAt);
        places.Hear(Leaving.Master, Leaving.Name, StopAt);
        places.Hear(Leaving.Master, [.. Leaving.Nodes.Select(node => node.ToString())], View, StopAt);
        return places;
    }

    private static Shard ShardAt(string name, int port) => new(name, 1, new ShardNode("127.0.0.1", port), [new ShardNode("127.0.0.1", port + 1), new ShardNode("127.0.0.1", port + 2)]);
}
