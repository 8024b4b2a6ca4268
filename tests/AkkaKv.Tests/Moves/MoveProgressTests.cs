using AkkaKv.DataNode.Moves;

namespace AkkaKv.Tests.Moves;

public sealed class MoveProgressTests
{
    private const int Connecting = 1;
    private const int Copying = 2;

    private readonly MoveProgress _progress = new(0);

    [Fact]
    public void Attempts_that_fail_at_the_same_point_are_spaced_out_and_given_up()
    {
        long now = 0;
        var delays = new List<long>();
        while (delays.Count < 100)
        {
            _progress.Reached(Connecting, 0, now);
            _progress.Reached(Copying, 500, now);
            if (_progress.Failed(now) is not { } delay)
            {
                break;
            }

            delays.Add(delay);
            now += delay;
        }

        Assert.Equal([100, 200, 400, 800, 1600, 3200, 3200], delays.Take(7));
        Assert.InRange(now, MoveProgress.StallTimeoutMs, MoveProgress.StallTimeoutMs + 3200);
    }

    [Fact]
    public void A_second_copy_may_take_long_to_get_as_far_as_the_first()
    {
        _progress.Reached(Copying, 1000, 100_000);
        Assert.NotNull(_progress.Failed(100_000));
        for (int keys = 1; keys < 1000; keys++)
        {
            Assert.False(_progress.IsStalled(100_000 + (keys * 100)));
            _progress.Reached(Copying, keys, 100_000 + (keys * 100));
        }
    }

    [Fact]
    public void An_attempt_that_gets_no_further_is_stalled()
    {
        _progress.Reached(Copying, 10, 0);
        _progress.Reached(Copying, 10, MoveProgress.StallTimeoutMs - 1);
        Assert.True(_progress.IsStalled(MoveProgress.StallTimeoutMs));
    }

    [Fact]
    public void Automatic_moves_wait_twice_as_long_after_each_failure_at_a_target()
    {
        var backOff = new SlotMoveTargetBackOff();
        backOff.Failed("b", 0);
        Assert.False(backOff.Allows("b", 4_999));
        Assert.True(backOff.Allows("c", 0));
        Assert.True(backOff.Allows("b", 5_000));
        backOff.Failed("b", 5_000);
        Assert.False(backOff.Allows("b", 14_999));
        backOff.Succeeded("b");
        Assert.True(backOff.Allows("b", 5_001));
    }
}
