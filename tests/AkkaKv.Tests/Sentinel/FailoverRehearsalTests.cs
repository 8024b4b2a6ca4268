using AkkaKv.Sentinel;

namespace AkkaKv.Tests.Sentinel;

public sealed class FailoverRehearsalTests
{
    [Fact]
    public void The_rehearsal_goes_through_a_whole_failover() => Assert.True(FailoverRehearsal.Run());
}
