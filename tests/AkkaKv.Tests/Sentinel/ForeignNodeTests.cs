using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>A node of another cluster answers at the address that a sentinel watches.</summary>
public sealed class ForeignNodeTests
{
    private const string SdownMaster = "+sdown master mymaster 127.0.0.1 7001";

    private static readonly string Own = new('a', ClusterIds.Length);
    private static readonly string Other = new('b', ClusterIds.Length);

    [Fact]
    public void A_node_of_another_cluster_counts_as_down_and_its_replicas_are_not_adopted()
    {
        var probe = Watch(Own, Other, forMs: 2_000);
        Assert.Contains(SdownMaster, probe.Events);
        Assert.DoesNotContain(probe.Events, happened => happened.StartsWith("+slave", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_has_not_learned_its_id_gets_some_seconds_for_it()
    {
        Assert.DoesNotContain(SdownMaster, Watch(Own, ClusterIds.Pending, forMs: 4_000).Events);
        Assert.Contains(SdownMaster, Watch(Own, ClusterIds.Pending, forMs: 8_000).Events);
    }

    [Fact]
    public void Own_nodes_and_servers_without_an_id_are_up_and_a_sentinel_without_one_treats_no_node_as_foreign()
    {
        Assert.DoesNotContain(SdownMaster, Watch(Own, Own, forMs: 8_000).Events);
        Assert.DoesNotContain(SdownMaster, Watch(Own, "", forMs: 8_000).Events);
        Assert.DoesNotContain(SdownMaster, Watch(ClusterIds.Pending, Own, forMs: 8_000).Events);
    }

    [Fact]
    public void A_sentinel_names_its_cluster_on_a_link_that_is_open_already()
    {
        var probe = new MonitorTestDriver().Connect().Feed(Identity(Own));
        var name = probe.Effects.OfType<SendCommand>().Last(sent => sent.Tag == SentCommandPurpose.Introduction).Arguments[^1];
        Assert.Equal(Own, SentinelIdentity.ClusterIdOf(name));
    }

    private static SentinelIdentityChanged Identity(string clusterId) =>
        new(new SentinelIdentity("s1", new HostPort("127.0.0.1", 26001)) { ClusterId = clusterId });

    private static MonitorTestDriver Watch(string sentinelId, string nodeId, long forMs)
    {
        var info = $"run_id:aaaa\r\nrole:master\r\nslave0:ip=127.0.0.1,port=7002,state=online\r\n{(nodeId.Length > 0 ? $"cluster_id:{nodeId}\r\n" : "")}";
        var probe = new MonitorTestDriver().Feed(Identity(sentinelId));
        var link = 0;
        while (probe.Now < forMs)
        {
            var newest = probe.Effects.OfType<OpenLink>().Last(open => open.Address == MonitorTestDriver.Master).Link;
            if (newest != link)
            {
                probe.Feed(new LinkOpened(link = newest));
            }

            probe.Feed(new ReplyArrived(link, SentCommandPurpose.Ping, InstanceReplyKind.Status, "PONG"))
                .Feed(new ReplyArrived(link, SentCommandPurpose.Info, InstanceReplyKind.Text, info)).Pass(100);
        }

        return probe;
    }
}
