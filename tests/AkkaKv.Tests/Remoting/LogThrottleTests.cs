using AkkaKv.Cluster;

namespace AkkaKv.Tests.Remoting;

public sealed class LogThrottleTests
{
    [Fact]
    public void A_repeated_line_is_logged_once_a_minute_and_a_different_one_at_once()
    {
        var lines = new LogThrottle();

        Assert.True(lines.IsDue("refused", 1_000));
        Assert.False(lines.IsDue("refused", 60_999));
        Assert.True(lines.IsDue("something else", 60_999));
        Assert.True(lines.IsDue("refused", 61_000));
    }

    [Fact]
    public void Unknown_peers_from_a_thousand_addresses_fill_neither_the_log_nor_memory()
    {
        var lines = new LogThrottle();

        Assert.Equal(256, Enumerable.Range(0, 1_000).Count(stranger => lines.IsDue($"stranger {stranger}", 0)));
        Assert.True(lines.IsDue("a minute later", LogThrottle.SilenceMs));
    }
}
