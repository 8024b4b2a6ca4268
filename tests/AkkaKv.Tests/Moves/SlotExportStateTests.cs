using AkkaKv.DataNode.Moves;
using AkkaKv.Platform;
using static AkkaKv.DataNode.Moves.SlotExportStage;

namespace AkkaKv.Tests.Moves;

public sealed class SlotExportStateTests
{
    private static readonly SlotExportStage[] ShortestPath = [Announcing, Connecting, Clearing, Checking, Copying, Following, HandingOver, Deciding];

    [Fact]
    public void A_move_succeeds_only_after_the_sentinels_were_asked_to_complete_it()
    {
        Assert.Throws<BrokenInvariantException>(() => At(HandingOver).End(new MoveOutcome.MoveSucceeded(), now: 0));

        var state = At(Deciding);
        state.End(new MoveOutcome.MoveSucceeded(), now: 0);
        Assert.Equal("success", state.Name);
    }

    [Fact]
    public void The_sentinels_are_not_asked_before_the_target_has_confirmed_everything() =>
        Assert.Throws<BrokenInvariantException>(() => At(Following).Enter(Deciding, now: 0));

    [Fact]
    public void No_attempt_begins_while_the_sentinels_decide() => Assert.Throws<BrokenInvariantException>(() => At(Deciding).Enter(Connecting, now: 0));

    [Fact]
    public void A_move_that_is_not_in_the_slot_map_ends_at_once_when_it_is_cancelled()
    {
        var state = At(Announcing);
        state.GiveUp(new MoveOutcome.MoveCancelled(), now: 0);
        Assert.Equal((Over, "cancelled"), (state.Stage, state.Name));
    }

    [Fact]
    public void A_move_that_was_aborted_too_late_still_succeeds()
    {
        var state = At(Deciding);
        state.GiveUp(new MoveOutcome.MoveFailed("the lease has ended"), now: 0);
        Assert.Equal("cancelling", state.Name);
        state.End(new MoveOutcome.MoveSucceeded(), now: 0);
        Assert.Equal("success", state.Name);
    }

    [Fact]
    public void A_failure_is_not_reported_as_a_cancellation_even_with_the_same_reason_text()
    {
        var state = At(Copying);
        state.End(new MoveOutcome.MoveFailed(new MoveOutcome.MoveCancelled().Reason), now: 0);
        Assert.Equal("failed", state.Name);
    }

    private static SlotExportStateMachine At(SlotExportStage stage)
    {
        var state = new SlotExportStateMachine(startedAt: 0);
        foreach (var next in ShortestPath.TakeWhile(next => next <= stage))
        {
            state.Enter(next, now: 0);
        }

        return state;
    }
}
