using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>Tests when a master may lead its shard, and how much of its replication stream is committed.</summary>
public class QuorumLeadershipTests
{
    private static readonly string[] Members = ["a:1", "b:1", "c:1"];
    private static readonly PsyncDecision Continues = PsyncDecision.Continue(100);
    private static readonly PsyncDecision NeedsAll = PsyncDecision.Full(FullSyncReason.OtherHistory);

    [Fact]
    public void The_first_master_of_a_shard_writes_its_quorum_mark_when_a_majority_follows_it()
    {
        var (leadership, _) = Create(isWhole: false, epoch: 0);
        leadership.RecordLease(1, hasPast: false, isEstablished: false);
        Assert.Null(leadership.NextMark());
        leadership.RecordPosition(Handshake("b:1", epoch: 0, offset: 0, isWhole: false, heardIn: 1), NeedsAll, 100);
        for (var now = 0; now <= 3_000; now += 100)
        {
            leadership.Tick(now);
        }

        Assert.Equal(1, leadership.NextMark()!.Epoch);
    }

    [Fact]
    public void A_later_master_needs_a_majority_that_has_lost_no_writes_and_is_not_ahead_of_it()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        leadership.RecordPosition(Handshake("b:1", epoch: 3, offset: 90, isWhole: false, heardIn: 4), Continues, 100);
        Assert.Null(leadership.NextMark());
        leadership.RecordPosition(Handshake("c:1", epoch: 3, offset: 101, isWhole: true, heardIn: 4), NeedsAll, 100);
        Assert.Null(leadership.NextMark());
        Assert.Equal("c:1", leadership.MemberAhead);
        leadership.RecordPosition(Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 4), Continues, 100);
        Assert.NotNull(leadership.NextMark());
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    public void Half_of_the_members_are_no_majority_for_the_master_or_for_the_sentinels(int count, int majority)
    {
        string[] members = [.. Enumerable.Range(1, count).Select(port => $"a:{port}")];

        Assert.Equal(majority, new QuorumLeadership(new QuorumMemberState("a:1"), members).Majority);
        Assert.Equal(majority, new QuorumReport("a:1", 1, IsWhole: true, members).Majority);
    }

    [Fact]
    public void Member_reports_from_before_the_lease_do_not_count()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        ReplicaHandshake early = Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 0);
        leadership.RecordPosition(early, Continues, 100);
        Assert.Null(leadership.NextMark());
        Assert.False(leadership.Admits(early, Continues));
    }

    [Fact]
    public void Before_the_mark_no_replica_data_are_replaced_and_a_real_Redis_waits()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        ReplicaHandshake member = Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 4);
        Assert.False(leadership.Admits(member, NeedsAll));
        Assert.True(leadership.Admits(member, Continues));
        Assert.False(leadership.Admits(new ReplicaHandshake(), Continues));
        Mark(leadership, member, 150);
        Assert.True(leadership.Admits(member, NeedsAll));
        Assert.True(leadership.Admits(new ReplicaHandshake(), NeedsAll));
    }

    [Fact]
    public void An_offset_is_committed_once_a_majority_has_confirmed_both_it_and_the_quorum_mark()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        ReplicaHandshake member = Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 4);
        Mark(leadership, member, 150);
        leadership.Attach(7, member);
        leadership.Acknowledge(7, 120);
        leadership.UpdateCommittedOffset(200);
        Assert.Equal(-1, leadership.CommittedOffset);
        Assert.False(leadership.IsServing);
        leadership.Acknowledge(7, 180);
        leadership.UpdateCommittedOffset(200);
        Assert.Equal(180, leadership.CommittedOffset);
        Assert.True(leadership.HasCommitted(180));
        Assert.False(leadership.HasCommitted(181));
    }

    [Fact]
    public void A_node_that_lost_writes_counts_again_once_it_confirms_the_mark_that_readmits_it()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        Mark(leadership, Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 4), 150);
        ReplicaHandshake forgetful = Handshake("c:1", epoch: 2, offset: 10, isWhole: false, heardIn: 4);
        leadership.Attach(8, forgetful);
        leadership.Acknowledge(8, 160);
        leadership.UpdateCommittedOffset(160);
        Assert.Equal(-1, leadership.CommittedOffset);
        QuorumEpochMarker mark = leadership.NextMark()!;
        Assert.Equal(forgetful.Member!.Token, mark.Readmitted);
        leadership.Marked(mark, 200);
        leadership.Acknowledge(8, 199);
        leadership.UpdateCommittedOffset(200);
        Assert.Equal(-1, leadership.CommittedOffset);
        leadership.Acknowledge(8, 200);
        leadership.UpdateCommittedOffset(200);
        Assert.Equal(200, leadership.CommittedOffset);
    }

    [Fact]
    public void Members_change_one_at_a_time_and_only_after_the_previous_change_is_committed()
    {
        var standing = new QuorumMemberState("a:1");
        standing.Restore(3, Members, isWhole: true);
        var leadership = new QuorumLeadership(standing, ["a:1", "b:1", "d:1"]);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        ReplicaHandshake b = Handshake("b:1", epoch: 3, offset: 90, isWhole: true, heardIn: 4);
        ReplicaHandshake d = Handshake("d:1", epoch: 0, offset: 0, isWhole: true, heardIn: 4);
        Mark(leadership, b, 150);
        leadership.Attach(1, b);
        leadership.Acknowledge(1, 150);
        leadership.UpdateCommittedOffset(150);

        // The quorum's member list must not change yet: the new member has not caught up, and the member that it replaces stays until then.
        Assert.Null(leadership.NextMark());
        leadership.Attach(2, d);
        leadership.Acknowledge(2, 150);
        QuorumEpochMarker added = leadership.NextMark()!;
        Assert.Equal(["a:1", "b:1", "c:1", "d:1"], added.Members);
        leadership.Marked(added, 200);
        Assert.Null(leadership.NextMark());
        leadership.Acknowledge(1, 200);
        leadership.Acknowledge(2, 200);
        leadership.UpdateCommittedOffset(200);
        Assert.Equal(["a:1", "b:1", "d:1"], leadership.NextMark()!.Members);
    }

    [Fact]
    public void A_member_catches_up_until_it_has_the_commits_of_a_second_ago_and_may_then_lag()
    {
        var (leadership, _) = Create(isWhole: true, epoch: 3);
        leadership.RecordLease(4, hasPast: true, isEstablished: true);
        ReplicaHandshake voter = Handshake("b:1", epoch: 3, offset: 100, isWhole: true, heardIn: 4);
        Mark(leadership, voter, 150);
        leadership.Attach(1, voter);
        Commit(1_000, now: 1_000);

        leadership.Attach(2, Handshake("c:1", epoch: 4, offset: 200, isWhole: true, heardIn: 4));
        Commit(2_000, now: 2_000);
        leadership.Acknowledge(2, 1_500);
        Assert.Equal(3, leadership.CountPresent());
        Assert.Equal(["c:1"], leadership.MembersCatchingUp);

        Commit(2_900, now: 2_900);
        leadership.Acknowledge(2, 2_000);
        Assert.Empty(leadership.MembersCatchingUp);

        Commit(9_000, now: 9_000);
        leadership.Acknowledge(2, 2_100);
        Assert.Empty(leadership.MembersCatchingUp);

        void Commit(long offset, long now)
        {
            leadership.Acknowledge(1, offset);
            leadership.UpdateCommittedOffset(offset);
            leadership.Tick(now);
        }
    }

    [Fact]
    public void A_quorum_mark_survives_a_round_trip()
    {
        var mark = new QuorumEpochMarker(7, Members, "token");
        var batch = new RequestBatch();
        byte[] bytes = mark.Encode();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        QuorumEpochMarker read = QuorumEpochMarker.TryRead(batch[0][2])!;
        Assert.Equal((mark.Epoch, mark.Readmitted), (read.Epoch, read.Readmitted));
        Assert.Equal(mark.Members, read.Members);
        Assert.Equal(["a:1", "b:2"], QuorumEpochMarker.TryRead("quorum:7:token:a:1,b:2"u8)!.Members);
        Assert.Null(QuorumEpochMarker.TryRead("psync2"u8));
        Assert.Null(QuorumEpochMarker.TryRead("quorum:x::a:1"u8));
    }

    [Fact]
    public void A_node_counts_again_only_by_a_mark_that_names_its_present_link()
    {
        var standing = new QuorumMemberState("a:1");
        standing.Restore(2, Members, isWhole: false);
        standing.CreateHello("now", 10);
        standing.ApplyMark(new QuorumEpochMarker(3, Members, "before"));
        Assert.False(standing.HasAllConfirmedWrites);
        standing.ApplyMark(new QuorumEpochMarker(3, Members, "now"));
        Assert.True(standing.HasAllConfirmedWrites);
        standing.DataReplaced(masterEpoch: 4, Members);
        Assert.True(standing.HasAllConfirmedWrites);
        standing.DataReplaced(masterEpoch: 0, members: []);
        Assert.False(standing.HasAllConfirmedWrites);
    }

    [Fact]
    public void Bytes_that_a_new_master_appends_before_its_mark_do_not_advance_its_reported_offset()
    {
        var standing = new QuorumMemberState("a:1");
        standing.Restore(2, Members, isWhole: true);
        standing.BecomeMaster(100);
        Assert.Equal(new EpochAndOffset(2, 100), standing.At(137));
        standing.ApplyOwnMark(new QuorumEpochMarker(3, Members));
        Assert.Equal(new EpochAndOffset(3, 150), standing.At(150));
        Assert.True(new EpochAndOffset(3, 1) > new EpochAndOffset(2, 1_000));
    }

    private static (QuorumLeadership Leadership, QuorumMemberState Standing) Create(bool isWhole, long epoch)
    {
        var standing = new QuorumMemberState("a:1");
        standing.Restore(epoch, epoch > 0 ? Members : [], isWhole);
        return (new QuorumLeadership(standing, Members), standing);
    }

    private static void Mark(QuorumLeadership leadership, ReplicaHandshake voter, long offset)
    {
        leadership.RecordPosition(voter, Continues, 100);
        leadership.Marked(leadership.NextMark()!, offset);
    }

    private static ReplicaHandshake Handshake(string name, long epoch, long offset, bool isWhole, long heardIn)
    {
        var handshake = new ReplicaHandshake();
        string statement = new QuorumMemberHello(name, new EpochAndOffset(epoch, offset), isWhole, $"token-of-{name[0]}").Encode();
        Assert.Null(handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(statement)));
        handshake.LeaseEpochAtHandshake = heardIn;
        return handshake;
    }
}
