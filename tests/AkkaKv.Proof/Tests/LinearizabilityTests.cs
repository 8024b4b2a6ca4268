using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using static AkkaKv.Proof.Tests.TestHistoryBuilders;

namespace AkkaKv.Proof.Tests;

public sealed class LinearizabilityTests
{
    [Fact]
    public void Sequential_operations_pass() => Well([Read(null, 0, 1), Write("a", 2, 3), Read("a", 4, 5), Delete(6, 7), Read(null, 8, 9)]);

    [Fact]
    public void Two_writes_at_the_same_time_may_be_in_either_order()
    {
        Well([Write("a", 0, 10), Write("b", 0, 10), Read("a", 11, 12)]);
        Well([Write("a", 0, 10), Write("b", 0, 10), Read("b", 11, 12)]);
    }

    [Fact]
    public void A_stale_read_is_found() => Violated([Write("a", 0, 1), Write("b", 2, 3), Read("a", 4, 5)]);

    [Fact]
    public void A_value_that_two_reads_see_in_different_orders_is_found() =>
        Violated([Write("a", 0, 10), Write("b", 0, 10), Read("a", 11, 12), Read("b", 13, 14)]);

    [Fact]
    public void A_read_of_a_value_that_was_never_written_is_found() => Violated([Write("a", 0, 1), Read("z", 2, 3)]);

    [Fact]
    public void A_read_concurrent_with_a_write_may_see_either_value() => Well([Write("a", 0, 1), Write("b", 2, 9), Read("a", 3, 4), Read("b", 5, 6)]);

    [Fact]
    public void A_new_value_that_becomes_old_again_is_found() => Violated([Write("a", 0, 1), Write("b", 2, 9), Read("b", 3, 4), Read("a", 5, 6)]);

    [Fact]
    public void A_write_of_unknown_outcome_may_be_seen_late_or_never()
    {
        Well([Write("a", 0, 1), Write("b", 2, 3, OperationOutcome.Unknown), Read("a", 4, 5), Read("b", 6, 7)]);
        Well([Write("a", 0, 1), Write("b", 2, 3, OperationOutcome.Unknown), Read("a", 4, 5)]);
    }

    [Fact]
    public void A_refused_write_that_is_read_is_found() => Violated([Write("a", 0, 1), Write("b", 2, 3, OperationOutcome.Refused), Read("b", 4, 5)]);

    [Fact]
    public void A_counter_that_gives_one_number_twice_is_found() => Violated([Increment("1", 0, 1), Increment("1", 2, 3)]);

    [Fact]
    public void A_counter_that_jumps_is_found_unless_an_unknown_increment_explains_it()
    {
        Violated([Increment("1", 0, 1), Increment("3", 2, 3)]);
        Well([Increment("1", 0, 1), Increment(null, 0, 1, OperationOutcome.Unknown), Increment("3", 2, 3)]);
    }

    [Fact]
    public void An_older_value_may_be_read_after_a_failover() =>
        Assert.Empty(LinearizabilityChecker.Examine(Key, [Write("a", 0, 1), Write("b", 2, 3), Read("a", 30, 31)], [Replaced(5, 20)]).Violations);

    [Fact]
    public void A_lost_write_that_comes_back_long_after_a_replacement_of_the_master_is_found() =>
        Assert.Single(
            LinearizabilityChecker.Examine(Key, [Write("a", 0, 1), Write("b", 2, 3), Read("a", 30, 31), Read("b", 32, 33)], [Replaced(5, 20)]).Violations);

    [Fact]
    public void A_long_history_of_four_clients_is_decided()
    {
        var history = new List<RecordedClientOperation>();
        for (int i = 0; i < 2_000; i++)
        {
            history.Add(Increment($"{i + 1}", i * 10, (i * 10) + 35));
        }

        Well([.. history]);
        history[1_500] = history[1_500] with { Value = "1500" };
        Violated([.. history]);
    }

    [Fact]
    public void A_search_that_exceeds_its_step_limit_is_undecided()
    {
        RecordedClientOperation[] unknown = [.. Enumerable.Range(0, 40).Select(i => Increment(null, i, i + 1, OperationOutcome.Unknown)),
            Increment("50", 100, 101)];
        Assert.Equal(1, LinearizabilityChecker.Examine(Key, unknown, [], stepsMax: 50).Undecided);
    }

    private static void Well(RecordedClientOperation[] history)
    {
        LinearizabilityResult result = LinearizabilityChecker.Examine(Key, history, []);
        Assert.Empty(result.Violations);
        Assert.Equal(0, result.Undecided);
    }

    private static void Violated(RecordedClientOperation[] history) => Assert.Single(LinearizabilityChecker.Examine(Key, history, []).Violations);
}
