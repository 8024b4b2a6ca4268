using AkkaKv.Actors.Fencing;
using AkkaKv.Sentinel;

namespace AkkaKv.Tests.Sentinel;

public sealed class FailoverRehearsalTests
{
    [Fact]
    public void The_rehearsal_goes_through_a_whole_failover() => Assert.True(FailoverRehearsal.Run());

    [Fact]
    public void The_code_of_a_takeover_is_found_and_loads() => Assert.True(TakeoverCode.Load());
}
