using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>One shard of three nodes has six spares beside it.</summary>
public sealed class SplitPolicyTests : IShardAssignerHost
{
    private const long Gigabyte = 1L << 30;

    private static readonly ShardNode[] Nodes = [.. Enumerable.Range(1, 9).Select(number => new ShardNode($"10.0.0.{number}", 6380))];
    private static readonly Shard First = new("shard1", 0, Nodes[0], Nodes[1..3]);
    private static readonly ClusterView View = new(SlotMap.Even([First.Name]), [First]);
    private static readonly ShardLoad Idle = new(First.Name, Gigabyte, 100) { MaxMemory = 10 * Gigabyte };

    private readonly Dictionary<ShardNode, string> _shards = Nodes.ToDictionary(node => node, node => First.Nodes.Contains(node) ? First.Name : "");
    private readonly ShardAssigner _assigner;
    private string _zones = "abcabcabc";
    private long[] _gigabytes = [100, 100, 100, 100, 100, 100, 100, 100, 100];
    private long _now;

    public SplitPolicyTests() => _assigner = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 30_000, turn: 0) { SplitsOnNeed = true };

    IEnumerable<string> IShardAssignerHost.RememberedNames => [];

    private int Shards => _shards.Values.Where(name => name.Length > 0).Distinct().Count();

    private string Room => string.Join(' ', _assigner.ExplainRoom(View, _now));

    [Theory]
    [InlineData(6.9, 10, 1)]
    [InlineData(7.1, 10, 2)]
    [InlineData(24, 100, 1)]
    [InlineData(25, 100, 2)]
    public void A_shard_that_is_filling_up_or_too_large_gets_one_further_shard(double gigabytes, long limit, int expected)
    {
        Run(Idle with { Bytes = (long)(gigabytes * Gigabyte), MaxMemory = limit * Gigabyte }, 10_000);
        Assert.Equal(expected, Shards);
    }

    [Fact]
    public void Keys_that_have_moved_away_cause_no_split()
    {
        Run(Idle with { Bytes = 9 * Gigabyte, HasMovedKeys = true }, 10_000);
        Assert.Equal(1, Shards);
    }

    [Fact]
    public void A_shard_splits_when_it_has_been_busy_for_five_minutes_without_a_break()
    {
        ShardLoad busy = Idle with { BusyShare = 0.9, WorkAfterSplit = 0.55 };
        Run(busy, 200_000);
        Run(Idle, 1_000);
        Run(busy, 290_000);
        Assert.Equal(1, Shards);

        Run(busy, 12_000);
        Assert.Equal(2, Shards);
    }

    [Fact]
    public void A_busy_shard_whose_requests_would_cross_does_not_split()
    {
        Run(Idle with { BusyShare = 0.9, WorkAfterSplit = 2.2 }, 400_000);
        Assert.Equal(1, Shards);
        Assert.Contains("shard1 is busy, but a split would not help", Room, StringComparison.Ordinal);
    }

    [Fact]
    public void No_split_takes_away_a_shards_spread_over_the_zones()
    {
        _zones = "abcaaabbb";
        Run(Idle with { Bytes = 9 * Gigabyte }, 20_000);
        Assert.Equal(1, Shards);
        Assert.EndsWith("Only a machine in zone c would add room.", Room, StringComparison.Ordinal);
    }

    [Fact]
    public void The_largest_spare_of_each_zone_forms_the_shard()
    {
        _gigabytes = [10, 10, 10, 4, 20, 4, 20, 4, 20];
        Run(Idle with { Bytes = 9 * Gigabyte }, 10_000);
        Assert.Equal([Nodes[4], Nodes[6], Nodes[8]], Nodes.Where(node => _shards[node] == "shard2"));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    public void The_least_number_of_shards_is_formed_as_far_as_there_are_nodes(int minShards, int expected)
    {
        _assigner.MinShards = minShards;
        Run(Idle, 10_000);
        Assert.Equal(expected, Shards);
    }

    [Fact]
    public void The_status_names_the_free_memory_and_the_threshold()
    {
        Run(Idle, 10_000);
        Assert.Equal(
            "9.00G of 10.00G is free for keys. No further shard is needed below 7.00G of keys, unless a master stays busy. "
                + "The spares can add about 100.00G, so another machine is not needed yet.",
            Room);
    }

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => _shards[node] = shardName;

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => Assert.Fail("The cluster exists.");

    bool IShardAssignerHost.IsWatched(string shardName) => true;

    bool IShardAssignerHost.IsRemoved(string shardName) => false;

    void IShardAssignerHost.End(string shardName) => Assert.Fail("No shard ends.");

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node falls silent.");

    void IShardAssignerHost.Log(string text) => Assert.Contains("shard", text);

    private void Run(ShardLoad load, long durationMs)
    {
        for (long end = _now + durationMs; _now < end; _now += 500)
        {
            foreach (var (index, node) in Nodes.Index())
            {
                _assigner.RecordReport(node, _shards[node], _now);
                _assigner.RecordCondition(node, new NodeReplicationStatus($"{_zones[index]}", First.Master, []) { MaxMemory = _gigabytes[index] * Gigabyte });
            }

            _assigner.RecordLoad(load, View, _now);
            _assigner.Tick(View, isNew: false, _now);
        }
    }
}
