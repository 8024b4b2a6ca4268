using AkkaKv.Actors.Fencing;
using AkkaKv.Sentinel.Failover;

namespace AkkaKv.Tests.Sentinel;

public sealed class SentinelFailoverWarmUpTests
{
    [Fact]
    public void The_rehearsal_goes_through_a_whole_failover() => Assert.True(SentinelFailoverWarmUp.Run());

    [Fact]
    public void The_code_of_a_takeover_is_found_and_loads() => Assert.True(PromotionCodePreloader.Load());
}
