using AkkaKv.Cluster;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Helm;

/// <summary>Tests the readiness check for rolling updates, in which Kubernetes stops the next pod as soon as the restarted one reports ready.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class RollingUpdateHealthTests
{
    [Theory]
    [InlineData("a:1", true, true)]
    [InlineData("a:1", false, false)]
    [InlineData("outsider:1", false, true)]
    public void A_member_of_a_quorum_is_ready_only_when_it_counts_towards_the_majority(string name, bool isWhole, bool isReady)
    {
        var info = $"loading:0\r\nrole:slave\r\nmaster_link_status:up\r\nquorum_standing:{new QuorumReport(name, 1, isWhole, ["a:1", "b:1", "c:1"])}\r\n";

        Assert.Equal(isReady, NodeHealth.Problem(new NodeReport { Data = new DataNodeReport(info, 0, -1, 0) }) is null);
    }

    [Theory]
    [InlineData(true, 1, false)]
    [InlineData(true, 2, true)]
    [InlineData(false, 1, true)]
    public void A_sentinel_of_a_sharded_cluster_is_ready_only_when_it_reaches_a_quorum(bool hasShards, int heard, bool isReady)
    {
        var address = new HostPort("127.0.0.1", 1);
        var sentinels = Enumerable.Range(0, 3).Select(index => new PeerSentinelReport($"s{index}", address, IsDown: index >= heard, SeesMasterDown: false));
        var master = new MasterReport("shard1", "ok", address, 0, Quorum: 2, 1000, 1000, 1, "", [], [.. sentinels], []);
        var report = new SentinelReport("", [master], []) { Process = new([], []) { HasShards = hasShards } };

        Assert.Equal(isReady, NodeHealth.Problem(new NodeReport { Sentinel = report }) is null);
    }
}
