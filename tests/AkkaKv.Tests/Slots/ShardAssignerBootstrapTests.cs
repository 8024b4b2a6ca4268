using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests when a sentinel gives a new cluster its first slot map.</summary>
public sealed class ShardAssignerBootstrapTests : IShardAssignerHost
{
    private bool _isFounded;

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_cluster_begins_only_with_shards_that_have_half_of_their_nodes(int present, bool begins)
    {
        ShardNode[] nodes = [.. Enumerable.Range(7000, present).Select(port => new ShardNode("127.0.0.1", port))];
        var view = new ClusterView(null, [new Shard("shard1", 0, nodes[0], nodes[1..])]);
        var assignments = new ShardAssigner(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn: 0);

        for (long now = 0; now < 10_000; now += 500)
        {
            foreach (var node in nodes)
            {
                assignments.RecordReport(node, "shard1", now);
            }

            assignments.Tick(view, isNew: true, now);
        }

        Assert.Equal(begins, _isFounded);
    }

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards) => _isFounded = true;

    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => Assert.Fail("Every node already has a shard.");

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    IEnumerable<string> IShardAssignerHost.RememberedNames => [];

    bool IShardAssignerHost.IsWatched(string shardName) => true;

    bool IShardAssignerHost.IsRemoved(string shardName) => false;

    void IShardAssignerHost.End(string shardName) => Assert.Fail("No shard ends.");

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.HandOver(string shardName) => Assert.Fail("There is no roster.");

    void IShardAssignerHost.Forget(ShardNode node) => Assert.Fail("No node is gone.");

    void IShardAssignerHost.Log(string text) => Assert.NotEmpty(text);
}
