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

    private static readonly ClusterCatalog Chosen = ClusterCatalog.First("id", 1).After(new CatalogChange { Id = 2 });

    private readonly CatalogFollowers _followers = new(() => [""], turnsAhead: () => 2, startedAt: 0);
    private readonly List<CatalogEnvelope> _sent = [];

    public CatalogFollowersTests() => _followers.Publish(Chosen, Start);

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

    [Fact]
    public void A_large_change_is_sent_as_a_difference_when_the_sentinels_ahead_have_had_their_turns()
    {
        var behind = new CatalogReport { Id = 2, Version = 2, AppliedVersion = 2, StoredVersion = 2 };
        var entry = new EncodedEntry { Key = new EncodedKey { Name = "large" }, Value = new string('x', 2_000_000) };
        Report(behind, Start);
        _followers.Publish(Chosen.After(new CatalogChange { Id = 3, Entries = { entry } }), Start);

        Report(behind, Start + 3_999);
        Assert.Empty(_sent);
        Report(behind, Start + 4_000);
        Assert.Equal(2UL, Assert.Single(_sent).Chosen.BaseId);
    }

    [Fact]
    public void A_small_change_is_sent_at_once()
    {
        Report(new CatalogReport { Id = 2, Version = 2, AppliedVersion = 2, StoredVersion = 2 }, Start);
        _followers.Publish(Chosen.After(new CatalogChange { Id = 3 }), Start);
        Assert.Equal(3, Assert.Single(_sent).Chosen.Version);
    }

    void IMailbox.Post(object message) => _sent.Add(((CatalogMessage)message).Body);

    private void Report(CatalogReport report, long now) =>
        _followers.Record(new HostPort("node", 16379), this, report, new NodeAnnouncement(["data"], "node", 6379, "", ""), acceptedVersion: 2, now);
}
