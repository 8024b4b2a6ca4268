using AkkaKv.Cluster;
using AkkaKv.Sentinel.Host;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

/// <summary>The master a has the members b and c, and d is the copy that has moved away.</summary>
public sealed class CompleteQuorumsTests
{
    private const int Port = 6380;
    private const long Now = 10_000;

    private readonly CompleteQuorums _quorums = new(nodesPerShard: 3);

    public CompleteQuorumsTests() => Array.ForEach(["a", "b", "c", "d"], host => Report(host));

    private IEnumerable<string> Holders => _quorums.FindWithout(new ShardNode("d", Port), Now).Select(node => node.Host);

    [Fact]
    public void Three_whole_members_are_named_with_the_master_first() => Assert.Equal(["a", "b", "c"], Holders);

    [Theory]
    [InlineData("silent")]
    [InlineData("not whole")]
    [InlineData("of an earlier epoch")]
    [InlineData("without a link")]
    [InlineData("of another master")]
    [InlineData("different")]
    [InlineData("unable to write")]
    public void One_doubtful_member_leaves_no_proof(string doubt)
    {
        var status = StatusOf("c") with
        {
            LinkUp = doubt != "without a link",
            MasterHost = doubt == "of another master" ? "b" : "a",
            MayDiffer = doubt == "different",
            CannotWrite = doubt == "unable to write",
        };
        var quorum = QuorumOf("c", "bac") with { IsWhole = doubt != "not whole", Epoch = doubt == "of an earlier epoch" ? 1 : 2 };
        _quorums.Record(status, quorum, doubt == "silent" ? 0 : Now);

        Assert.Empty(Holders);
    }

    [Theory]
    [InlineData("ab")]
    [InlineData("abd")]
    [InlineData("abcd")]
    [InlineData("abe")]
    public void A_quorum_that_is_short_or_still_has_the_copy_is_no_proof(string members)
    {
        Report("a", members);
        Assert.Empty(Holders);
    }

    private static DataNodeStatus StatusOf(string host) => new(host, Port, "", IsMaster: host == "a", "a", Port, LinkUp: host != "a", Offset: 1, Priority: 1);

    private static QuorumReport QuorumOf(string host, string members) => new($"{host}:{Port}", 2, IsWhole: true, [.. members.Select(one => $"{one}:{Port}")]);

    private void Report(string host, string members = "bac") => _quorums.Record(StatusOf(host), QuorumOf(host, members), Now);
}
