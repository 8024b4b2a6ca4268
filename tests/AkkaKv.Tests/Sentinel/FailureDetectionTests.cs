using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

public class FailureDetectionTests
{
    private const string SdownMaster = "+sdown master mymaster 127.0.0.1 7001";

    [Theory]
    [InlineData("PONG", InstanceReplyKind.Status)]
    [InlineData("LOADING Redis is loading the dataset in memory", InstanceReplyKind.Error)]
    [InlineData("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.", InstanceReplyKind.Error)]
    public void A_reply_that_shows_life_keeps_the_master_up(string text, InstanceReplyKind kind)
    {
        var probe = new MonitorTestDriver().Connect();
        for (var i = 0; i < 30; i++)
        {
            probe.Pass(200).Pong(text, kind);
        }

        Assert.DoesNotContain(SdownMaster, probe.Events);
    }

    [Theory]
    [InlineData("NOAUTH Authentication required.")]
    [InlineData("ERR unknown command 'PING'")]
    public void An_error_that_shows_no_life_does_not_keep_the_master_up(string text)
    {
        var probe = new MonitorTestDriver().Connect();
        for (var i = 0; i < 10; i++)
        {
            probe.Pass(200).Pong(text, InstanceReplyKind.Error);
        }

        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_master_that_is_silent_for_longer_than_down_after_is_down_until_it_replies()
    {
        var probe = new MonitorTestDriver().Connect().Pass(1150);
        Assert.DoesNotContain(SdownMaster, probe.Events);
        probe.Pass(200);
        Assert.Contains(SdownMaster, probe.Events);
        probe.Feed(new LinkOpened(probe.LastLink)).Pong();
        Assert.Contains("-sdown master mymaster 127.0.0.1 7001", probe.Events);
    }

    [Fact]
    public void A_link_that_goes_silent_after_a_load_is_reported_as_silent()
    {
        var probe = new MonitorTestDriver().Connect().Pass(200).Pong("LOADING Redis is loading the dataset in memory", InstanceReplyKind.Error).Pass(1_000);

        Assert.Contains("it has not answered for", Assert.Single(probe.Effects.OfType<ReportLostLink>()).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_clock_that_is_set_back_does_not_suspend_monitoring()
    {
        var probe = new MonitorTestDriver().Connect().SetClock(-3_600_000);
        Assert.Contains("+tilt #tilt mode entered", probe.Events);
        probe.Pass(6_000);
        Assert.Contains("-tilt #tilt mode exited", probe.Events);
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void Replicas_become_known_from_another_sentinel_that_is_connected_to_them()
    {
        var replica = new HostPort("127.0.0.1", 7002);
        var probe = new MonitorTestDriver().Connect();
        probe.Feed(new PeerMessageArrived(new SentinelHello(
            "mymaster", "s2", new HostPort("127.0.0.1", 26002), 0, MonitorTestDriver.Master, 0, false, "", 0, FailoverPhase.None, 0)
        {
            Replicas = new AddressSet([replica]),
        }));
        Assert.Contains("+slave slave 127.0.0.1:7002 127.0.0.1 7002 @ mymaster 127.0.0.1 7001", probe.Events);
    }

    [Fact]
    public void A_sentinel_that_comes_back_under_a_new_id_before_it_was_missed_is_counted_once()
    {
        var address = new HostPort("127.0.0.1", 26002);
        var probe = new MonitorTestDriver().Connect().Feed(new PeerFound("before", address)).Feed(new PeerFound("after", address));
        for (var i = 0; i < 10; i++)
        {
            probe.Pass(200).Pong();
            probe.Feed(
                new PeerMessageArrived(new SentinelHello("mymaster", "after", address, 0, MonitorTestDriver.Master, 0, false, "", 0, FailoverPhase.None, 0)));
        }

        Assert.Single(probe.Events, "-dup-sentinel master mymaster 127.0.0.1 7001 #duplicate of 127.0.0.1:26002 or after");
        Assert.Equal(2, probe.Effects.OfType<MasterSummaryChanged>().Last().Summary.Sentinels);
    }

    [Fact]
    public void Sentinels_agree_that_a_demoted_master_is_down_even_if_they_disagree_on_its_successor()
    {
        var probe = new MonitorTestDriver(quorum: 3, DeclaredVoters.Of("s1", "s2", "s3"));
        probe.Connect();
        probe.Feed(new ReplyArrived(
            probe.LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text,
            "run_id:aaaa\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:7003\r\nmaster_link_status:up\r\n"));
        for (var i = 0; i < 150; i++)
        {
            probe.Pass(200).Pong();
            foreach (var (peer, port) in new[] { ("s2", 7002), ("s3", 7003) })
            {
                var taken = new HostPort("127.0.0.1", port);
                probe.Feed(new PeerMessageArrived(
                    new SentinelHello("mymaster", peer, new HostPort("127.0.0.1", 26000 + port), 0, taken, 0, false, "", 0, FailoverPhase.None, 0)));
            }
        }

        Assert.Contains("+odown master mymaster 127.0.0.1 7001 #quorum 3/3", probe.Events);
    }

    [Fact]
    public void A_master_that_was_never_reached_is_down_after_the_same_time()
    {
        var probe = new MonitorTestDriver();
        probe.Feed(MonitorTimerElapsed.Instance).Pass(1100);
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_link_that_breaks_and_is_refused_proves_the_master_down_at_once()
    {
        var probe = new MonitorTestDriver(downAfterMs: 30_000).Connect().Pass(100);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Reset));
        Assert.DoesNotContain(SdownMaster, probe.Events);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Refused));
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void The_node_timeout_of_a_master_is_its_down_after_until_another_is_set()
    {
        var probe = new MonitorTestDriver().Connect();
        var status = new DataNodeReplicationStatus(MonitorTestDriver.Master, "aaaa", InstanceRole.Master, null, false, 0, 0, 100);
        Assert.Equal(1000, After(status));
        Assert.Equal(1000, After(status with { Address = new HostPort("127.0.0.1", 7002), RunId = "bbbb", NodeTimeoutMs = 3000 }));
        Assert.Equal(5000, After(status with { NodeTimeoutMs = 5000 }));
        probe.Feed(new SettingsChanged(probe.Monitor.Settings with { DownAfterMs = 700 }, "down-after-milliseconds", "700"));
        Assert.Equal(700, After(status with { NodeTimeoutMs = 5000 }));
        Assert.Equal(int.MaxValue, After(status with { NodeTimeoutMs = long.MaxValue }));

        long After(DataNodeReplicationStatus told) => probe.Feed(new NodeStatusArrived(told)).Monitor.Settings.DownAfterMs;
    }

    [Theory]
    [InlineData(3L, true)]
    [InlineData(0L, false)]
    public void A_master_that_keeps_reporting_as_a_replica_is_down_soon_unless_the_declaration_may_be_wrong(long configEpoch, bool isDown)
    {
        var probe =
            new MonitorTestDriver(restored: new PersistedMasterState("mymaster", MonitorTestDriver.Master, configEpoch, configEpoch, "", 0, [], [], null))
                .Connect();
        var elsewhere = new HostPort("127.0.0.1", 7002);
        for (var passedMs = 0; passedMs < 4_000; passedMs += 500)
        {
            probe.Feed(
                new NodeStatusArrived(new DataNodeReplicationStatus(MonitorTestDriver.Master, "aaaa", InstanceRole.Replica, elsewhere, false, 0, 0, 100)));
            probe.Pass(500).Pong();
        }

        Assert.Equal(isDown, probe.Events.Contains(SdownMaster));
    }

    [Fact]
    public void A_refusal_alone_proves_nothing()
    {
        var probe = new MonitorTestDriver(downAfterMs: 30_000);
        probe.Feed(MonitorTimerElapsed.Instance);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Refused)).Pass(1000);
        Assert.DoesNotContain(SdownMaster, probe.Events);
    }

    [Fact]
    public void Hard_evidence_counts_only_where_it_is_trusted()
    {
        var probe = new MonitorTestDriver(downAfterMs: 30_000).Connect().Pass(100);
        probe.Feed(new SettingsChanged(probe.Monitor.Settings with { TrustHardEvidence = false }, "trust-hard-evidence", "no"));
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Reset));
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Refused)).Pass(500);
        Assert.DoesNotContain(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_link_on_which_a_ping_stays_unanswered_for_half_of_down_after_is_replaced()
    {
        var probe = new MonitorTestDriver().Connect();
        var first = probe.LastLink;
        probe.Pass(800);
        Assert.Contains(new CloseLink(first), probe.Effects);
        Assert.NotEqual(first, probe.LastLink);
        Assert.DoesNotContain(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_busy_script_is_killed_once_when_it_makes_the_master_look_down()
    {
        var probe = new MonitorTestDriver(quorum: 2, voters: DeclaredVoters.Of("s1", "s2", "s3")).Connect();
        for (var i = 0; i < 15; i++)
        {
            probe.Pass(200).Pong("BUSY Redis is busy running a script.", InstanceReplyKind.Error);
        }

        Assert.Single(probe.Effects.OfType<SendCommand>(), send => send.Arguments.SequenceEqual(["SCRIPT", "KILL"]));
    }

    [Fact]
    public void An_opinion_of_a_peer_expires()
    {
        var probe = new MonitorTestDriver(quorum: 2, voters: DeclaredVoters.Of("s1", "s2", "s3")).Connect();
        probe.Feed(new PeerMessageArrived(Opinion("s2")));
        probe.Pass(6000);
        Assert.Contains(SdownMaster, probe.Events);
        Assert.Contains("+odown master mymaster 127.0.0.1 7001 #quorum 2/2", probe.Events);
        Assert.Contains("-odown master mymaster 127.0.0.1 7001", probe.Events);
    }

    [Fact]
    public void The_opinion_of_a_sentinel_that_is_no_declared_voter_does_not_count()
    {
        var probe = new MonitorTestDriver(quorum: 2, voters: DeclaredVoters.Of("s1", "s2", "s3")).Connect();
        probe.Feed(new PeerMessageArrived(Opinion("stranger"))).Pass(2000);
        Assert.Contains(SdownMaster, probe.Events);
        Assert.DoesNotContain(probe.Events, line => line.StartsWith("+odown", StringComparison.Ordinal));
    }

    [Fact]
    public void A_changed_run_id_is_a_reboot()
    {
        var probe = new MonitorTestDriver().Connect();
        probe.Feed(new ReplyArrived(probe.LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text, "run_id:bbbb\r\nrole:master\r\n"));
        Assert.Contains("+reboot master mymaster 127.0.0.1 7001", probe.Events);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2_000, true)]
    public void A_master_that_loads_for_too_long_after_a_restart_is_down_only_where_that_time_is_limited(long periodMs, bool isDown)
    {
        var probe = new MonitorTestDriver().Connect();
        probe.Feed(new SettingsChanged(probe.Monitor.Settings with { MasterRebootDownAfterMs = periodMs }, "x", "y"));
        probe.Feed(new ReplyArrived(probe.LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text, "run_id:bbbb\r\nrole:master\r\n"));
        for (var i = 0; i < 14; i++)
        {
            probe.Pass(200).Pong("LOADING Redis is loading the dataset in memory", InstanceReplyKind.Error);
        }

        Assert.DoesNotContain(SdownMaster, probe.Events);
        for (var i = 0; i < 10; i++)
        {
            probe.Pass(200).Pong("LOADING Redis is loading the dataset in memory", InstanceReplyKind.Error);
        }

        Assert.Equal(isDown, probe.Events.Contains(SdownMaster));
        probe.Pong();
        Assert.Equal(isDown, probe.Events.Contains("-sdown master mymaster 127.0.0.1 7001"));
    }

    [Fact]
    public void Renamed_commands_are_sent_under_their_new_names()
    {
        var probe = new MonitorTestDriver();
        probe.Feed(new SettingsChanged(probe.Monitor.Settings with { CommandNames = RenamedCommandNames.Usual.With("ping", "alive") }, "x", "y"));
        probe.Connect().Pass(500);
        var sent = probe.Effects.OfType<SendCommand>().Select(send => send.Arguments[0]).ToList();
        Assert.Contains("alive", sent);
        Assert.DoesNotContain("PING", sent);
    }

    [Fact]
    public void An_unexpected_role_and_the_return_to_the_configured_one_are_events()
    {
        var probe = new MonitorTestDriver().Connect();
        probe.Feed(new ReplyArrived(probe.LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text, "run_id:aaaa\r\nrole:slave\r\n"));
        Assert.Contains("-role-change master mymaster 127.0.0.1 7001 new reported role is slave", probe.Events);
        probe.Feed(new ReplyArrived(probe.LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text, "run_id:aaaa\r\nrole:master\r\n"));
        Assert.Contains("+role-change master mymaster 127.0.0.1 7001 new reported role is master", probe.Events);
    }

    [Fact]
    public void Replicas_are_discovered_in_the_master_info_of_any_redis_version()
    {
        var probe = new MonitorTestDriver().Connect(
            "role:master\r\nslave0:ip=127.0.0.1,port=7002,state=online,offset=1,lag=0\r\nslave1:127.0.0.1,7003,online\r\n");
        Assert.Contains("+slave slave 127.0.0.1:7002 127.0.0.1 7002 @ mymaster 127.0.0.1 7001", probe.Events);
        Assert.Contains("+slave slave 127.0.0.1:7003 127.0.0.1 7003 @ mymaster 127.0.0.1 7001", probe.Events);
    }

    [Fact]
    public void A_node_that_reports_its_state_needs_no_polling()
    {
        var probe = new MonitorTestDriver().Connect();
        probe.Feed(new NodeStatusArrived(new DataNodeReplicationStatus(
            new HostPort("127.0.0.1", 7002), new string('b', 40), InstanceRole.Replica, MonitorTestDriver.Master, true, 0, 5, 100)));
        Assert.Contains("+slave slave 127.0.0.1:7002 127.0.0.1 7002 @ mymaster 127.0.0.1 7001", probe.Events);
    }

    private static SentinelHello Opinion(string sender) => new(
        "mymaster", sender, new HostPort("127.0.0.1", 26002), 0, MonitorTestDriver.Master, 0, true, "", 0, FailoverPhase.None, 0);
}
