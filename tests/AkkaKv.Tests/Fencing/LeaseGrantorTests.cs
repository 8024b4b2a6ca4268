using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Fencing;

/// <summary>Which node a sentinel grants a lease to, and which actions an outstanding lease blocks.</summary>
public class LeaseGrantorTests
{
    private static readonly HostPort Replica = new("127.0.0.1", 7002);

    [Fact]
    public void The_master_gets_a_lease_that_expires_before_it_can_be_marked_down()
    {
        var probe = new MonitorTestDriver().Connect();

        Ask(probe, "a", MonitorTestDriver.Master);

        var grant = Assert.Single(Grants(probe));
        Assert.Equal(("a", 800, 1), (grant.RunId, grant.LengthMs, grant.Needed));
    }

    [Fact]
    public void A_node_that_is_not_the_master_gets_none()
    {
        var probe = new MonitorTestDriver().Connect();

        Ask(probe, "b", Replica);

        Assert.Empty(Grants(probe.Pass(2_000)));
    }

    [Fact]
    public void A_process_that_replaced_the_master_waits_for_the_end_of_its_lease()
    {
        var probe = new MonitorTestDriver().Connect();
        Ask(probe, "a", MonitorTestDriver.Master);

        probe.Pass(400);
        Ask(probe, "b", MonitorTestDriver.Master);
        Assert.Single(Grants(probe));

        probe.Pong().Pass(300).Pong().Pass(99).Pong();
        Assert.Single(Grants(probe));
        probe.Pass(2);
        Assert.Equal(["a", "b"], Grants(probe).Select(grant => grant.RunId));
    }

    [Fact]
    public void A_successor_need_not_wait_when_the_lease_was_released()
    {
        var probe = new MonitorTestDriver().Connect();
        Ask(probe, "a", MonitorTestDriver.Master);

        probe.Feed(new LeaseMessageArrived(new LeaseReturned("mymaster", "a", 1)));
        Ask(probe, "b", MonitorTestDriver.Master);

        Assert.Equal(["a", "b"], Grants(probe).Select(grant => grant.RunId));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_successor_need_not_wait_when_the_process_is_proven_dead_over_a_direct_connection(bool isDirect, bool isFree)
    {
        var probe = new MonitorTestDriver().Connect();
        Ask(probe, "a", MonitorTestDriver.Master, isDirect);

        probe.Pass(1).Feed(new LinkLost(probe.LastLink, LinkFailure.Reset)).Pass(1);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Refused)).Pass(100);
        probe.Feed(new LinkOpened(probe.LastLink)).Pong();
        Ask(probe, "b", MonitorTestDriver.Master);

        Assert.Equal(isFree, Grants(probe).Exists(grant => grant.RunId == "b"));
    }

    [Fact]
    public void With_a_quorum_a_refused_connection_does_not_end_the_promise_because_a_firewall_may_have_refused_it()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered()).Connect();
        probe.Feed(new LeaseMessageArrived(new LeaseRequest("mymaster", "a", 1, 77, MonitorTestDriver.Master, IsDirect: true) { Epoch = 1 }));
        Assert.Equal(800, Assert.Single(Grants(probe)).LengthMs);

        probe.Pass(1).Feed(new LinkLost(probe.LastLink, LinkFailure.Reset)).Pass(1);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Refused)).Pass(500);
        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 5, 0)));

        Assert.Empty(Votes(probe.Pass(290)));
        Assert.Equal("s2", Assert.Single(Votes(probe.Pass(20))).Leader);
    }

    [Fact]
    public void A_refused_connection_attempt_from_before_the_process_started_does_not_prove_it_dead()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered()).Connect();
        Ask(probe, "a", MonitorTestDriver.Master);
        probe.Pass(10).Feed(new LinkLost(probe.LastLink, LinkFailure.Reset)).Pass(1);
        var attempt = probe.LastLink;
        probe.Feed(new LeaseMessageArrived(new LeaseReturned("mymaster", "a", 1)));

        Ask(probe, "b", MonitorTestDriver.Master);
        Assert.Equal("b", Grants(probe)[^1].RunId);
        probe.Pass(5).Feed(new LinkLost(attempt, LinkFailure.Refused)).Pass(1);
        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 5, 0)));

        Assert.Empty(Votes(probe));
    }

    [Fact]
    public void A_granted_lease_keeps_its_length_when_down_after_is_lowered()
    {
        var probe = new MonitorTestDriver().Connect();
        Ask(probe, "a", MonitorTestDriver.Master);

        probe.Feed(new SettingsChanged(probe.Monitor.Settings with { DownAfterMs = 300 }, "down-after-milliseconds", "300"));
        probe.Pass(100).Pong();
        Ask(probe, "a", MonitorTestDriver.Master);
        probe.Pass(200).Pong().Pass(200).Pong();
        Ask(probe, "b", MonitorTestDriver.Master);
        Assert.DoesNotContain(Grants(probe), grant => grant.RunId == "b");

        probe.Pass(200).Pong().Pass(99).Pong();
        Ask(probe, "b", MonitorTestDriver.Master);
        Assert.DoesNotContain(Grants(probe), grant => grant.RunId == "b");
        probe.Pass(2);
        Assert.Contains(Grants(probe), grant => grant.RunId == "b");
    }

    [Fact]
    public void A_vote_for_another_master_waits_for_the_end_of_the_lease()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered());
        probe.Connect();
        Ask(probe, "a", MonitorTestDriver.Master);
        probe.Pass(700).Pong();

        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 5, 0)));
        Assert.Empty(Votes(probe));
        probe.Pass(301);

        Assert.Equal("s2", Assert.Single(Votes(probe)).Leader);
    }

    [Fact]
    public void A_vote_for_a_manual_failover_does_not_wait_for_the_lease()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered());
        probe.Connect();
        Ask(probe, "a", MonitorTestDriver.Master);

        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 5, 0) { SparesLease = true }));

        Assert.Equal("s2", Assert.Single(Votes(probe)).Leader);
    }

    [Fact]
    public void While_another_node_is_being_promoted_only_the_current_lease_holder_keeps_the_lease()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered());
        probe.Connect();
        Ask(probe, "a", MonitorTestDriver.Master);
        Lead(probe, "s2", epoch: 1, successor: Replica);

        Ask(probe, "a", MonitorTestDriver.Master);
        Assert.Equal(["a", "a"], Grants(probe).Select(grant => grant.RunId));
        probe.Feed(new LeaseMessageArrived(new LeaseReturned("mymaster", "a", 1)));
        Ask(probe, "restarted", MonitorTestDriver.Master);
        Assert.Equal(["a", "a"], Grants(probe).Select(grant => grant.RunId));

        probe.Feed(new PeerMessageArrived(Hello("s2", MonitorTestDriver.Master, 0))).Pass(500);
        Ask(probe, "restarted", MonitorTestDriver.Master);
        Assert.Equal("restarted", Grants(probe)[^1].RunId);
    }

    /// <summary>The leader waits for the replicas, and they wait for the new master's lease.</summary>
    [Fact]
    public void A_vote_in_a_later_epoch_does_not_keep_the_lease_from_a_new_master_whose_replicas_are_being_reconfigured()
    {
        var probe = new MonitorTestDriver(quorum: 2, DeclaredVoters.Of("s1", "s2", "s3"), Remembered());
        probe.Connect();
        Ask(probe, "a", MonitorTestDriver.Master);
        probe.Feed(new LeaseMessageArrived(new LeaseReturned("mymaster", "a", 1)));
        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s2", 1, 0)));
        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", "s3", 2, 0)));
        var promotion = new PeerMessageArrived(Hello("s2", Replica, configEpoch: 1) with { Phase = FailoverPhase.Leading, FailoverEpoch = 1 });

        probe.Feed(promotion).Connect().Pass(300).Pong().Feed(promotion).Pass(300).Pong().Feed(promotion);
        Ask(probe, "b", Replica);

        Assert.Equal(["s2", "s3"], Votes(probe).Select(vote => vote.Leader));
        Assert.Equal(["a", "b"], Grants(probe).Select(grant => grant.RunId));
    }

    [Fact]
    public void A_sentinel_that_does_not_know_the_result_of_an_election_assumes_that_the_winner_has_its_lease()
    {
        var probe = new MonitorTestDriver(
            voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: Remembered() with { CurrentEpoch = 4, Leader = "s2", LeaderEpoch = 4 });
        probe.Connect();

        Ask(probe, "a", MonitorTestDriver.Master);

        Assert.Empty(Grants(probe));
    }

    [Fact]
    public void A_restarted_sentinel_grants_a_successor_no_lease_until_any_lease_of_the_old_master_has_expired()
    {
        var probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: Remembered());
        probe.Connect();
        Lead(probe, "s2", epoch: 1, successor: Replica);

        Ask(probe, "b", Replica);
        Assert.Empty(Grants(probe));

        while (probe.Now < 5_000)
        {
            probe.Pass(500).Pong();
        }

        Lead(probe, "s2", epoch: 1, successor: Replica);
        Ask(probe, "b", Replica);
        Assert.Equal("b", Assert.Single(Grants(probe)).RunId);
    }

    [Fact]
    public void A_new_voter_grants_a_successor_no_lease_until_those_of_the_former_voters_have_expired()
    {
        var probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: Remembered());
        probe.Monitor.State.InheritedLeaseMs = 800;
        probe.Connect();
        probe.Pass(500).Pong();
        Lead(probe, "s2", epoch: 1, successor: Replica);
        Ask(probe, "b", Replica);
        Assert.Empty(Grants(probe));

        probe.Pass(500).Pong();
        Lead(probe, "s2", epoch: 1, successor: Replica);
        Ask(probe, "b", Replica);
        Assert.Contains(Grants(probe), grant => grant.RunId == "b");
    }

    [Fact]
    public void State_persisted_while_another_node_has_the_lease_records_that_lease()
    {
        var probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: Remembered());
        probe.Connect();
        Ask(probe, "a", MonitorTestDriver.Master);

        probe.Feed(new PeerMessageArrived(Hello("s2", Replica, configEpoch: 1)));
        var restored = probe.Effects.OfType<PersistMasterState>().Last().State;
        Assert.True(restored.HasPromisedElsewhere);

        var restarted = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: restored);
        restarted.Connect();
        Ask(restarted, "b", Replica);
        Assert.Empty(Grants(restarted));

        probe.Pass(5_000).Pass(1_000);
        Assert.False(probe.Effects.OfType<PersistMasterState>().Last().State.HasPromisedElsewhere);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sentinel_that_restarts_twice_within_a_lease_still_knows_of_it(bool isKnown)
    {
        var before = isKnown ? Remembered() : Remembered() with { HasPromisedElsewhere = true };
        var restarted = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: before);
        restarted.Connect().Feed(new PeerMessageArrived(Hello("s2", Replica, configEpoch: 1)));
        var written = restarted.Effects.OfType<PersistMasterState>().Last().State;

        var again = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: written);
        again.Connect();
        Ask(again, "b", Replica);
        Assert.Empty(Grants(again));

        while (again.Now < 6_000)
        {
            again.Pass(500).Pong();
        }

        Ask(again, "b", Replica);
        Assert.Equal("b", Assert.Single(Grants(again)).RunId);
        Assert.False(again.Effects.OfType<PersistMasterState>().Last().State.HasPromisedElsewhere);
    }

    [Fact]
    public void A_sentinel_that_restarts_does_not_give_an_epoch_to_a_second_master()
    {
        var request = new LeaseRequest("mymaster", "a", 1, 77, MonitorTestDriver.Master, IsDirect: true) { Epoch = 3 };
        var probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: Remembered());
        probe.Connect().Feed(new LeaseMessageArrived(request));
        var restarted = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2", "s3"), restored: probe.Effects.OfType<PersistMasterState>().Last().State);

        restarted.Connect().Feed(new LeaseMessageArrived(request with { RunId = "b" }));

        var refusal = Assert.Single(Grants(restarted));
        Assert.Equal((0, 3), (refusal.LengthMs, refusal.Epoch));
    }

    /// <summary>Simulates another sentinel winning this sentinel's vote and then promoting the given successor to master.</summary>
    private static void Lead(MonitorTestDriver probe, string leader, long epoch, HostPort successor)
    {
        probe.Feed(new PeerMessageArrived(new VoteRequest("mymaster", leader, epoch, 0) { SparesLease = true }));
        probe.Feed(
            new PeerMessageArrived(
                Hello(leader, MonitorTestDriver.Master, 0) with { Phase = FailoverPhase.Leading, FailoverEpoch = epoch, Successor = successor }));
    }

    private static SentinelHello Hello(string sender, HostPort master, long configEpoch) => new(
        "mymaster", sender, new HostPort("127.0.0.1", 26_379), configEpoch, master, configEpoch, false, "", 0, FailoverPhase.None, 0);

    private static PersistedMasterState Remembered() => new("mymaster", MonitorTestDriver.Master, 0, 0, "", 0, [], [], null);

    private static void Ask(MonitorTestDriver probe, string runId, HostPort address, bool isDirect = true) =>
        probe.Feed(new LeaseMessageArrived(new LeaseRequest("mymaster", runId, 1, 77, address, isDirect)));

    private static List<LeaseGrant> Grants(MonitorTestDriver probe) => [.. probe.Effects.OfType<GrantLease>().Select(effect => effect.Grant)];

    private static List<VoteReply> Votes(MonitorTestDriver probe) =>
        [.. probe.Effects.OfType<SendToPeerSentinel>().Select(tell => tell.Message).OfType<VoteReply>()];
}
