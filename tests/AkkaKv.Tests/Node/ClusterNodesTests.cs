using AkkaKv.Node.Peers;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Tests.Node;

public sealed class ClusterNodesTests
{
    private const long Before = 1;
    private const long Now = 2;

    private static readonly HostPort Address = new("127.0.0.1", 7021);

    private readonly ClusterNodes _nodes = new();

    [Fact]
    public void A_restarted_node_stays_known_when_its_previous_incarnation_is_removed_later()
    {
        Assert.True(_nodes.Add(Address, Before, ["data"]));
        Assert.True(_nodes.Add(Address, Now, ["data", "sentinel"]));
        _nodes.SetShard(Address, "shard1");
        Assert.False(_nodes.Remove(Address, Before));
        Assert.Equal("shard1", _nodes.ShardOf(Address));
        Assert.Equal([Address], _nodes.With("sentinel"));
        Assert.True(_nodes.Remove(Address, Now));
        Assert.Empty(_nodes.With("sentinel"));
    }

    [Fact]
    public void A_node_is_reported_as_new_only_once()
    {
        Assert.True(_nodes.Add(Address, Now, ["data"]));
        Assert.False(_nodes.Add(Address, Now, ["data"]));
        Assert.Empty(_nodes.With("gateway"));
    }
}
