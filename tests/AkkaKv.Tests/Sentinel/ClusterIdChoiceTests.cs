using AkkaKv.Cluster;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

/// <summary>A cluster gets one id, and keeps it.</summary>
public sealed class ClusterIdChoiceTests
{
    private const string Pending = ClusterIds.Pending;

    private static readonly string First = new('a', ClusterIds.Length);
    private static readonly string Second = new('b', ClusterIds.Length);

    [Theory]
    [InlineData("s1", true)]
    [InlineData("s2", false)]
    [InlineData("s3", false)]
    public void Only_one_voter_creates_the_id(string sentinel, bool creates) => Assert.Equal(creates, Run(sentinel, Pending, Pending, Pending).Creates);

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public void No_id_is_created_while_a_voter_is_of_an_earlier_version_or_silent(string? third) => Assert.False(Run("s1", third, Pending, Pending).Creates);

    [Fact]
    public void No_id_is_created_while_only_a_minority_of_a_shard_has_reported() => Assert.False(Run("s1", Pending, Pending).Creates);

    [Fact]
    public void An_id_that_one_data_node_has_is_learned_and_no_other_is_created() => Assert.Equal((false, First), Run("s1", Pending, Pending, Pending, First));

    [Fact]
    public void A_node_with_another_clusters_disk_is_outvoted() => Assert.Equal((false, Second), Run("s1", Pending, First, Second, Second));

    [Theory]
    [InlineData(3, true, true)]
    [InlineData(2, true, false)]
    [InlineData(3, false, false)]
    public void The_id_is_created_at_once_only_if_no_data_node_can_be_missing(int reported, bool hasQuorum, bool creates)
    {
        var choice = new ClusterIdSelector("s1", ["s1"]);
        Assert.False(choice.MayCreate(0));
        for (var port = 0; port < reported; port++)
        {
            choice.RecordDataNode(new ShardNode("host", port), Pending, new NodeBootstrapReport("", hasQuorum ? 3 : 1, hasQuorum, MapVersion: 0), 5_000);
        }

        Assert.Equal(creates, choice.MayCreate(5_000));
    }

    /// <summary>Simulates ten seconds in a cluster with three voting sentinels and one shard of three nodes.</summary>
    private static (bool Creates, string? Recalled) Run(string sentinel, string? third, params string[] dataNodes)
    {
        var choice = new ClusterIdSelector(sentinel, ["s1", "s2", "s3"]);
        for (long now = 0; now < 10_000; now += 1_000)
        {
            choice.RecordSentinel("s1", Pending, now);
            choice.RecordSentinel("s2", Pending, now);
            if (third is not null)
            {
                choice.RecordSentinel("s3", third, now);
            }

            foreach (var (port, id) in dataNodes.Index())
            {
                choice.RecordDataNode(new ShardNode("host", port), id, new NodeBootstrapReport("", ShardSize: 3, HasQuorum: true, MapVersion: 0), now);
            }

            var (creates, recalled) = (choice.MayCreate(now), choice.MostReportedId(now));
            if (creates || recalled is not null)
            {
                return (creates, recalled);
            }
        }

        return (false, null);
    }
}
