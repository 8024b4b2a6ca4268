using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests how a shard that was added to a running cluster is handled while it has no hash slots yet.</summary>
public sealed class ShardAssignerNewShardTests : IShardAssignerHost
{
    private static readonly ShardNode[] Nodes = [.. Enumerable.Range(7000, 6).Select(port => new ShardNode("127.0.0.1", port))];
    private static readonly Shard First = new("shard1", 0, Nodes[0], Nodes[1..3]);
    private static readonly Shard Added = new("shard2", 0, Nodes[3], Nodes[4..]);
    private static readonly SlotMap Map = SlotMap.Even([First.Name]);

    private readonly Dictionary<ShardNode, string> _shards = Nodes.ToDictionary(node => node, node => First.Nodes.Contains(node) ? First.Name : Added.Name);
    private readonly List<string> _ended = [];
    private readonly List<string> _remembered = [];
    private readonly ShardAssigner _assignments;
    private string? _removed;
    private long _now;

    public ShardAssignerNewShardTests() => _assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn: 0);

    IEnumerable<string> IShardAssignerHost.RememberedNames => _remembered;

    [Theory]
    [InlineData(true, "shard2")]
    [InlineData(false, "")]
    public void The_nodes_of_a_new_shard_are_released_if_it_cannot_serve(bool areWhole, string expected)
    {
        var view = new ClusterView(Map, [First, Added]);

        Run(view, 15_500, areWhole);

        Assert.Equal(areWhole, _assignments.CanServe(Added, _now));
        Assert.All(Added.Nodes, node => Assert.Equal(expected, _shards[node]));
    }

    [Fact]
    public void The_nodes_of_a_new_shard_are_released_if_its_master_stays_away()
    {
        _shards.Remove(Added.Master);

        Run(new ClusterView(Map, [First, Added with { Master = Added.Master with { IsDown = true } }]), 15_500, areWhole: true);

        Assert.All(Added.Replicas, node => Assert.Empty(_shards[node]));
    }

    [Fact]
    public void A_new_shard_is_forgotten_when_its_master_has_gone_to_another_shard()
    {
        _shards[Added.Master] = First.Name;

        Run(new ClusterView(Map, [First, Added]), 500, areWhole: true);

        Assert.Equal([Added.Name], _ended);
    }

    [Theory]
    [InlineData(2, "")]
    [InlineData(1, "shard2")]
    public void Empty_replicas_that_replace_a_removed_shard_are_released_if_their_master_went_elsewhere(int emptyReplicas, string expected)
    {
        var view = new ClusterView(SlotMap.Even([First.Name, Added.Name]), [First, Added]);
        (_removed, _shards[Added.Master]) = (Added.Name, First.Name);
        Run(view, 500, areWhole: false);
        foreach (var node in Added.Replicas.Take(emptyReplicas))
        {
            _assignments.RecordConfiguredMembers(node, [.. Added.Nodes.Select(member => member.ToString())]);
        }

        Run(view, 15_500, areWhole: false);

        Assert.All(Added.Replicas, node => Assert.Equal(expected, _shards[node]));
    }

    [Fact]
    public void A_new_shard_gets_no_name_that_was_used_before_the_sentinel_restarted()
    {
        _remembered.Add("shard2");
        foreach (var node in Added.Nodes)
        {
            _shards[node] = "";
        }

        Run(new ClusterView(Map, [First]), 3_000, areWhole: true);

        Assert.All(Added.Nodes, node => Assert.Equal("shard3", _shards[node]));
    }

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => _shards[node] = shardName;

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    bool IShardAssignerHost.IsWatched(string shardName) => shardName != _removed;

    bool IShardAssignerHost.IsRemoved(string shardName) => shardName == _removed;

    void IShardAssignerHost.End(string shardName) => _ended.Add(shardName);

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node falls silent.");

    void IShardAssignerHost.Log(string text) => Assert.Contains("shard", text);

    private void Run(ClusterView view, long durationMs, bool areWhole)
    {
        for (var end = _now + durationMs; _now < end; _now += 500)
        {
            foreach (var (node, shard) in _shards)
            {
                _assignments.RecordReport(node, shard, _now);
                _assignments.RecordMemberState(node, areWhole || shard == First.Name, []);
            }

            _assignments.Tick(view, isNew: false, _now);
        }
    }
}
