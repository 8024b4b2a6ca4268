using AkkaKv.Sentinel.Failover;

namespace AkkaKv.Tests.Sentinel;

public sealed class SentinelFailoverWarmUpTests
{
    [Fact]
    public void The_rehearsal_goes_through_a_whole_failover() => Assert.True(SentinelFailoverWarmUp.Run());
}
