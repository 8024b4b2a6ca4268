using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class CounterTotalsTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_total_between_the_certain_and_the_possible_increments_passes(long final) => Assert.Empty(CounterTotalsChecker.Violations(
        Key, [Increment("1", 0, 1), Increment("2", 2, 3), Increment(null, 4, 5, OperationOutcome.Unknown), Increment(null, 6, 7, OperationOutcome.Refused)],
        final, []));

    [Fact]
    public void An_acknowledged_increment_that_is_missing_is_found() =>
        Assert.Contains("nothing may be lost", Assert.Single(CounterTotalsChecker.Violations(Key, [Increment("1", 0, 1), Increment("2", 2, 3)], 1, [])).What);

    [Fact]
    public void An_increment_that_was_done_twice_is_found() =>
        Assert.Contains("only 1", Assert.Single(CounterTotalsChecker.Violations(Key, [Increment("1", 0, 1)], 2, [])).What);

    [Fact]
    public void Two_increments_with_the_same_reply_from_one_master_are_found() =>
        Assert.Contains("were answered 1", Assert.Single(CounterTotalsChecker.Violations(Key, [Increment("1", 0, 1), Increment("1", 2, 3)], 2, [])).What);

    [Fact]
    public void A_new_master_that_lost_an_increment_may_repeat_a_reply_of_the_old_one() => Assert.Empty(CounterTotalsChecker.Violations(
        Key, [Increment("1", 0, 1), Increment("2", 10, 11), Increment("2", 30, 31)], 2, [Replaced(5, 20)]));
}
