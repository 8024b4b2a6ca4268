using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using Google.Protobuf;

namespace AkkaKv.Tests.Sentinel;

/// <summary>The limits of a catalog, and its encoding as a difference.</summary>
public sealed class ClusterCatalogTests
{
    private static readonly ClusterCatalog Empty = ClusterCatalog.First("id", 1);

    [Fact]
    public void A_full_catalog_fits_into_a_message_and_still_takes_a_deletion()
    {
        var catalog = Empty;
        for (var size = 1 << 20; size > 0; size /= 2)
        {
            while (Change(catalog, ($"user{catalog.Version}", new CatalogEntry(new string('ä', size)))) is var change && catalog.HasRoomFor(change))
            {
                catalog = catalog.After(change);
            }
        }

        Assert.InRange(CatalogEncoding.Encode(catalog).CalculateSize(), ClusterCatalog.BytesMax * 0.99, ClusterCatalog.BytesMax);
        Assert.True(catalog.HasRoomFor(Change(catalog, ("another", new CatalogEntry(null)))));
    }

    [Theory]
    [InlineData(CatalogKind.Index)]
    [InlineData(CatalogKind.Library)]
    public void Applications_leave_room_for_users_and_can_always_shrink_their_entries(CatalogKind kind)
    {
        var catalog = Empty;
        Apply(Write("large", (6 << 20) - 100));
        Assert.False(catalog.HasRoomFor(Write("further", 100)));

        Apply(Change(catalog, ("user", new CatalogEntry(new string('x', 1_000_000)))));
        Apply(Write("large", (6 << 20) - 200));

        void Apply(CatalogChange change)
        {
            Assert.True(catalog.HasRoomFor(change));
            catalog = catalog.After(change);
        }

        CatalogChange Write(string name, int length) => new()
        {
            Id = (ulong)catalog.Version + 1,
            Entries = { CatalogEncoding.Encode(new GroupKey("", new CatalogKey(kind, name)), new CatalogEntry(new string('x', length))) },
        };
    }

    [Fact]
    public void The_feature_level_never_falls_and_a_program_that_lacks_it_refuses_the_catalog()
    {
        var raised = Empty.After(new CatalogChange { Id = 2, FeatureLevel = FeatureLevels.Supported + 1 });
        var later = raised.After(new CatalogChange { Id = 3 });

        Assert.Equal(FeatureLevels.Catalog, CatalogEncoding.Decode(CatalogEncoding.Encode(Empty))!.FeatureLevel);
        Assert.Equal(FeatureLevels.Supported + 1, later.FeatureLevel);
        Assert.Null(CatalogEncoding.Decode(CatalogEncoding.Encode(later)));
        Assert.Null(CatalogEncoding.Decode(CatalogEncoding.Encode(raised, Empty), Empty));
    }

    [Fact]
    public void Only_the_oldest_deletions_of_users_that_no_file_has_are_forgotten()
    {
        var catalog = Empty.After(Change(Empty, ("declared", new CatalogEntry(null) { ConfiguredMark = "mark" })));
        for (var batch = 0; batch < 30; batch++)
        {
            catalog = catalog.After(Change(catalog, [.. Enumerable.Range(batch * 1_000, 1_000).Select(number => ($"user{number}", new CatalogEntry(null)))]));
        }

        Assert.InRange(catalog.Entries.Count, ClusterCatalog.DeletionsKept, ClusterCatalog.DeletionsKept * 1.2);
        Assert.Equal([true, false, true], ((string[])["declared", "user0", "user20000"]).Select(name => catalog.Entries.ContainsKey(Key(name))));
    }

    [Fact]
    public void A_difference_is_small_and_needs_its_base()
    {
        var before = Empty.After(Change(Empty, ("large", new CatalogEntry(new string('x', 100_000)))));
        var after = before.After(Change(before, ("small", new CatalogEntry("on"))));
        var bytes = CatalogEncoding.Encode(after, before).ToByteArray();

        Assert.InRange(bytes.Length, 1, 100);
        Assert.Null(CatalogEncoding.Decode(EncodedCatalog.Parser.ParseFrom(bytes), Empty));
        Assert.Equal(after.Entries, CatalogEncoding.Decode(EncodedCatalog.Parser.ParseFrom(bytes), Empty, before)!.Entries);
    }

    private static GroupKey Key(string name) => new("", new CatalogKey(CatalogKind.User, name));

    private static CatalogChange Change(ClusterCatalog catalog, params (string Name, CatalogEntry Entry)[] entries) =>
        new() { Id = (ulong)catalog.Version + 1, Entries = { entries.Select(one => CatalogEncoding.Encode(Key(one.Name), one.Entry)) } };
}
