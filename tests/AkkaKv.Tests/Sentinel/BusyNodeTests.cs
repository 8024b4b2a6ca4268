using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests how a sentinel treats data nodes that are too busy to answer requests but still report that they are working.</summary>
public class BusyNodeTests
{
    private const string SdownMaster = "+sdown master mymaster 127.0.0.1 7001";

    [Fact]
    public void A_master_that_reports_being_busy_is_not_down_while_its_PINGs_go_unanswered()
    {
        var probe = new MonitorTestDriver().Connect();
        Work(probe, fromMs: 0, untilMs: 20_000);
        Assert.DoesNotContain(SdownMaster, probe.Events);
        Assert.Single(probe.Effects.OfType<OpenLink>());
    }

    [Fact]
    public void A_master_that_stops_reporting_being_busy_is_down_after_down_after()
    {
        var probe = new MonitorTestDriver().Connect();
        Work(probe, fromMs: 0, untilMs: 5_000);
        probe.Pass(950);
        Assert.DoesNotContain(SdownMaster, probe.Events);
        probe.Pass(100);
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_busy_master_whose_signs_of_life_are_often_late_is_given_more_time()
    {
        var probe = new MonitorTestDriver().Connect();
        for (var forMs = 600; forMs <= 6_000; forMs += 600)
        {
            probe.Pass(600).Feed(new NodeBusyReported(MonitorTestDriver.Master, "", forMs));
        }

        probe.Pass(1_500);
        Assert.DoesNotContain(SdownMaster, probe.Events);
        probe.Pass(400);
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_master_that_is_busy_with_one_task_for_half_a_minute_is_stuck()
    {
        var probe = new MonitorTestDriver().Connect();
        Work(probe, fromMs: 0, untilMs: 30_000);
        Assert.DoesNotContain(SdownMaster, probe.Events);
        Work(probe, fromMs: 30_000, untilMs: 32_000);
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void Being_busy_now_and_then_does_not_excuse_a_failing_disk()
    {
        var probe = new MonitorTestDriver().Connect();
        for (var i = 0; i < 7; i++)
        {
            probe.Pass(100).Pong("MISCONF The disk does not respond", InstanceReplyKind.Error);
            Work(probe, fromMs: 0, untilMs: 100);
        }

        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_dead_process_is_down_at_once_even_if_it_reported_being_busy()
    {
        var probe = new MonitorTestDriver().Connect();
        Work(probe, fromMs: 0, untilMs: 2_000);
        probe.Feed(new LinkLost(probe.LastLink, LinkFailure.Reset)).Feed(new LinkLost(probe.LastLink, LinkFailure.Refused));
        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_busy_report_of_an_earlier_process_does_not_excuse_the_current_one()
    {
        var probe = new MonitorTestDriver().Connect();
        for (var i = 0; i < 30; i++)
        {
            probe.Pass(50).Feed(new NodeBusyReported(MonitorTestDriver.Master, "bbbb", 100));
        }

        Assert.Contains(SdownMaster, probe.Events);
    }

    [Fact]
    public void A_master_whose_script_was_killed_gets_a_second_to_answer_before_it_is_replaced()
    {
        var probe = new MonitorTestDriver().Connect();
        for (var i = 0; i < 14; i++)
        {
            probe.Pass(100).Pong("BUSY Redis is busy running a script.", InstanceReplyKind.Error);
        }

        Assert.Contains("+odown master mymaster 127.0.0.1 7001 #quorum 1/1", probe.Events);
        Assert.Contains(probe.Effects.OfType<SendCommand>(), send => send.Arguments.SequenceEqual(["SCRIPT", "KILL"]));
        probe.Pass(500);
        Assert.DoesNotContain(probe.Events, happened => happened.StartsWith("+try-failover", StringComparison.Ordinal));
        probe.Pass(1_000);
        Assert.Contains(probe.Events, happened => happened.StartsWith("+try-failover", StringComparison.Ordinal));
    }

    private static void Work(MonitorTestDriver probe, long fromMs, long untilMs)
    {
        for (var forMs = fromMs; forMs < untilMs; forMs += 50)
        {
            probe.Pass(50).Feed(new NodeBusyReported(MonitorTestDriver.Master, "aaaa", forMs + 50));
        }
    }
}
