using System.Text;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication.Quorum;

/// <summary>
/// Tests which node becomes master when the sentinels have no record of earlier masters: at the cluster's first start, after an operator has accepted data
/// loss, and after the sentinels have lost their state.
/// </summary>
public class InitialMasterSelectionTests
{
    private const long AfterLoss = EpochGeneration.Length + 1;

    private static readonly string[] Members = ["a:1", "b:1", "c:1"];

    private long _now;

    [Fact]
    public void After_an_accepted_loss_an_empty_majority_yields_to_the_node_that_has_the_data()
    {
        var master = Master(epoch: 0, isWhole: false, lease: AfterLoss);
        Hear(master, "b:1", epoch: 0, offset: 0);
        Pass(master, 2_000);
        Assert.Null(master.NextMark());
        Hear(master, "c:1", epoch: 1, offset: 900, isWhole: true);
        Pass(master, 60_000);
        Assert.Null(master.NextMark());
        Assert.Equal("c:1", master.MemberAhead);
    }

    [Fact]
    public void After_an_accepted_loss_the_most_up_to_date_node_becomes_master_with_one_empty_member_and_one_absent()
    {
        var master = Master(epoch: 4, isWhole: true, lease: AfterLoss);
        Hear(master, "b:1", epoch: 0, offset: 0);
        Pass(master, 4_000);
        Assert.Equal(AfterLoss, master.NextMark()!.Epoch);
    }

    [Fact]
    public void A_master_that_served_before_does_not_undo_an_accepted_loss_with_its_next_lease()
    {
        var lease = new WriteLease("mymaster", "run", 1, new HostPort("a", 1), now: 0, epoch: 1) { Establishes = true };
        lease.OnGrant(new LeaseGrant("mymaster", "run", 1, AskedAt: 0, "s1", LengthMs: 0, Needed: 2) { Epoch = EpochGeneration.Length }, now: 1);
        var request = lease.Ask(now: 1)!;
        Assert.Equal((AfterLoss, false), (request.Epoch, request.Establishes));
    }

    [Fact]
    public void A_first_master_that_has_heard_from_every_member_does_not_wait()
    {
        var master = Master(epoch: 0, isWhole: false, lease: 1);
        Hear(master, "b:1", epoch: 0, offset: 0);
        Hear(master, "c:1", epoch: 0, offset: 0);
        Assert.Equal(1, master.NextMark()!.Epoch);
    }

    [Fact]
    public void An_empty_first_master_yields_to_a_node_that_has_keys_but_no_quorum_mark()
    {
        var master = Master(epoch: 0, isWhole: false, lease: 1);
        Hear(master, "b:1", epoch: 0, offset: 0, hasKeys: true);
        Assert.Equal("b:1", master.MemberAhead);
    }

    [Fact]
    public void A_first_master_with_a_restored_file_does_not_yield_to_an_unrelated_offset()
    {
        var master = Master(epoch: 0, isWhole: false, lease: 1);
        master.HasKeys = true;
        Hear(master, "b:1", epoch: 0, offset: 500, hasKeys: true);
        Assert.Null(master.MemberAhead);
    }

    [Fact]
    public void If_the_sentinels_forgot_the_shard_a_stale_node_cannot_form_a_quorum_with_an_empty_one()
    {
        var master = Master(epoch: 1, isWhole: true, lease: 5_000);
        Hear(master, "b:1", epoch: 0, offset: 0);
        Pass(master, 60_000);
        Assert.True(master.IsQuorumRecordLost);
        Assert.Null(master.NextMark());
    }

    [Fact]
    public void If_the_sentinels_forgot_the_shard_a_majority_that_lost_no_writes_continues_in_an_unused_epoch()
    {
        var master = Master(epoch: 2, isWhole: true, lease: 3);
        Hear(master, "b:1", epoch: 2, offset: 50, isWhole: true);
        Assert.Null(master.NextMark());
        Assert.Equal(1_002, master.EpochNeeded);

        master.RecordLease(1_002, hasPast: false, isEstablished: false);
        Hear(master, "b:1", epoch: 2, offset: 50, isWhole: true);
        Assert.Equal(1_002, master.NextMark()!.Epoch);
    }

    [Fact]
    public void A_bootstrap_that_was_interrupted_after_its_first_mark_continues_when_every_member_is_there()
    {
        var master = Master(epoch: 1, isWhole: true, lease: 1_001);
        Hear(master, "b:1", epoch: 1, offset: 50);
        Hear(master, "c:1", epoch: 0, offset: 0);
        Assert.NotNull(master.NextMark());
    }

    [Theory]
    [InlineData("c:1", false)]
    [InlineData("d:1", true)]
    public void A_node_with_more_data_blocks_a_bootstrap_permanently_only_if_a_mark_names_it(string superior, bool leads)
    {
        var master = Master(epoch: 1, isWhole: true, lease: AfterLoss);
        master.SetConfiguredMembers(["a:1", "b:1", superior]);
        Hear(master, "b:1", epoch: 0, offset: 0);
        Hear(master, superior, epoch: 1, offset: 900, isWhole: true);
        Pass(master, 10_000);
        Assert.Null(master.NextMark());

        Pass(master, 10_000);

        Assert.Equal(leads, master.NextMark() is not null);
    }

    [Fact]
    public void A_master_is_cut_off_while_a_majority_is_silent_on_open_connections()
    {
        var master = Master(epoch: 1, isWhole: true, lease: AfterLoss);
        master.Attach(1, Hear(master, "b:1", epoch: 1, offset: 50, isWhole: true));

        // A replica that confirms nothing during its full resynchronisation does not count as silent.
        Pass(master, 20_000);
        Assert.False(master.IsCutOff);

        // Time in which the master's own process was paused does not count as silence of its replicas.
        master.Acknowledge(1, 100);
        Pass(master, 100);
        master.Tick(_now += 20_000);
        Assert.False(master.IsCutOff);

        Pass(master, 4_000);
        Assert.True(master.IsCutOff);
        master.Acknowledge(1, 100);
        Pass(master, 100);
        Assert.False(master.IsCutOff);
    }

    private static QuorumLeadership Master(long epoch, bool isWhole, long lease)
    {
        var standing = new QuorumMemberState("a:1");
        standing.Restore(epoch, epoch > 0 ? Members : [], isWhole);
        var master = new QuorumLeadership(standing, Members);
        master.RecordLease(lease, hasPast: false, isEstablished: false);
        return master;
    }

    private static ReplicaHandshake Hear(QuorumLeadership master, string name, long epoch, long offset, bool isWhole = false, bool hasKeys = false)
    {
        var handshake = new ReplicaHandshake { LeaseEpochAtHandshake = master.Epoch };
        var statement = new QuorumMemberHello(name, new EpochAndOffset(epoch, offset), isWhole, "token") { HasKeys = hasKeys };
        Assert.Null(handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(statement.Encode())));
        master.RecordPosition(handshake, PsyncDecision.Full(FullSyncReason.OtherHistory), offset: master.HasKeys ? 0 : 100);
        return handshake;
    }

    private void Pass(QuorumLeadership master, long durationMs)
    {
        for (var end = _now + durationMs; _now < end;)
        {
            master.Tick(_now += 100);
        }
    }
}
