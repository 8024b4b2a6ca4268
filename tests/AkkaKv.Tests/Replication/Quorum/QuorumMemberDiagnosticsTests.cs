using AkkaKv.DataNode.Durability;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>Tests the diagnostic messages in which a master tells the operator about the state of its quorum members.</summary>
public sealed class QuorumMemberDiagnosticsTests
{
    private readonly QuorumMemberDiagnostics _roll = new();
    private readonly QuorumMemberState _self = new("a:1");

    [Fact]
    public void Members_that_may_have_lost_writes_are_reported_as_connected_with_recovery_advice()
    {
        _roll.RecordRequest(Statement("b:1", 100, isWhole: false), 0);
        _roll.Attach(1, "b:1");
        _roll.RecordRequest(Statement("c:1", 100, isWhole: true), 60_000);
        Assert.Matches("3 of 3 data nodes are connected, but a:1 and b:1 may have lost writes.* Send a sentinel ACCEPT", Explain(60_000));

        _roll.Detach(1);
        Assert.Matches("2 of 3 data nodes are connected, but a:1 may.* Start the others", Explain(60_000));
    }

    [Fact]
    public void Accepting_a_loss_is_not_advised_when_members_are_only_absent()
    {
        _self.Restore(3, QuorumJournalFixture.Members, isWhole: true);
        Assert.Equal("serves nothing: 1 of 3 data nodes is connected, and 2 are needed. Start the others", Explain(0));
        _roll.RecordRequest(Statement("b:1", 100, isWhole: true), 0);
        Assert.Null(Explain(0));
    }

    [Theory]
    [InlineData(499, true, 500L)]
    [InlineData(500, true, null)]
    [InlineData(499, false, null)]
    public void A_member_that_claims_to_have_lost_nothing_and_has_less_than_it_confirmed_is_noticed_once(long offset, bool isWhole, long? confirmed)
    {
        _roll.RecordRequest(Statement("b:1", 100, isWhole: true), 0);
        _roll.Attach(1, "b:1");
        _roll.Acknowledge(1, 500);
        _roll.Detach(1);
        Assert.Equal(confirmed, _roll.RecordRequest(Statement("b:1", offset, isWhole), 1_000));
        Assert.Null(_roll.RecordRequest(Statement("b:1", offset, isWhole), 2_000));
    }

    private static QuorumMemberHello Statement(string name, long offset, bool isWhole) => new(name, new EpochAndOffset(3, offset), isWhole, "token");

    private string? Explain(long nowMs) => _roll.Explain(_self, QuorumJournalFixture.Members, hasPast: true, "ACCEPT", nowMs);
}
