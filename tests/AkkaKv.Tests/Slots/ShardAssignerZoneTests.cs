using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>
/// Tests when a sentinel reassigns nodes so that a shard spans more zones. One shard's nodes are on hosts a, a and b, and the other shard's on b, c and c. The
/// sentinel's orders are only recorded, not executed.
/// </summary>
public sealed class ShardAssignerZoneTests : IShardAssignerHost
{
    private static readonly ShardNode[] Nodes = [.. "aabbcc".Select((host, index) => new ShardNode($"{host}", index + 1))];

    private readonly Dictionary<ShardNode, NodeReplicationStatus> _conditions = [];
    private readonly List<string> _orders = [];
    private readonly ShardAssigner _assignments;
    private ClusterView _view = new(
        SlotMap.Even(["shard1", "shard2"]), [new Shard("shard1", 0, Nodes[0], Nodes[1..3]), new Shard("shard2", 0, Nodes[3], Nodes[4..])]);
    private long _now;

    public ShardAssignerZoneTests()
    {
        _assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 30_000, turn: 0);
        foreach (var shard in _view.Shards)
        {
            foreach (var node in shard.Nodes)
            {
                _conditions[node] = new NodeReplicationStatus("", shard.Master, [.. shard.Nodes.Select(member => member.ToString())]);
            }
        }
    }

    IEnumerable<string> IShardAssignerHost.RememberedNames => [];

    [Theory]
    [InlineData("link down")]
    [InlineData("lost writes")]
    [InlineData("down")]
    public void No_replica_moves_while_a_member_is_unhealthy(string trouble)
    {
        Run(5_000);
        var node = Nodes[5];
        _conditions[node] = _conditions[node] with { Source = trouble == "link down" ? null : Nodes[3] };
        _assignments.RecordMemberState(node, isWhole: trouble != "lost writes", []);
        _view = _view.With(_view.Shards[1] with { Replicas = [Nodes[4], node with { IsDown = trouble == "down" }] });

        Run(120_000);

        Assert.Empty(_orders);
    }

    [Fact]
    public void A_lent_replica_keeps_its_data_until_every_member_knows_that_it_no_longer_counts()
    {
        Run(5_000);
        HearOfLending(Nodes[..2]);
        Run(10_000);
        Assert.Empty(_orders);

        HearOfLending(Nodes[2]);
        Run(2_000);

        Assert.Equal(["a:2 to ''"], _orders);
    }

    [Fact]
    public void Pausing_zone_repair_still_finishes_the_exchange_in_progress()
    {
        Run(5_000);
        HearOfLending(Nodes[..3]);
        _assignments.RepairsZones = false;

        Run(2_000);

        Assert.Equal(["a:2 to ''"], _orders);
    }

    [Fact]
    public void A_lent_replica_counts_again_if_the_other_shard_fails()
    {
        Run(5_000);
        HearOfLending(Nodes[..3]);
        _view = _view.With(_view.Shards[1] with { Master = Nodes[3] with { IsDown = true } });

        Run(500);

        Assert.Equal(["shard1: a:1 b:3 a:2"], _orders);
    }

    [Fact]
    public void A_lent_replica_may_take_long_to_get_its_data_but_not_for_ever()
    {
        Run(5_000);
        HearOfLending(Nodes[..3]);
        _view = _view.With([_view.Shards[0] with { Replicas = [Nodes[2]] }, _view.Shards[1] with { Replicas = [Nodes[1], .. Nodes[4..]] }]);
        _conditions[Nodes[1]] = _conditions[Nodes[1]] with { Source = null };

        Run(29 * 60_000);
        Assert.Empty(_orders);

        Run(2 * 60_000);
        Assert.Equal("a:2 to ''", _orders[0]);
    }

    [Fact]
    public void A_member_change_that_has_no_effect_is_retried_with_backoff()
    {
        Run(10 * 60_000);

        Assert.Equal(Enumerable.Repeat("shard1: a:1 b:3", 4), _orders);
    }

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => _orders.Add($"{node} to '{shardName}'");

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) =>
        _orders.Add($"{shardName}: {string.Join(' ', members)}");

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    bool IShardAssignerHost.IsWatched(string shardName) => true;

    bool IShardAssignerHost.IsRemoved(string shardName) => false;

    void IShardAssignerHost.End(string shardName) => Assert.Fail("Both shards have slots.");

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node is silent.");

    void IShardAssignerHost.Log(string text) => Assert.Contains("zones", text);

    private void HearOfLending(params ShardNode[] nodes) =>
        Array.ForEach(nodes, node => _conditions[node] = _conditions[node] with { Members = ["a:1", "b:3"] });

    private void Run(long durationMs)
    {
        for (var end = _now + durationMs; _now < end; _now += 500)
        {
            foreach (var (node, condition) in _conditions)
            {
                _assignments.RecordReport(node, _view.Shards.Single(shard => shard.Has(node.Host, node.Port)).Name, _now);
                _assignments.RecordCondition(node, condition);
                _assignments.RecordReport(node, condition.Members, _view, _now);
            }

            _assignments.Tick(_view, isNew: false, _now);
        }
    }
}
