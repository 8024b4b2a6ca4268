using Akka.Actor;
using Akka.Cluster;
using AkkaKv.Actors.Node;

namespace AkkaKv.Tests.Node;

public sealed class ClusterNodesTests
{
    private static readonly Address Place = new("akka.tcp", "akkakv", "127.0.0.1", 7021);
    private static readonly UniqueAddress Before = new(Place, 1);
    private static readonly UniqueAddress Now = new(Place, 2);

    private readonly ClusterNodes _nodes = new();

    [Fact]
    public void A_restarted_node_stays_known_when_the_removal_of_the_one_before_it_comes_later()
    {
        Assert.True(_nodes.Add(Before, ["data"]));
        Assert.True(_nodes.Add(Now, ["data", "sentinel"]));
        Assert.False(_nodes.Remove(Before));
        Assert.Equal([Place], _nodes.With("sentinel"));
        Assert.True(_nodes.Remove(Now));
        Assert.Empty(_nodes.With("sentinel"));
    }

    [Fact]
    public void A_node_is_news_once()
    {
        Assert.True(_nodes.Add(Now, ["data"]));
        Assert.False(_nodes.Add(Now, ["data"]));
        Assert.Empty(_nodes.With("gateway"));
    }
}
