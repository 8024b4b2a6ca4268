using AkkaKv.Proof.Checkers;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class MonotonicReadsTests
{
    [Fact]
    public void Growing_and_equal_values_pass() =>
        Assert.Empty(MonotonicReadsChecker.Violations(Key, [Read(null, 0, 1), Read("1", 2, 3), Read("1", 4, 5), Read("7", 6, 7)], []));

    [Fact]
    public void A_smaller_value_on_the_same_connection_is_found() =>
        Assert.Contains("read 2 and at", Assert.Single(MonotonicReadsChecker.Violations(Key, [Read("2", 0, 1), Read("1", 2, 3)], [])).What);

    [Fact]
    public void A_value_that_vanishes_is_found() => Assert.Single(MonotonicReadsChecker.Violations(Key, [Read("2", 0, 1), Read(null, 2, 3)], []));

    [Fact]
    public void Another_connection_may_be_behind() =>
        Assert.Empty(MonotonicReadsChecker.Violations(Key, [Read("2", 0, 1), Read("1", 2, 3, connection: 2)], []));

    [Fact]
    public void A_replacement_of_the_master_between_the_reads_explains_a_smaller_value() =>
        Assert.Empty(MonotonicReadsChecker.Violations(Key, [Read("2", 0, 1), Read("1", 30, 31)], [Replaced(5, 20)]));
}
