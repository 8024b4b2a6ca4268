using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Catalog;

namespace AkkaKv.Tests.Sentinel;

/// <summary>When a sentinel acknowledges a change of the catalog, and which nodes it reports as lagging.</summary>
public sealed class CatalogFollowersTests : IMailbox
{
    private const long Start = 10_000;

    private readonly CatalogFollowers _followers = new(() => [""], startedAt: 0);
    private readonly List<CatalogEnvelope> _sent = [];

    public CatalogFollowersTests() => _followers.Publish(ClusterCatalog.First("id", 1).After(new CatalogChange { Id = 2 }), Start);

    [Theory]
    [InlineData(true, 2, 2, true, true)]
    [InlineData(true, 2, 1, false, true)]
    [InlineData(true, 1, 2, false, false)]
    [InlineData(false, 1, 1, false, true)]
    public void A_change_waits_for_masters_and_for_a_second_for_replicas_and_disks(bool isMaster, long applied, long stored, bool atOnce, bool later)
    {
        Report(new CatalogReport { Id = 2, Version = 2, IsMaster = isMaster, AppliedVersion = applied, StoredVersion = stored }, Start);
        Assert.Equal((atOnce, later), (_followers.AllHave(2, Start, Start), _followers.AllHave(2, Start, Start + 1_000)));
    }

    [Fact]
    public void A_node_that_stays_behind_gets_the_catalog_again_and_is_named_until_it_has_stored_it()
    {
        for (var now = Start; now <= Start + 3_000; now += 1_000)
        {
            Assert.Empty(_followers.FindLagging(now));
            Report(new CatalogReport { Id = 1, Version = 1, AppliedVersion = 1, StoredVersion = 1 }, now);
        }

        Assert.Equal(4, _sent.Count(message => message.Chosen is { Version: 2, BaseId: 0 }));
        Assert.Equal(["node:6379"], _followers.FindLagging(Start + 3_000));
        Report(new CatalogReport { Id = 2, Version = 2, AppliedVersion = 2, StoredVersion = 2 }, Start + 4_000);
        Assert.Empty(_followers.FindLagging(Start + 4_000));
    }

    void IMailbox.Post(object message) => _sent.Add(((CatalogMessage)message).Body);

    private void Report(CatalogReport report, long now) =>
        _followers.Record(new HostPort("node", 16379), this, report, new NodeAnnouncement(["data"], "node", 6379, "", ""), acceptedVersion: 2, now);
}
