using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Tests.Node;

public sealed class OutputLimitGuardTests
{
    private static readonly ClientOutputLimit Limit = new(HardBytes: 10_000_000, SoftBytes: 1_000_000, SoftSeconds: 2);

    [Fact]
    public void A_client_that_never_reads_is_disconnected_after_the_soft_limit_time_even_without_more_output()
    {
        var guard = new OutputBufferLimitEnforcer();
        Assert.False(guard.MustDisconnect(Limit, 5_000_000, 0));
        Assert.False(guard.MustDisconnect(Limit, 5_000_000, 2000));
        Assert.True(guard.MustDisconnect(Limit, 5_000_000, 2001));
    }

    [Fact]
    public void A_client_that_catches_up_gets_the_whole_soft_limit_time_again()
    {
        var guard = new OutputBufferLimitEnforcer();
        Assert.False(guard.MustDisconnect(Limit, 5_000_000, 0));
        Assert.False(guard.MustDisconnect(Limit, 500_000, 1900));
        Assert.False(guard.MustDisconnect(Limit, 5_000_000, 2100));
        Assert.False(guard.MustDisconnect(Limit, 5_000_000, 4100));
        Assert.True(guard.MustDisconnect(Limit, 5_000_000, 4101));
    }

    [Fact]
    public void A_client_beyond_the_hard_limit_is_disconnected_at_once()
    {
        Assert.True(new OutputBufferLimitEnforcer().MustDisconnect(Limit, 10_100_000, 0));
        Assert.False(new OutputBufferLimitEnforcer().MustDisconnect(Limit with { HardBytes = 0 }, 10_100_000, 0));
    }

    [Fact]
    public void Short_replies_cause_no_disconnect_however_low_the_limit()
    {
        var lowest = new ClientOutputLimit(1, 1, 0);
        Assert.False(OutputBufferLimitEnforcer.IsBeyondHardLimit(lowest, 16_000));
        Assert.True(OutputBufferLimitEnforcer.IsBeyondHardLimit(lowest, 17_000));
        Assert.False(OutputBufferLimitEnforcer.IsBeyondSoftLimit(lowest, 16_000));
    }
}
