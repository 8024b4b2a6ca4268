using AkkaKv.Cluster;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests which spare nodes a sentinel assigns to a shard that has lost nodes, and which nodes are then its quorum members.</summary>
public sealed class ShardAssignerReplacementTests : IShardAssignerHost
{
    private const string Name = "shard1";
    private const long ReplaceAfterMs = 30_000;

    private static readonly ShardNode[] Nodes = [.. Enumerable.Range(7000, 6).Select(port => new ShardNode("127.0.0.1", port))];
    private static readonly SlotMap Map = SlotMap.Even([Name]);

    private readonly Dictionary<ShardNode, string> _shards = [];
    private readonly ShardAssigner _assignments;
    private IReadOnlyList<string> _members = Names(Nodes[..3]);
    private IReadOnlyList<ShardNode> _told = [];
    private bool _isWatched = true;
    private bool _isRemoved;
    private long _now;

    public ShardAssignerReplacementTests() => _assignments = new ShardAssigner(this, nodesPerShard: 3, ReplaceAfterMs, turn: 0);

    [Fact]
    public void A_shard_without_a_majority_gets_a_wiped_member_back_at_once()
    {
        Start(inShard: Nodes[..1], spares: Nodes[1..4]);

        Run(ViewOf(Nodes[..1]), 5_000);

        Assert.Equal([Name, Name, "", ""], Nodes[..4].Select(node => _shards[node]));
        Assert.Equal(Nodes[..3], _told);
    }

    [Theory]
    [InlineData(2, new[] { 2 }, 2)]
    [InlineData(2, new[] { 1, 2 }, 3)]
    [InlineData(0, new[] { 0 }, 3)]
    [InlineData(0, new[] { 0, 2 }, 3)]
    public void A_removed_machine_leaves_its_quorum_unreplaced_only_if_it_is_dead_and_the_others_can_serve(int removed, int[] down, int membersLeft)
    {
        ShardNode[] seen = [.. Nodes[..3].Select((node, index) => node with { IsDown = down.Contains(index) })];
        _assignments.WantOnly(Nodes[..3].Where(node => node != Nodes[removed]).Select(node => node.Address));
        _assignments.RecordReport(Nodes[0], Name, _now);

        _assignments.RecordReport(Nodes[0], _members, new ClusterView(Map, [new Shard(Name, 0, seen[0], seen[1..])]), _now);

        Assert.Equal(membersLeft, _members.Count);
    }

    [Fact]
    public void A_member_that_lost_its_disk_is_kept_for_its_shard()
    {
        Start(inShard: Nodes[..2], spares: Nodes[2..5]);

        Run(ViewOf(Nodes[..2]), ReplaceAfterMs + 2_000);

        Assert.Equal([Name, "", ""], Nodes[2..5].Select(node => _shards[node]));
    }

    [Fact]
    public void A_wiped_master_returns_at_once_even_if_only_its_replicas_know_the_quorum()
    {
        Start(inShard: Nodes[1..3], spares: Nodes[..1]);
        var view = ViewOf(Nodes[..3]);
        Run(view, 500);
        _assignments.RecordMemberState(Nodes[1], isWhole: true, _members);

        Run(view, 2_000);

        Assert.Equal(Name, _shards[Nodes[0]]);
    }

    [Fact]
    public void A_wiped_master_without_a_quorum_starts_no_other_shard_while_it_is_named_as_the_master()
    {
        Start(inShard: Nodes[1..3], spares: [Nodes[0], .. Nodes[3..5]]);

        Run(ViewOf(Nodes[..3]), 10_000);

        Assert.Equal(3, _shards.Values.Count(shard => shard == ""));
    }

    [Fact]
    public void A_wiped_member_starts_no_other_shard_while_only_a_node_without_data_names_it()
    {
        Start(inShard: Nodes[1..2], spares: [Nodes[0], .. Nodes[2..5]]);
        Run(ViewOf(Nodes[..2]), 500);
        _assignments.RecordConfiguredMembers(Nodes[1], _members);

        Run(ViewOf(Nodes[..2]), 10_000);

        Assert.Equal("", _shards[Nodes[2]]);
    }

    [Fact]
    public void Spares_start_no_shard_until_a_node_of_each_shard_with_slots_is_heard()
    {
        var view = ViewOf(Nodes[..1]);
        Start(inShard: [], spares: Nodes[3..]);
        Run(view, 10_000);
        Assert.All(_shards.Values, Assert.Empty);
        Assert.Contains(_assignments.Explain(view, _now), line => line.Contains($"may be members of {Name}", StringComparison.Ordinal));

        Start(inShard: Nodes[1..2], spares: []);
        Run(view, 5_000);

        Assert.All(Nodes[3..], node => Assert.Equal("shard2", _shards[node]));
    }

    [Fact]
    public void A_sentinel_that_has_forgotten_a_shard_gives_its_wiped_master_to_no_other()
    {
        _isWatched = false;
        Start(inShard: Nodes[1..3], spares: Nodes[..1]);
        var incomplete = new Shard("shard2", 1, Nodes[3], Nodes[4..5]);
        foreach (var node in incomplete.Nodes)
        {
            _shards[node] = incomplete.Name;
        }

        Run(new ClusterView(SlotMap.Even([Name, incomplete.Name]), [incomplete]), 2 * ReplaceAfterMs);

        Assert.Equal("", _shards[Nodes[0]]);
    }

    [Fact]
    public void Members_do_not_recreate_their_shard_when_all_have_lost_their_disks()
    {
        Start(inShard: Nodes[..1], spares: []);
        Run(ViewOf(Nodes[..1]), 1_000);
        Start(inShard: [], spares: Nodes[..3]);

        Run(ViewOf(Nodes[..1]), 2 * ReplaceAfterMs);

        Assert.All(_shards.Values, Assert.Empty);
        Assert.Contains(_assignments.Explain(ViewOf(Nodes[..1]), _now), line => line.Contains($"SENTINEL REMOVE {Name}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, Name)]
    public void Spares_recreate_an_unwatched_shard_only_if_it_was_removed(bool isRemoved, string expected)
    {
        (_isWatched, _isRemoved) = (false, isRemoved);
        Start(inShard: [], spares: Nodes[3..]);

        Run(new ClusterView(Map, []), 5_000);

        Assert.All(_shards.Values, shard => Assert.Equal(expected, shard));
    }

    [Fact]
    public void New_nodes_replace_all_nodes_of_the_only_shard_when_the_old_ones_ask_to_stop()
    {
        Start(inShard: Nodes, spares: []);
        var view = ViewOf(Nodes);
        List<NodeStopDecision?> verdicts = [];

        while (_now < 10_000)
        {
            Run(view, 500);
            verdicts = [.. Nodes[..3].Select(node => _assignments.MayLeave(node, Name, _now, view, _now))];
        }

        Assert.DoesNotContain(NodeStopDecision.Stay, verdicts);
        Assert.Equal(Names(Nodes[3..]), _members);
    }

    [Fact]
    public void A_quorum_of_four_running_machines_returns_to_three()
    {
        _assignments.WantOnly(Nodes.Select(node => node.Address));
        _members = Names(Nodes[..4]);
        Start(inShard: Nodes[..4], spares: []);

        Run(ViewOf(Nodes[..4]), ReplaceAfterMs / 2);
        Assert.Equal(4, _members.Count);

        Run(ViewOf(Nodes[..4]), ReplaceAfterMs);
        Assert.Equal(Names([Nodes[0], Nodes[2], Nodes[3]]), _members);
    }

    [Fact]
    public void A_replacement_is_finished_before_the_next_begins() =>
        Assert.Equal(["a", "c", "d"], NodePlacement.NextMembers(["a", "b", "c", "d"], ["a", "d", "e"], new HashSet<string> { "b", "c" }, 3));

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => (_shards[node], _told) = (shardName, nodes);

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) => _members = members;

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    IEnumerable<string> IShardAssignerHost.RememberedNames => [];

    bool IShardAssignerHost.IsWatched(string shardName) => _isWatched || shardName != Name;

    bool IShardAssignerHost.IsRemoved(string shardName) => _isRemoved;

    void IShardAssignerHost.End(string shardName) => Assert.Fail("The shard has slots.");

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node is gone.");

    void IShardAssignerHost.Log(string text) => Assert.Matches("(is|are) assigned to", text);

    private static ClusterView ViewOf(ShardNode[] nodes) => new(Map, [new Shard(Name, 1, nodes[0], nodes[1..])]);

    private static string[] Names(ShardNode[] nodes) => [.. nodes.Select(node => node.ToString())];

    private void Start(ShardNode[] inShard, ShardNode[] spares)
    {
        foreach (var node in inShard.Concat(spares))
        {
            _shards[node] = inShard.Contains(node) ? Name : "";
        }
    }

    private void Run(ClusterView view, long durationMs)
    {
        for (var end = _now + durationMs; _now < end; _now += 500)
        {
            foreach (var (node, shard) in _shards)
            {
                _assignments.RecordReport(node, shard, _now);
            }

            _assignments.RecordReport(Nodes[0], _members, view, _now);
            _assignments.Tick(view, isNew: false, _now);
        }
    }
}
