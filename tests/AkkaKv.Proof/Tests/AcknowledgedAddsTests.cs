using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class AcknowledgedAddsTests
{
    [Fact]
    public void Acknowledged_elements_that_are_present_pass() =>
        Assert.Empty(Account([Add("a", 0, 1), Add("b", 2, 3, OperationOutcome.Unknown), Add("c", 4, 5, OperationOutcome.Refused)], ["a", "b"]).Violations);

    [Fact]
    public void An_acknowledged_element_that_is_missing_is_found() =>
        Assert.Contains("is lost", Assert.Single(Account([Add("a", 0, 1)], []).Violations).What);

    [Fact]
    public void A_loss_while_the_master_was_replaced_is_counted_and_allowed()
    {
        AcknowledgedAddsCheckResult account = Account([Add("a", 10, 11), Add("b", 50, 51)], ["b"], Replaced(5, 20));
        Assert.Empty(account.Violations);
        Assert.Equal((2, 1), (account.Acknowledged, account.LostAsAllowed));
    }

    [Fact]
    public void A_loss_outside_a_failover_is_found() =>
        Assert.Single(Account([Add("a", 30, 31)], [], Replaced(5, 20)).Violations);

    [Fact]
    public void A_refused_element_that_is_there_is_found() =>
        Assert.Contains("refused", Assert.Single(Account([Add("a", 0, 1, OperationOutcome.Refused)], ["a"]).Violations).What);

    [Fact]
    public void An_element_that_is_there_twice_is_found_even_while_the_master_was_replaced() =>
        Assert.Contains("twice", Assert.Single(Account([Add("a", 10, 11)], ["a", "a"], Replaced(5, 20)).Violations).What);

    [Fact]
    public void An_element_that_was_never_added_is_found() =>
        Assert.Contains("never added", Assert.Single(Account([], ["a"]).Violations).What);

    private static AcknowledgedAddsCheckResult Account(RecordedClientOperation[] history, string[] content, params FailoverWindow[] allowed) =>
        AcknowledgedAddsChecker.Account(Key, history, content, allowed);
}
