using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests how long a sentinel waits for a silent master before it marks the master as down, with <c>down-after</c> set to one second.</summary>
public class AdaptiveDownTimeoutTests
{
    [Fact]
    public void With_timely_replies_the_down_timeout_equals_down_after()
    {
        var probe = new MonitorTestDriver().Connect();
        Answer(probe, seconds: 60, lateMs: 20);
        Assert.Equal(1_000, probe.Monitor.SilenceMaxMs);
    }

    [Fact]
    public void Frequent_late_replies_raise_the_down_timeout()
    {
        var probe = new MonitorTestDriver().Connect();
        Answer(probe, seconds: 10, lateMs: 700);
        Assert.InRange(probe.Monitor.SilenceMaxMs, 2_100, 2_400);
        probe.Pass(1_900);
        Assert.DoesNotContain(probe.Events, happened => happened.StartsWith("+sdown", StringComparison.Ordinal));
    }

    [Fact]
    public void One_pause_of_a_process_changes_nothing()
    {
        var probe = new MonitorTestDriver().Connect();
        Answer(probe, seconds: 5, lateMs: 1);
        Answer(probe, seconds: 1, lateMs: 900);
        Answer(probe, seconds: 5, lateMs: 1);
        Assert.Equal(1_000, probe.Monitor.SilenceMaxMs);
    }

    [Fact]
    public void The_down_timeout_returns_to_normal_after_a_minute_of_timely_replies()
    {
        var probe = new MonitorTestDriver().Connect();
        Answer(probe, seconds: 10, lateMs: 900);
        Answer(probe, seconds: 61, lateMs: 1);
        Assert.Equal(1_000, probe.Monitor.SilenceMaxMs);
    }

    [Fact]
    public void The_down_timeout_never_exceeds_ten_seconds()
    {
        var probe = new MonitorTestDriver(downAfterMs: 4_000).Connect();
        Answer(probe, seconds: 40, lateMs: 4_200);
        Assert.Equal(10_000, probe.Monitor.SilenceMaxMs);
    }

    /// <summary>Answers PINGs <paramref name="lateMs"/> late, for <paramref name="seconds"/> seconds.</summary>
    private static void Answer(MonitorTestDriver probe, int seconds, long lateMs)
    {
        for (var end = probe.Now + (seconds * 1_000); probe.Now < end;)
        {
            // Advance to the next PING and delay its reply. If the sentinel reconnects meanwhile, let the new connection succeed at once.
            var before = probe.Effects.Count;
            probe.Pass(200);
            var link = probe.LastLink;
            probe.Pass(lateMs);
            if (probe.LastLink != link)
            {
                probe.Feed(new LinkOpened(probe.LastLink));
            }

            // A server answers every PING of a connection.
            var pings = probe.Effects.Skip(before).OfType<SendCommand>().Count(sent => sent.Tag == SentCommandPurpose.Ping && sent.Link == probe.LastLink);
            for (; pings > 0; pings--)
            {
                probe.Pong();
            }
        }
    }
}
