using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests that a newly started node serves no clients until it has got the cluster's ACL users and settings. In these tests, shard "a" owns all hash slots
/// and shard "b" is new.
/// </summary>
public sealed class ClusterSettingsWaitTests : IDisposable
{
    private const string Loading = "(error) LOADING";

    private readonly TestNode _old = Create("a");
    private readonly TestNode _new = Create("b");

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
    }

    [Theory]
    [InlineData("SUBSCRIBE news")]
    [InlineData("PUBLISH news 1")]
    [InlineData("FLUSHALL")]
    [InlineData("KEYS *")]
    [InlineData("AUTH app secret")]
    public void A_new_shard_refuses_clients_until_it_has_the_settings(string request)
    {
        Assert.StartsWith(Loading, _new.Line(request));
        Assert.Contains("cluster_state:fail", _new.Line("CLUSTER INFO"));

        _new.Engine.Cluster!.AwaitsUsers = false;
        _new.Line("ACL SETUSER app on >secret +@all");

        Assert.DoesNotContain("(error)", _new.Line(request));
    }

    [Theory]
    [InlineData("SET key 1")]
    [InlineData("GET key")]
    [InlineData("ACL SETUSER app")]
    public void A_replica_that_waits_still_sends_a_router_to_the_master(string request)
    {
        _old.Replication.IsReplica = true;
        _old.Line("CLIENT ROUTED 1000000");
        Assert.StartsWith("(error) READONLY", _old.Line(request));
    }

    private static TestNode Create(string shard)
    {
        var node = new TestNode();
        node.Engine.Cluster = new ClusterState(shard, new ShardNode("10.0.0.1", 7001)) { AwaitsUsers = true };
        node.Engine.Slots.Learn(ClusterView.Unknown.With(SlotMap.Even(["a"])).With(new Shard("a", 0, new ShardNode("10.0.0.1", 7001), [])), node.NowMs);
        return node;
    }
}
