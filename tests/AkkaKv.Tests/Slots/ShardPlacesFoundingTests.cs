using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>When a sentinel gives a new cluster its first slot map.</summary>
public sealed class ShardPlacesFoundingTests : IPlaceEffects
{
    private bool _isFounded;

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_cluster_begins_only_with_shards_that_have_half_of_their_nodes(int present, bool begins)
    {
        ShardNode[] nodes = [.. Enumerable.Range(7000, present).Select(port => new ShardNode("127.0.0.1", port))];
        var view = new ClusterView(null, [new Shard("shard1", 0, nodes[0], nodes[1..])]);
        var places = new ShardPlaces(this, nodesPerShard: 3, replaceAfterMs: 600_000, turn: 0);

        for (long now = 0; now < 10_000; now += 500)
        {
            foreach (var node in nodes)
                places.Hear(node, "shard1", now);
            places.Look(view, isNew: true, now);
        }

        Assert.Equal(begins, _isFounded);
    }

    void IPlaceEffects.Found(IReadOnlyList<string> shards) => _isFounded = true;

    void IPlaceEffects.Place(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => Assert.Fail("Every node has its place.");

    void IPlaceEffects.Count(ShardNode master, string shardName, IReadOnlyList<string> members) => Assert.Fail("No quorum changes.");

    IEnumerable<string> IPlaceEffects.RememberedNames => [];

    bool IPlaceEffects.IsWatched(string shardName) => true;

    bool IPlaceEffects.IsRemoved(string shardName) => false;

    void IPlaceEffects.End(string shardName) => Assert.Fail("No shard ends.");

    void IPlaceEffects.Forget(ShardNode node) => Assert.Fail("No node is gone.");

    void IPlaceEffects.Say(string text) => Assert.NotEmpty(text);
}
