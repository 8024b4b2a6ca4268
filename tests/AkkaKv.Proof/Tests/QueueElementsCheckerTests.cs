using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class QueueElementsCheckerTests
{
    [Fact]
    public void An_added_element_remains_or_is_popped_once() => Assert.Empty(QueueElementsChecker.Violations(
        Key, [Add("a", 0, 1), Add("b", 2, 3), Take("a", 4, 5), Take(null, 6, 7), Add("c", 8, 9, OperationOutcome.Refused)], ["b"], []));

    [Fact]
    public void A_pop_without_a_reply_may_have_taken_an_element() => Assert.Empty(QueueElementsChecker.Violations(
        Key, [Add("a", 0, 1), Take(null, 2, 3, OperationOutcome.Unknown)], [], []));

    [Fact]
    public void An_acknowledged_element_that_is_gone_is_found() =>
        Assert.Contains(
            "are gone",
            Assert.Single(QueueElementsChecker.Violations(Key, [Add("a", 0, 1), Add("b", 2, 3), Take(null, 4, 5, OperationOutcome.Unknown)], [], [])).What);

    [Fact]
    public void An_element_that_two_clients_got_is_found() =>
        Assert.Equal("a was taken twice", Assert.Single(QueueElementsChecker.Violations(Key, [Add("a", 0, 1), Take("a", 2, 3), Take("a", 4, 5)], [], [])).What);

    [Fact]
    public void An_element_that_came_back_is_found() =>
        Assert.Equal("a was taken and is there", Assert.Single(QueueElementsChecker.Violations(Key, [Add("a", 0, 1), Take("a", 2, 3)], ["a"], [])).What);

    [Fact]
    public void An_element_that_was_never_added_is_found() =>
        Assert.Equal("x was taken and never added", Assert.Single(QueueElementsChecker.Violations(Key, [Take("x", 2, 3)], [], [])).What);

    [Fact]
    public void A_new_master_that_lacks_the_pop_may_return_the_element_again() => Assert.Empty(QueueElementsChecker.Violations(
        Key, [Add("a", 0, 1), Take("a", 10, 11), Take("a", 30, 31)], [], [Replaced(5, 20)]));
}
