using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests a sentinel's TLS links whose handshakes take longer than the down timeout.</summary>
public sealed class SlowHandshakeTests
{
    [Fact]
    public void A_slow_handshake_is_awaited_and_a_silent_link_is_still_replaced()
    {
        var driver = new MonitorTestDriver(downAfterMs: 500, handshakeMs: 3_000).Feed(MonitorTimerElapsed.Instance);
        var link = driver.LastLink;

        driver.Pass(2_000).Feed(new LinkOpened(link)).Pass(2_000);
        Assert.DoesNotContain(new CloseLink(link), driver.Effects);
        Assert.Contains(driver.Events, happened => happened.StartsWith("+sdown", StringComparison.Ordinal));

        driver.Pong().Pass(2_000);
        Assert.Contains(driver.Events, happened => happened.StartsWith("-sdown", StringComparison.Ordinal));
        Assert.Contains(new CloseLink(link), driver.Effects);
    }
}
