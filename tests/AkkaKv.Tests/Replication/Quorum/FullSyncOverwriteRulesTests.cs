using System.Text;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>Tests when a quorum member lets a master overwrite its data, and when it first preserves a copy.</summary>
public class FullSyncOverwriteRulesTests
{
    private const long AfterLoss = EpochGeneration.Length + 1;

    [Theory]
    [InlineData("+OK", 9_000, true, false)]
    [InlineData("+OK quorum-epoch 2", 9_000, true, false)]
    [InlineData("+OK quorum-epoch 3", 499, true, false)]
    [InlineData("+OK quorum-epoch 3", 500, true, true)]
    [InlineData("+OK quorum-epoch 4", 10, true, true)]
    [InlineData("+OK", 0, false, true)]
    public void A_member_with_keys_loads_a_snapshot_only_from_a_master_that_is_not_behind_it(string answer, long offset, bool hasKeys, bool loads)
    {
        List<UpstreamLinkEffect> outbox = [];
        var link = new UpstreamLink(new UpstreamSettings("master", 6379, 6380));
        var member = new QuorumMemberHello("b:1", new EpochAndOffset(3, 500), IsWhole: true, "token") { HasKeys = hasKeys };
        link.Step(0, UpstreamLinkInput.StartReplicating.Instance, outbox);
        link.Step(0, new UpstreamLinkInput.ReplicationPositionReported(ReplicationId.Parse(new string('a', 40)), 500) { Member = member }, outbox);
        link.Step(0, UpstreamLinkInput.ConnectedToMaster.Instance, outbox);
        foreach (var line in (string[])["+PONG", "+OK", "+OK", answer, $"+FULLRESYNC {new string('b', 40)} {offset}"])
        {
            link.Receive(0, Encoding.ASCII.GetBytes(line + "\r\n"), outbox);
        }

        Assert.Equal(loads, outbox.OfType<UpstreamLinkEffect.BeginSnapshotLoad>().Any());
        Assert.Equal(!loads, outbox.OfType<UpstreamLinkEffect.LogUpstreamMessage>().Any(line => line.IsWarning));
        Assert.Equal(loads ? UpstreamState.AwaitsSnapshot : UpstreamState.Waiting, link.State);
    }

    [Theory]
    [InlineData(3, true, 3, true)]
    [InlineData(3, true, 7, false)]
    [InlineData(0, true, 7, false)]
    [InlineData(0, false, 0, false)]
    [InlineData(AfterLoss, true, AfterLoss + 1, false)]
    public void An_ordinary_full_resynchronisation_keeps_nothing(long epoch, bool wasMember, long masterEpoch, bool isSameHistory) =>
        Assert.False(FullSyncOverwriteRules.MayLoseWrites(Standing(epoch, wasMember), masterEpoch, isSameHistory));

    [Theory]
    [InlineData(3, true, AfterLoss)]
    [InlineData(3, true, AfterLoss + 20)]
    [InlineData(0, true, AfterLoss)]
    [InlineData(0, false, 1)]
    [InlineData(1, true, 1)]
    public void Keys_from_before_an_accepted_loss_or_a_bootstrap_are_kept(long epoch, bool wasMember, long masterEpoch) =>
        Assert.True(FullSyncOverwriteRules.MayLoseWrites(Standing(epoch, wasMember), masterEpoch, isSameHistory: false));

    private static QuorumMemberState Standing(long epoch, bool wasMember)
    {
        var standing = new QuorumMemberState("b:1");
        standing.Restore(epoch, wasMember ? ["a:1", "b:1", "c:1"] : [], isWhole: false);
        return standing;
    }
}
