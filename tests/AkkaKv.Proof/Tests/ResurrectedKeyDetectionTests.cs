using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class ResurrectedKeyDetectionTests
{
    private static readonly HashSet<string> Nothing = [];
    private static readonly HashSet<string> TheKey = [Key];

    [Fact]
    public void A_key_that_stays_deleted_passes() =>
        Assert.Empty(DeletedKeysChecker.Violations([Write("a", 0, 1), Read("a", 2, 3), Delete(4, 5), Read(null, 6, 7)], Nothing, []));

    [Fact]
    public void A_deleted_key_that_is_there_at_the_end_is_found() =>
        Assert.Contains("at the end", Assert.Single(DeletedKeysChecker.Violations([Write("a", 0, 1), Delete(4, 5)], TheKey, [])).What);

    [Fact]
    public void A_deleted_key_that_is_read_again_is_found() =>
        Assert.Contains("read at", Assert.Single(DeletedKeysChecker.Violations([Write("a", 0, 1), Delete(4, 5), Read("a", 6, 7)], Nothing, [])).What);

    [Fact]
    public void A_read_concurrent_with_the_deletion_passes() =>
        Assert.Empty(DeletedKeysChecker.Violations([Write("a", 0, 1), Delete(4, 7), Read("a", 5, 8)], Nothing, []));

    [Fact]
    public void A_deletion_acknowledged_while_the_master_was_replaced_may_be_lost() =>
        Assert.Empty(DeletedKeysChecker.Violations([Write("a", 0, 1), Delete(10, 11)], TheKey, [Replaced(5, 20)]));

    [Fact]
    public void A_deletion_of_unknown_outcome_causes_no_violation() =>
        Assert.Empty(DeletedKeysChecker.Violations([Write("a", 0, 1), Delete(4, 5, OperationOutcome.Unknown)], TheKey, []));
}
